# Runs the JAR in the ConfigMap "first-job" on the cluster "orders".
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: first-job
spec:
  cluster: orders
  jar:
    configMap: {name: first-job, key: first-job.jar}
    arguments: [v1] # A label for the job's log lines. Changing it upgrades the job, which keeps its count.
