# A cluster that accepts JetJobs. The default image contains the Kafka connector; the images tagged "-slim" do not.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: streams
spec:
  replicas: 3
  jobs:
    allowJetJobs: true # Anyone who can write a JetJob in this namespace can run code in the members.
    duringDisruption: Suspend # Lets the job commit its Kafka transactions before a member is removed.
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {cpu: "2", memory: 1Gi}
