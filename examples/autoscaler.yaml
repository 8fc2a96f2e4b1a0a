# The operator scales this cluster between three and nine members, following the lag of its jobs and the size of its data.
# "kubectl jet status clicks" explains each decision.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: clicks
spec:
  replicas: 3 # The minimum.
  autoscaling:
    mode: Automatic # Recommend only publishes the size.
    maxReplicas: 9
  backupCount: 4 # Enough partition backups of job state for nine members.
  config:
    hazelcast:
      map:
        default: {backup-count: 4} # backupCount does not apply to maps.
  resources:
    requests: {cpu: "2", memory: 4Gi} # With less CPU than its limit, a starved member would look idle.
    limits: {cpu: "2", memory: 4Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: clicks}
