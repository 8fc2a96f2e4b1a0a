# What each value means is said here; values.schema.json says what is accepted, and refuses everything else.

image:
  # Where you pushed the operator's image (see docs/install.md); without a tag. Required.
  repository: ""
  # The chart's appVersion when empty.
  tag: ""
  # sha256:…; wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

scope:
  # Namespaces whose JetClusters are managed. Empty = all, with a ClusterRole; otherwise with a Role in each of
  # them, and no right anywhere else. The namespaces must exist.
  namespaces: []

# One is enough: a second only shortens the time without an operator when a node fails. Leader election is always on.
replicas: 1

# Concurrent reconciles.
workers: 8

log:
  level: info
  # json or text
  format: json

leaderElection:
  leaseDuration: 15s
  renewDeadline: 10s
  retryPeriod: 2s

# Repositories of the engines' images, for mirrors. The tag is the engine's version; spec.image of a JetCluster wins.
engineImages:
  hazelcast: docker.io/hazelcast/hazelcast
  hazelcastEnterprise: docker.io/hazelcast/hazelcast-enterprise
  hazelcastJet: docker.io/hazelcast/hazelcast-jet
  hazelcastJetEnterprise: docker.io/hazelcast/hazelcast-jet-enterprise

metrics:
  # Who may scrape the operator and the engines: pods as a NetworkPolicy names them. Empty = none. Always give
  # namespaceSelector: without it an entry means the operator's namespace for the operator, and for engines their own.
  clients:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: prometheus
      namespaceSelector: {}
  service:
    enabled: true
    annotations: {}

# For prometheus-operator: its custom resources must be installed.
podMonitor:
  enabled: false
  labels: {}
  interval: 30s
prometheusRule:
  enabled: false
  labels: {}

# A ConfigMap with a dashboard, for Grafana's sidecar (kube-prometheus-stack has it), which finds it by its labels.
dashboard:
  enabled: false
  labels:
    grafana_dashboard: "1"
  # Such as the folder that the sidecar puts it in.
  annotations: {}

networkPolicy:
  # Only metrics.clients reach the operator's metrics port, and nothing reaches any other (the kubelet's probes always pass).
  enabled: true
  egress:
    # Also restrict what the operator may connect to: DNS, the API server, port 5701 of engines, and port 8081 of the pods
    # that save and restore.
    enabled: false
    # Addresses of the API server as a NetworkPolicy sees them: the nodes it runs on, not the Service.
    apiServerCIDRs: ["0.0.0.0/0", "::/0"]
    apiServerPorts: [443, 6443]

serviceAccount:
  create: true
  # The full name when empty.
  name: ""
  annotations: {}

rbac:
  # Roles and bindings for the operator. False = you create them.
  create: true
  # Adds JetClusters to the cluster's own view, edit and admin roles. Needs the right to make ClusterRoles.
  aggregate: true
  # Lets the operator read a member's node and label its pod with the zone: for spec.zoneAware before Kubernetes 1.35, and for
  # spec.externalAccess.nodeAddress: ExternalIP. Makes a ClusterRole, also with scope.namespaces.
  nodes: false
  # For spec.externalAccess: lets it annotate a member's pod with its address, and delete the Service of a member that has left.
  externalAccess: false

admissionPolicy:
  # Refuses to delete a JetCluster in the foreground while its state is to be saved: the garbage collector would end all its
  # pods at once, without asking the operator. Needs the right to make ValidatingAdmissionPolicies, which have no namespace.
  create: true

persistentVolumeClaims:
  # Lets the operator delete claims of members that a finished scale-down took away, where a JetCluster has
  # persistentVolumeClaimRetentionPolicy.whenScaled: Delete. Without it the API server refuses any deletion of a claim by
  # the operator, whatever fault it may have; the status of such JetClusters then names this value (ChildRefused).
  # whenDeleted: Delete needs it too where the API server runs the plug-in OwnerReferencesPermissionEnforcement, as OpenShift
  # does by default: there only who may delete a claim may tie it to its JetCluster.
  allowDelete: false

# The heap is given 60 % of the memory limit. 256Mi are enough for about 1,000 JetClusters of three members, 512Mi for 5,000. Each
# namespace of scope.namespaces has watches of its own, which take another 1.2Mi, mostly beside the heap: with 100 of them set 512Mi.
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    cpu: "1"
    memory: 256Mi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

podLabels: {}
podAnnotations: {}
# Further variables of the container: [{name: KUBERNETES_SERVICE_HOST, value: …}]. Proxy variables have no effect.
extraEnv: []
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
terminationGracePeriodSeconds: 30
