# Values used to render manifests/install-namespaced.yaml. The operator manages only its own namespace and needs no
# ClusterRole.
image:
  repository: registry.example.com/jet-operator
scope:
  namespaces: [jet-operator]
rbac:
  aggregate: false
admissionPolicy:
  create: false
