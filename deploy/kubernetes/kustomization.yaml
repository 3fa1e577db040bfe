# Runs three Mesh nodes on Kubernetes. See README.md for the prerequisites.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - nodes.yaml
  - services.yaml
  - disruption-budget.yaml
  - network-policy.yaml

# Applying a change to these files restarts the nodes one at a time (a rolling update).
configMapGenerator:
  - name: mesh
    files: [mesh.conf]

images:
  - name: mesh
    newName: mesh # replace with REGISTRY/mesh, the image in your registry
    newTag: "1.9.0"
