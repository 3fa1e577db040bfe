# Three nodes on Kubernetes: README.md says what they need first.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - nodes.yaml
  - services.yaml
  - disruption-budget.yaml
  - network-policy.yaml

# A change of these files replaces the nodes, one after the other.
configMapGenerator:
  - name: mesh
    files: [mesh.conf]

images:
  - name: mesh
    newName: mesh # REGISTRY/mesh
    newTag: "1.3.0"
