apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: search-production
resources: [../../base/search]
images:
  - {name: registry.example.com/search/ranking, newTag: "2.0"}
