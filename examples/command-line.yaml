# A pod for running Hazelcast's command-line tool against the cluster "orders":
#
#   kubectl exec command-line -- hz-cli list-jobs --targets=orders@orders:5701
apiVersion: v1
kind: Pod
metadata:
  name: command-line
  labels: {client-of: orders}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: command-line
      image: docker.io/hazelcast/hazelcast:5.7.0
      command: [sleep, infinity]
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {cpu: "1", memory: 512Mi}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
