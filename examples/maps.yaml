# Per-map settings: expiry and eviction, extra partition backups, an event journal, and a map that is not archived.
apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata:
  name: sessions
spec:
  replicas: 3
  config:
    hazelcast: # The content of a hazelcast.yaml below its root key.
      map:
        sessions:
          time-to-live-seconds: 3600
          eviction: {eviction-policy: LRU, max-size-policy: PER_NODE, size: 100000}
        rates:
          backup-count: 2
        orders:
          event-journal: {enabled: true, capacity: 100000} # For jobs that read the map's changes.
  losslessRestart:
    archive:
      maps:
        exclude: ["sessions"] # This map is empty after a stop and a start.
  resources:
    requests: {cpu: 500m, memory: 4Gi}
    limits: {cpu: "2", memory: 4Gi}
  network:
    clients:
      - podSelector:
          matchLabels: {client-of: sessions}
