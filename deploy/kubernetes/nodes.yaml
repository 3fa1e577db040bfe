apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mesh
  labels: { app.kubernetes.io/name: mesh }
spec:
  serviceName: mesh
  replicas: 3 # never fewer than the voters in MESH_SEEDS: see "Protect the quorum" in README.md
  podManagementPolicy: Parallel # no node is ready before a majority of the voters runs
  updateStrategy: { type: RollingUpdate } # one node at a time, each when the one before is ready
  selector:
    matchLabels: { app.kubernetes.io/name: mesh }
  template:
    metadata:
      labels: { app.kubernetes.io/name: mesh }
    spec:
      enableServiceLinks: false # variables such as MESH_GATEWAY_PORT=tcp://…
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45 # a node finishes its work, and hands its keys over
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints: # the loss of a machine should not cost a majority of the voters
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: mesh }
      containers:
        - name: mesh
          image: mesh
          args:
            - --config=/app/hocon/node.conf
            - --config=/etc/mesh/settings/mesh.conf
            - --config=/etc/mesh/tokens/tokens.conf
          env:
            - name: MESH_NODE_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: MESH_HOSTNAME # a pod's address changes with each start, its name does not
              value: $(MESH_NODE_NAME).mesh
            - name: MESH_SEEDS # the voters. The same list on all nodes, also when there are more replicas
              value: mesh-0.mesh:4053,mesh-1.mesh:4053,mesh-2.mesh:4053
            - name: MESH_STATE_STORE # an empty connection string is an error, instead of a fallback to memory
              value: postgres
            - name: MESH_STATE_POSTGRES
              valueFrom: { secretKeyRef: { name: mesh-postgres, key: connection } }
          ports:
            - { name: control, containerPort: 4053 }
            - { name: data, containerPort: 4054 }
            - { name: gateway, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /health/live, port: gateway, scheme: HTTPS }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 60
          livenessProbe: # a node that lost its cluster ends by itself: this is for a process that hangs
            httpGet: { path: /health/live, port: gateway, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: gateway, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 512Mi } # and none of the processor: a node that is slowed down is suspected
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: settings, mountPath: /etc/mesh/settings, readOnly: true }
            - { name: tokens, mountPath: /etc/mesh/tokens, readOnly: true }
            - { name: node-certificate, mountPath: /etc/mesh/node, readOnly: true }
            - { name: gateway-certificate, mountPath: /etc/mesh/gateway, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: settings
          configMap: { name: mesh }
        - name: tokens
          secret: { secretName: mesh-tokens, defaultMode: 0440 }
        - name: node-certificate
          secret: { secretName: mesh-nodes, defaultMode: 0440 }
        - name: gateway-certificate
          secret: { secretName: mesh-gateway, defaultMode: 0440 }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 16Mi }
