apiVersion: v1
kind: Namespace
metadata:
  name: team
  annotations:
    # Deleting the namespace would delete the volume with the saved state.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
