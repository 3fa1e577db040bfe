# Needs the Kubernetes metrics server. Without it, the Deployment stays at minReplicas.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: mesh
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: mesh }
  minReplicas: 2 # with 1, a crash makes the service unavailable until the pod has restarted
  maxReplicas: 8 # the replicas divide PostgreSQL's connections: see docs/operations/postgresql.md
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: 70 }
