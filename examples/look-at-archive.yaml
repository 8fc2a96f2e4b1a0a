# Reads the archives of the JetCluster "orders" and changes nothing. Start it while no other pod has the volume.
# `kubectl logs look-at-archive` then says "Generation 4: good", or names each damaged file.
#
# Other args: [list, /archive/backups], [show, /archive], [--help]; for buckets [upload, --help].
#
#   /archive/volume.json                      whose volume it is
#   /archive/backups/                         the same once more, for backups of the running cluster
#   /archive/generation-4-9f3c5a7be1d20468/   one save; it can be copied anywhere, and `verify` proves the copy
#     manifest.json                           jobs, maps, counts, digests, what was left out and why
#     0000-0.entries …                        entries, compressed (zstd), with checksums
#     verified                                every file was read back
apiVersion: v1
kind: Pod
metadata: {name: look-at-archive}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  # The same ids as in the JetCluster's podSecurityContext, if it has one.
  securityContext: {runAsNonRoot: true, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: archive
      # kubectl get deployment -n jet-operator jet-operator -o jsonpath='{.spec.template.spec.containers[0].image}'
      image: registry.example.com/jet-operator:0.2.0
      command: [node, --max-semi-space-size=2, --max-old-space-size=64, /app/archive.mjs]
      args: [verify, /archive]
      resources:
        requests: {cpu: 100m, memory: 256Mi}
        limits: {cpu: "1", memory: 512Mi}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: archive, mountPath: /archive, readOnly: true}]
  volumes:
    - name: archive
      persistentVolumeClaim: {claimName: orders-archive}
