# A cluster managed by Argo CD or Flux. The annotations keep both tools from deleting it when this file is removed
# from Git. See docs/reference/platforms.md for the settings that each tool needs.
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
    allowJetJobs: true # Any user who can write a JetJob in this namespace can run code in the members.
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: invoices}
---
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: billing
  annotations:
    jet-operator.io/restart-at: "1" # Change it to redeploy the job, for example after a Secret has changed.
spec:
  cluster: invoices
  jar:
    image: registry.example.com/team/billing:1
    path: /jobs/job.jar
