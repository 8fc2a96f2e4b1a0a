# OpenShift assigns user IDs per namespace. Replace the IDs below with the first one in the namespace's annotation
# openshift.io/sa.scc.uid-range.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: shipments
spec:
  replicas: 3
  podSecurityContext:
    runAsUser: 1000680000
    runAsGroup: 1000680000
    fsGroup: 1000680000
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: shipments}
