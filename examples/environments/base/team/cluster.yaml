apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: jet
spec:
  replicas: 3
  version: "5.7.0"
  jobs:
    allowJetJobs: true # Any user who can write a JetJob in this namespace can run code in the members.
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {cpu: "1", memory: 2Gi}
  backup:
    to:
      # The prefix is NAMESPACE/jet. Give each namespace credentials for its own prefix only.
      s3: {bucket: backups, region: eu-central-1, credentialsSecretRef: {name: backup-keys}}
