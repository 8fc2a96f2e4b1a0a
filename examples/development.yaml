# A single member for development. It needs no volume, and it loses all jobs and data when it stops.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: dev
spec:
  replicas: 1
  backupCount: 0
  jobs:
    allowJetJobs: true # Anyone who can write a JetJob in this namespace can run code in the members.
  losslessRestart:
    mode: Disabled
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: "1", memory: 768Mi}
  network:
    clients:
      - podSelector: {} # Admits every pod in the namespace.
