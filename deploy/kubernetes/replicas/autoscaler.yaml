# Needs the Kubernetes metrics server. Without it, the Deployment stays at minReplicas.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: mesh
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: mesh }
  minReplicas: 2 # with 1, a crash makes the service unavailable until the pod has restarted
  maxReplicas: 8 # each replica opens up to 12 connections, and PostgreSQL allows 100 by default
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: 70 }
