# The address for HTTP callers. The nodes need no Service to find each other.
apiVersion: v1
kind: Service
metadata:
  name: mesh-gateway
  labels: { app.kubernetes.io/name: mesh }
spec:
  selector: { app.kubernetes.io/name: mesh }
  ports:
    - { name: http, port: 80, targetPort: gateway }
