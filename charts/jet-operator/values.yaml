# Default values for the jet-operator chart. values.schema.json validates them and rejects unknown keys.

image:
  # Required. The repository that you pushed the operator image to, without a tag. See docs/guide/install.md.
  repository: ""
  # Defaults to the chart's appVersion.
  tag: ""
  # Image digest (sha256:…). Takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

scope:
  # Namespaces in which the operator manages JetClusters and JetJobs. An empty list means all namespaces and creates a
  # ClusterRole.
  # Otherwise the chart creates a Role in each listed namespace, and the operator has no access to other namespaces. The
  # namespaces must already exist.
  namespaces: []

# One replica works, and the other takes over as soon as the Lease expires. Leader election is always enabled.
replicas: 2

# Maximum number of concurrent reconciles.
workers: 8

log:
  level: info
  # Either json or text.
  format: json

leaderElection:
  leaseDuration: 15s
  renewDeadline: 10s
  retryPeriod: 2s

# Repositories of the Hazelcast images. Change them to use a mirror. The tag is the Hazelcast version, and spec.image in
# a JetCluster takes precedence.
engineImages:
  hazelcast: docker.io/hazelcast/hazelcast
  hazelcastEnterprise: docker.io/hazelcast/hazelcast-enterprise
  hazelcastJet: docker.io/hazelcast/hazelcast-jet
  hazelcastJetEnterprise: docker.io/hazelcast/hazelcast-jet-enterprise

metrics:
  # NetworkPolicy peers that may scrape the operator and the Hazelcast members. An empty list allows none. Always set
  # namespaceSelector. Without it, an entry only matches pods in the same namespace as the pod being scraped.
  clients:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: prometheus
      namespaceSelector: {}
  service:
    enabled: true
    annotations: {}

# podMonitor and prometheusRule require the prometheus-operator CRDs.
podMonitor:
  enabled: false
  labels: {}
  interval: 30s
prometheusRule:
  enabled: false
  labels: {}

# Creates a ConfigMap with a Grafana dashboard. Grafana's dashboard sidecar, which kube-prometheus-stack includes, finds
# the ConfigMap by its labels.
dashboard:
  enabled: false
  labels:
    grafana_dashboard: "1"
  # Annotations for the ConfigMap, for example to choose the Grafana folder.
  annotations: {}

networkPolicy:
  # Creates a NetworkPolicy that allows only metrics.clients to reach the operator's metrics port and blocks all other
  # ingress. Kubelet probes are not affected.
  enabled: true
  egress:
    # Also limits the operator's egress to DNS, the API server, port 5701 of members and port 8081 of archive pods.
    enabled: false
    # Addresses of the API server. Use those of the nodes that it runs on, because a NetworkPolicy does not see the
    # Service address.
    apiServerCIDRs: ["0.0.0.0/0", "::/0"]
    apiServerPorts: [443, 6443]

serviceAccount:
  create: true
  # Defaults to the full name of the release.
  name: ""
  annotations: {}

rbac:
  # Creates the operator's roles and bindings. If false, create them yourself from templates/_rules.tpl,
  # templates/_kind-rules.tpl and templates/rbac.yaml.
  create: true
  # Adds JetClusters and JetJobs to the built-in view, edit and admin roles. You need permission to create ClusterRoles.
  aggregate: true
  # Allows the operator to read a member's node, which has its zone and address. Required for spec.zoneAware before
  # Kubernetes 1.35, and for spec.externalAccess.nodeAddress: ExternalIP. Creates a ClusterRole, even if
  # scope.namespaces is set. Without it, spec.backup.autoRestore does not restore after pods have moved to other nodes,
  # and clients stay locked out until you decide.
  nodes: false
  # Required for spec.externalAccess. Allows the operator to delete the Service of a member that was removed.
  externalAccess: false
  # Allows the operator to delete ConfigMaps. It never does, but an API server with the admission plugin
  # OwnerReferencesPermissionEnforcement, as on OpenShift, requires the permission for changing a ConfigMap's owner.
  # That happens when a deleted JetJob has nothing to retain, and when its deletionPolicy changes. On other API servers,
  # you can turn it off.
  configMapOwners: true
  # Required for TLS. Allows the operator to write its own Secrets, and to read the one with its root key. An
  # admission policy keeps it from all others, so this has no effect without admissionPolicy.create.
  tls: true

admissionPolicy:
  # Creates ValidatingAdmissionPolicies that reject requests which bypass the operator: foreground deletion of a
  # JetCluster whose state must be saved first, and deleting, scaling down or restarting its StatefulSet. You need
  # permission to create these cluster-scoped resources.
  create: true

persistentVolumeClaims:
  # Allows the operator to delete PVCs. It is off by default so that the API server rejects any PVC deletion by the
  # operator, even one caused by a bug. Enable it for JetClusters that set persistentVolumeClaimRetentionPolicy to:
  # - whenScaled: Delete. Otherwise their status reports ChildRefused and names this value.
  # - whenDeleted: Delete, if the API server runs the OwnerReferencesPermissionEnforcement admission plugin, as
  #   OpenShift does by default. That plugin requires delete permission to set a PVC's owner.
  allowDelete: false

# The heap is limited to 60% of the memory limit. For more than 200 JetClusters, see docs/reference/performance.md.
# Each namespace in scope.namespaces has its own watches, which need memory outside the heap, so set 512Mi for 100 of them.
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
# Additional environment variables, such as [{name: KUBERNETES_SERVICE_HOST, value: …}]. Proxy variables have no effect.
extraEnv: []
nodeSelector: {}
# These take precedence over the chart's own, which move the operator off a failed node early.
tolerations: []
# The replicas prefer separate nodes, unless you set podAntiAffinity here.
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
terminationGracePeriodSeconds: 30
