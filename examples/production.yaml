# Five members across three zones, each on its own node, with hourly backups to a bucket. Jobs and maps survive the
# loss of any two members or of one zone. Protected jobs continue on the larger side when the network splits in two.
# After its first backup, it passes `kubectl jet check payments`. See docs/guide/production.md.
#
# Create the Secret for the bucket first. Before Kubernetes 1.35, also install the chart with rbac.nodes=true.
#
#   kubectl create secret generic backup-keys --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: payments
spec:
  replicas: 5
  version: "5.7.0" # Pinned, so that this file always creates the same cluster.
  backupCount: 2 # Partition backups of job state: (replicas - 1) / 2. Changing it causes a full restart.
  zoneAware: true # Each zone holds a full copy, so the member that is alone in its zone needs memory for all data.
  config:
    hazelcast:
      map:
        # backupCount does not apply to maps. Repeat this setting for each map that has its own configuration, and for
        # any queues or other data structures that you use.
        default: {backup-count: 2}
  jobs:
    allowJetJobs: true # Any user who can write a JetJob in this namespace can run code in the members.
  resources:
    # Equal requests and limits give the pods the Guaranteed QoS class.
    requests: {cpu: "4", memory: 16Gi}
    limits: {cpu: "4", memory: 16Gi}
  losslessRestart:
    mode: Archive
    archive:
      # Holds the archives and the scheduled backups of up to 4 GB of state. See docs/guide/production.md.
      storage: {size: 50Gi}
      keep: 2
  backup:
    to:
      s3: {bucket: backups, region: eu-central-1, credentialsSecretRef: {name: backup-keys}}
  scheduling:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {jet-operator.io/cluster: payments}
  network:
    clients:
      - namespaceSelector:
          matchLabels: {kubernetes.io/metadata.name: checkout}
        podSelector:
          matchLabels: {app: checkout}
---
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: settlement
spec:
  cluster: payments
  jar:
    image: registry.example.com/team/settlement:1
    path: /jobs/job.jar
