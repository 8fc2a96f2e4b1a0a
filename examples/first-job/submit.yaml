# Submits the JAR in the ConfigMap "first-job" to the cluster "orders" with hz-cli. Use it instead of job.yaml if you manage
# the job yourself.
apiVersion: batch/v1
kind: Job
metadata:
  name: first-job
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {client-of: orders} # Matches spec.network.clients of the JetCluster.
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: submit
          image: docker.io/hazelcast/hazelcast:5.7.0
          command: [hz-cli, submit, --targets=orders@orders:5701, /job/first-job.jar]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {cpu: "1", memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: job, mountPath: /job}
      volumes:
        - name: job
          configMap: {name: first-job}
