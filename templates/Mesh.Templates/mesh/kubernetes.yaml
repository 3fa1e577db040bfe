# Runs the application as identical replicas that find each other in PostgreSQL. See "Run on Kubernetes" in README.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } # stop an old pod only after a new pod is ready
  selector:
    matchLabels: { app.kubernetes.io/name: app }
  template:
    metadata:
      labels: { app.kubernetes.io/name: app }
    spec:
      terminationGracePeriodSeconds: 45 # time for a node to finish its requests and hand over its keys
      containers:
        - name: app
          image: REGISTRY/app:1.0.0
          env:
            - name: MESH_CLUSTER_POSTGRES
              valueFrom: { secretKeyRef: { name: app-postgres, key: connection } }
            - name: Mesh__drain__announce # keep accepting requests until Kubernetes has stopped routing to a terminating pod
              value: 5s
            - name: Mesh__links__busy-poll # polling uses idle processor time, which the autoscaler would count as load
              value: "off"
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /mesh/health/ready, port: http }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /mesh/health/live, port: http }
            initialDelaySeconds: 30
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 512Mi }
---
apiVersion: v1
kind: Service
metadata:
  name: app
spec:
  selector: { app.kubernetes.io/name: app }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: app
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: app }
  minReplicas: 3
  maxReplicas: 8 # the replicas divide PostgreSQL's connections among themselves
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: 70 }
