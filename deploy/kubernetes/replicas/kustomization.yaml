# Runs Mesh as identical replicas on Kubernetes. See README.md for the prerequisites.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - deployment.yaml
  - service.yaml
  - autoscaler.yaml
  - disruption-budget.yaml

# Applying a change to these files replaces the pods one at a time (a rolling update).
configMapGenerator:
  - name: mesh
    files: [mesh.conf]

images:
  - name: mesh
    newName: mesh # replace with REGISTRY/mesh, the image in your registry
    newTag: "1.9.0"
