# Provides the DNS names that the nodes use to find each other. The names are published before the pods are ready, because a node becomes
# ready only after it has found the other nodes.
apiVersion: v1
kind: Service
metadata:
  name: mesh
  labels: { app.kubernetes.io/name: mesh }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: mesh }
  ports:
    - { name: control, port: 4053 }
    - { name: data, port: 4054 }
---
# The address for HTTP callers. This Service sends each connection to a node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: mesh-gateway
  labels: { app.kubernetes.io/name: mesh }
spec:
  selector: { app.kubernetes.io/name: mesh }
  ports:
    - { name: https, port: 443, targetPort: gateway }
