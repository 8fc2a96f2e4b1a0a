# For exactly-once jobs with split-brain protection, whose results must be neither lost nor written twice.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: ledger
spec:
  replicas: 5
  backupCount: 2
  config:
    hazelcast:
      map:
        default: {backup-count: 2} # backupCount does not apply to maps.
  jobs:
    duringDisruption: Suspend # Jobs take a final snapshot before a member leaves, so they repeat no work.
    resume: Automatic
  splitBrain:
    settleSeconds: 60
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {cpu: "2", memory: 4Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: ledger}
