# Only Mesh nodes can connect to the control and data ports. Any client can connect to the gateway, which requires a token.
# The pbm port is reachable only inside the pod, so run pbm with kubectl exec.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mesh
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: mesh }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/name: mesh } } }]
      ports: [{ port: control }, { port: data }]
    - ports: [{ port: gateway }]
