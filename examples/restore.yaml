# Creates a new cluster from the newest backup that production.yaml uploaded from the namespace "shop".
# Its jobs stay suspended, because the old cluster may still run them. Once that has stopped, resume them:
#   kubectl jet accept payments-restored resume-jobs
# See docs/guide/backup-and-restore.md.
#
# Only the data and the jobs are restored. Copy the rest of your spec, such as config and classPath, from the old cluster.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: payments-restored
spec:
  replicas: 5
  clusterName: payments # Clients keep using the old Hazelcast cluster name.
  restoreFrom:
    # name: "12" # Selects an older backup by its number.
    # suspendJobs: false # Resumes the jobs without that command, if the old cluster is gone.
    s3:
      bucket: backups
      prefix: shop/payments # The namespace and name of the old JetCluster.
      region: eu-central-1
      credentialsSecretRef: {name: backup-keys}
  backupCount: 2
  config:
    hazelcast:
      map:
        default: {backup-count: 2}
  losslessRestart:
    archive:
      storage: {size: 50Gi}
  resources:
    requests: {cpu: "4", memory: 16Gi}
    limits: {cpu: "4", memory: 16Gi}
  network:
    clients:
      - namespaceSelector:
          matchLabels: {kubernetes.io/metadata.name: checkout}
        podSelector:
          matchLabels: {app: checkout}
