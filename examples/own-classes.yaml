# Puts a MapStore, serializers and a JDBC driver on the members' classpath, and reads a password from a Secret.
# Create the ConfigMap and the Secret first:
#
#   kubectl create configmap store-v1 --from-file=build/libs/store.jar
#   kubectl create secret generic warehouse --from-literal=password=…
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: customers
spec:
  replicas: 3
  classPath:
    - name: store
      configMap: {name: store-v1} # Use a new name for each new JAR, to trigger a rolling update.
    - name: serializers # Build this image with "FROM busybox" and "COPY *.jar /jars/".
      image: {reference: "registry.example.com/shop/model:1.4", path: /jars}
    - name: driver
      url: https://artifacts.example.com/postgresql-42.7.4.jar
      sha256: "0000000000000000000000000000000000000000000000000000000000000000" # The output of sha256sum.
  config:
    secrets:
      - name: password
        secretKeyRef: {name: warehouse, key: password}
    hazelcast:
      map:
        customers:
          map-store:
            class-name: shop.CustomerStore
            properties: {password: "$SECRET{password}"}
      serialization:
        serializers:
          - {type-class: shop.Customer, class-name: shop.CustomerSerializer}
      data-connection:
        warehouse:
          type: JDBC
          properties:
            jdbcUrl: jdbc:postgresql://warehouse:5432/shop
            user: shop
            password: "$SECRET{password}"
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: customers}
