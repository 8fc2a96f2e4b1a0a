# The cluster of the quick start, with three small members. Pods with the label "client-of: orders" may connect.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: orders
spec:
  replicas: 3
  jobs:
    allowJetJobs: true # Anyone who can write a JetJob in this namespace can run code in the members.
  resources: # Less than the default of 2Gi, so that five members fit on a laptop.
    requests: {cpu: 100m, memory: 768Mi}
    limits: {cpu: "2", memory: 1Gi} # The JVM heap is 60% of the memory limit.
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: orders}
