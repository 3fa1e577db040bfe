# Replicas need no quorum. The budget only keeps a drain of several machines from evicting all pods at once.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mesh
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: mesh }
