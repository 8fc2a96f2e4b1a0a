# Test values that exercise the optional parts of the templates.
image:
  repository: registry.example.com:5000/team/jet-operator
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
imagePullSecrets:
  - name: registry
fullnameOverride: jets
scope:
  namespaces: [shop, bank]
replicas: 2
workers: 8
log:
  level: debug
  format: text
engineImages:
  hazelcast: registry.example.com/hazelcast/hazelcast
metrics:
  clients:
    - namespaceSelector:
        matchLabels:
          team: sre
  service:
    annotations:
      prometheus.io/scrape: "true"
podMonitor:
  enabled: true
  labels:
    release: monitoring
  interval: 15s
prometheusRule:
  enabled: true
  labels:
    release: monitoring
networkPolicy:
  egress:
    enabled: true
    apiServerCIDRs: [10.0.0.1/32, 10.0.0.2/32]
    apiServerPorts: [6443]
serviceAccount:
  name: jets-operator
  annotations:
    example.com/role: jets
persistentVolumeClaims:
  allowDelete: true
resources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 1Gi
podLabels:
  team: streaming
podAnnotations:
  example.com/note: "1"
extraEnv:
  - name: HTTPS_PROXY
    value: http://proxy.example.com:3128
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - key: dedicated
    operator: Exists
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: jet-operator
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: jet-operator
priorityClassName: system-cluster-critical
