# Needs the Kubernetes metrics server. Without it, the Deployment stays at minReplicas.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: mesh
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: mesh }
  minReplicas: 3 # a call or a message that crashes its process can end two pods
  maxReplicas: 8 # the replicas divide PostgreSQL's connections: see docs/operations/postgresql.md
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: 70 }
