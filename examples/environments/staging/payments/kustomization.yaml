apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: payments-staging
resources: [../../base/payments]
images:
  - {name: registry.example.com/payments/fraud, newTag: "1.4"}
