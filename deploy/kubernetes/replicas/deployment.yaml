apiVersion: apps/v1
kind: Deployment
metadata:
  name: mesh
  labels: { app.kubernetes.io/name: mesh }
spec:
  # `replicas` is omitted, because the autoscaler owns it. Any number is safe, including 1 and 0.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } # stop an old pod only after a new pod is ready
  minReadySeconds: 2
  selector:
    matchLabels: { app.kubernetes.io/name: mesh }
  template:
    metadata:
      labels: { app.kubernetes.io/name: mesh }
    spec:
      enableServiceLinks: false # stops Kubernetes from setting variables such as MESH_PORT=tcp://…
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45 # gives a node time to finish its requests and hand over its keys
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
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
            - name: MESH_CLUSTER_POSTGRES # the whole configuration of the cluster
              valueFrom: { secretKeyRef: { name: mesh-postgres, key: connection } }
            - name: MESH_STATE_STORE # makes an empty connection string an error, also for a node without stateful services
              value: postgres
          ports:
            - { name: control, containerPort: 4053 }
            - { name: data, containerPort: 4054 }
            - { name: gateway, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /health/live, port: gateway }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 60
          livenessProbe: # restarts a process that hangs; a node that has lost its cluster exits by itself
            httpGet: { path: /health/live, port: gateway }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: gateway }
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
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: settings
          configMap: { name: mesh }
        - name: tokens
          secret: { secretName: mesh-tokens, defaultMode: 0440 }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 16Mi }
