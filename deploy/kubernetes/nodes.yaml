apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mesh
  labels: { app.kubernetes.io/name: mesh }
spec:
  serviceName: mesh
  replicas: 3 # must be at least the number of voters in MESH_SEEDS; see "Protect the quorum" in README.md
  podManagementPolicy: Parallel # start all pods together, because no node is ready until a majority of the voters is running
  updateStrategy: { type: RollingUpdate } # replace one node at a time, and wait until the new node is ready
  selector:
    matchLabels: { app.kubernetes.io/name: mesh }
  template:
    metadata:
      labels: { app.kubernetes.io/name: mesh }
    spec:
      enableServiceLinks: false # stops Kubernetes from setting variables such as MESH_GATEWAY_PORT=tcp://…, which Mesh would read
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45 # gives a node time to finish its requests and hand over its keys
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints: # spread the pods, so that losing one machine does not stop a majority of the voters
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
            - name: MESH_HOSTNAME # use the pod's DNS name, because its IP address changes on every start
              value: $(MESH_NODE_NAME).mesh
            - name: MESH_SEEDS # the voters; use the same list on all nodes, even if you add replicas
              value: mesh-0.mesh:4053,mesh-1.mesh:4053,mesh-2.mesh:4053
            - name: MESH_STATE_STORE # makes an empty connection string an error, also for a node without stateful services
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
          livenessProbe: # restarts a process that hangs; a node that has lost its cluster exits by itself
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
            limits: { memory: 512Mi } # no CPU limit, because other nodes can mistake a throttled node for a failed node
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
