# cert-manager issues a certificate authority (CA) for this cluster, one certificate that all nodes share, and a certificate for the
# gateway. Nodes load renewed certificates automatically.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: mesh-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: mesh-authority
spec:
  secretName: mesh-authority
  issuerRef: { name: mesh-self-signed }
  isCA: true
  commonName: mesh
  duration: 87600h # ten years
  # Keep the private key on renewal, so that certificates that the CA signed earlier stay valid.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: mesh
spec:
  ca: { secretName: mesh-authority }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: mesh-nodes
spec:
  secretName: mesh-nodes
  issuerRef: { name: mesh }
  uris: ["mesh-node:mesh-*", "mesh-role:node"] # valid for every pod of the StatefulSet "mesh"
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, size: 256 }
---
# The gateway's certificate. If your callers trust another CA, change issuerRef to an issuer of that CA.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: mesh-gateway
spec:
  secretName: mesh-gateway
  issuerRef: { name: mesh }
  dnsNames: [mesh-gateway, mesh-gateway.mesh, mesh-gateway.mesh.svc, mesh-gateway.mesh.svc.cluster.local]
