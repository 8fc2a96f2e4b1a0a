# Scales between three and nine members based on CPU usage. Every change of size restarts the jobs from their last
# snapshot, so the stabilization window is long. The autoscaler only adds members: a job that waits for a database can
# be overloaded while it uses little CPU. Check JobsKeepingUp, and then remove members with kubectl scale.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: clicks
spec:
  # replicas is omitted, so that applying this file again does not override the autoscaler.
  evenReplicas: RoundUp # The autoscaler also requests 4, 6 and 8 members.
  backupCount: 4 # Enough partition backups of job state for nine members.
  config:
    hazelcast:
      map:
        default: {backup-count: 4} # backupCount does not apply to maps.
  jobs:
    quorumRefresh: Automatic # Lowers the quorum of protected jobs when the cluster scales down.
  monitoring:
    loadSignals: {}
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {cpu: "2", memory: 4Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: clicks}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: clicks
spec:
  scaleTargetRef:
    apiVersion: jet-operator.io/v1beta1
    kind: JetCluster
    name: clicks
  minReplicas: 3
  maxReplicas: 9
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: 70}
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 2, periodSeconds: 600}]
    scaleDown:
      selectPolicy: Disabled
