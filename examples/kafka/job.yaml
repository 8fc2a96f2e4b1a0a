# Reads payments from Kafka and writes each account's running total back to Kafka exactly once.
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: totals
spec:
  cluster: streams
  jar:
    image: registry.example.com/team/totals:1 # Use a new tag for each build.
    path: /jobs/totals.jar
    arguments: [payments, totals, v1] # The input topic, the output topic, and a label for the results.
  pod:
    env:
      - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka:9092"}
      # For brokers that require SASL:
      # - {name: KAFKA_SECURITY_PROTOCOL, value: SASL_SSL}
      # - {name: KAFKA_SASL_MECHANISM, value: SCRAM-SHA-512}
      # - name: KAFKA_SASL_JAAS_CONFIG
      #   valueFrom:
      #     secretKeyRef: {name: kafka-login, key: sasl.jaas.config}
  config:
    snapshotIntervalSeconds: 5 # Results are committed with each snapshot, so this is also their delay.
