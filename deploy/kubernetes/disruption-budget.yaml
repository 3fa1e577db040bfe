# Protects the quorum: a voter is evicted only while the other two voters are ready.
# The budget counts voters, not replicas. "maxUnavailable: 1" would allow an eviction from a StatefulSet that was scaled to two,
# and "minAvailable" over all pods would let ready workers stand in for voters.
# If you change MESH_SEEDS in nodes.yaml, list the same pods here, and set minAvailable to a majority of them.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mesh
spec:
  minAvailable: 2
  selector:
    matchLabels: { app.kubernetes.io/name: mesh }
    matchExpressions:
      - { key: statefulset.kubernetes.io/pod-name, operator: In, values: [mesh-0, mesh-1, mesh-2] }
