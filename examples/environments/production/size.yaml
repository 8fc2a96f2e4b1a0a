# See ../../production.yaml for zones and anti-affinity.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: jet
spec:
  resources:
    requests: {cpu: "4", memory: 16Gi}
    limits: {cpu: "4", memory: 16Gi}
  losslessRestart:
    archive:
      storage: {size: 50Gi}
