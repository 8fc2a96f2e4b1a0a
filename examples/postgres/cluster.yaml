# A cluster for the PostgreSQL example. The default image contains the CDC connector; the images tagged "-slim" do not.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: accounts
spec:
  version: 5.5.0 # The engine and the connector must have the same version.
  replicas: 3
  jobs:
    allowJetJobs: true # Anyone who can write a JetJob in this namespace can run code in the members.
    duringDisruption: Suspend # Lets the job commit its transactions before a member is removed.
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {cpu: "2", memory: 1Gi}
