# Hazelcast Management Center next to a cluster. Without a license, it supports clusters of up to three members.
# It connects without TLS, so the network must enforce NetworkPolicies.
# Run `kubectl port-forward service/management-center 8080`, then open http://localhost:8080.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: stock
spec:
  replicas: 3
  network:
    clients:
      - podSelector:
          matchLabels: {app: management-center}
      - podSelector:
          matchLabels: {client-of: stock}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: management-center
spec:
  replicas: 1
  selector:
    matchLabels: {app: management-center}
  strategy: {type: Recreate}
  template:
    metadata:
      labels: {app: management-center}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: management-center
          image: docker.io/hazelcast/management-center:5.8.0
          env:
            - {name: MC_DEFAULT_CLUSTER, value: stock}
            - {name: MC_DEFAULT_CLUSTER_MEMBERS, value: "stock:5701"}
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {cpu: "1", memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          emptyDir: {} # Holds users and settings. Use a PVC to keep them.
---
apiVersion: v1
kind: Service
metadata:
  name: management-center
spec:
  selector: {app: management-center}
  ports:
    - {name: http, port: 8080, targetPort: http}
