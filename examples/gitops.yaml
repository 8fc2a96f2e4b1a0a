# A cluster managed by Argo CD or Flux. The annotations keep both tools from deleting it when this file is removed
# from Git. See docs/platforms.md for the settings that each tool needs.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: invoices
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  replicas: 3
  version: "5.7.0"
  jobs:
    quorumRefresh: Automatic # Lowers the quorum of protected jobs when the cluster scales down.
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {cpu: "2", memory: 2Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: invoices}
