# A cluster for clients outside Kubernetes. Clients connect to the load balancer's address and must use a single
# connection: SINGLE_MEMBER routing in Java, or smartRouting: false in Node.js.
# These clients need no certificate unless you set spec.tls, so admit private addresses only.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: quotes
spec:
  replicas: 3
  network:
    clients:
      - ipBlock: {cidr: 10.20.0.0/16} # The clients, or the nodes if the load balancer hides client addresses.
  service:
    type: LoadBalancer
    externalTrafficPolicy: Local # Preserves the client's address for the NetworkPolicy.
    annotations:
      # Requests an internal load balancer on AWS. Use your provider's annotation.
      service.beta.kubernetes.io/aws-load-balancer-scheme: internal
  # To let clients connect to every member, uncomment this. See docs/guide/members-and-clients.md.
  # externalAccess:
  #   type: LoadBalancer
  #   annotations: {service.beta.kubernetes.io/aws-load-balancer-scheme: internal}
