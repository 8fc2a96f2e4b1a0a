# Hazelcast Enterprise in HotRestart mode, where every member persists its data on its own volume.
# Create the license Secret first:
#
#   kubectl create secret generic hazelcast-license --from-literal=key=YOUR-KEY
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: trades
spec:
  replicas: 3
  licenseKeySecretRef: {name: hazelcast-license, key: key}
  losslessRestart:
    mode: HotRestart # Cannot be changed after the cluster is created.
    hotRestart:
      storage: {size: 50Gi}
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {cpu: "2", memory: 8Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: trades}
