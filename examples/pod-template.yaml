# Customizes the member pods with a truststore volume, a database proxy sidecar and a cloud identity.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: connected
spec:
  replicas: 3
  serviceAccount:
    annotations:
      eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/connected
  jvm:
    options: [-Djavax.net.ssl.trustStore=/etc/kafka/truststore.jks]
  podTemplate:
    spec:
      containers:
        - name: engine # The Hazelcast container. Set its image, env and resources in the JetCluster's own fields.
          volumeMounts: [{name: truststore, mountPath: /etc/kafka, readOnly: true}]
          envFrom: [{configMapRef: {name: endpoints}}]
          livenessProbe: {failureThreshold: 20}
      initContainers:
        - name: database-proxy
          image: registry.example.com/database-proxy:2.1
          restartPolicy: Always # A native sidecar starts before the member and stops after it.
          resources:
            limits: {cpu: 200m, memory: 128Mi}
      volumes:
        - name: truststore
          secret: {secretName: kafka-truststore}
      hostAliases: [{ip: 192.0.2.10, hostnames: [mainframe]}]
      terminationGracePeriodSeconds: 1260
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: connected}
