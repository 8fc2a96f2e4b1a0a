# Runs the members from a custom image that contains your connectors, serializers or MapStores. Build it like this:
#
#   FROM docker.io/hazelcast/hazelcast:5.7.0
#   COPY build/libs/*.jar /opt/hazelcast/bin/user-lib/
#   USER root
#   RUN echo 'member:x:1000:1000::/tmp:/bin/sh' >>/etc/passwd
#   USER 1000
#
# Members run as user 1000. The Hadoop connectors (S3, Parquet) fail unless /etc/passwd has an entry for that user.
# A job's own classes are uploaded with the job and do not need to be in the image.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: enriched
spec:
  replicas: 3
  version: "5.7.0" # The Hazelcast version in the image.
  image:
    repository: registry.example.com/hazelcast-with-jars
    tag: "5.7.0-1" # Changing the tag triggers a rolling update.
  imagePullSecrets:
    - name: registry-login
  env:
    - name: WAREHOUSE_PASSWORD
      valueFrom:
        secretKeyRef: {name: warehouse, key: password}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: enriched}
