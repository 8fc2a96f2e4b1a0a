# Standalone Hazelcast Jet 4.5, for jobs that have not moved to Hazelcast 5 yet. To upgrade, change the version and
# resubmit the jobs that are not JetJobs, as described in docs/guide/changing-a-cluster.md.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: legacy
spec:
  replicas: 3
  version: "4.5.4"
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: legacy}
