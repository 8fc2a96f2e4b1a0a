# Values used to render manifests/install.yaml.
image:
  repository: registry.example.com/jet-operator
