{{/*
The operator's permissions on JetClusters, JetJobs and the objects it creates for them. By design it cannot read
Secrets, exec into pods, manage roles or delete StatefulSets. It can delete PVCs only with
persistentVolumeClaims.allowDelete. When a JetCluster or JetJob is deleted, the garbage collector removes the objects
that it owns. The rules for the two kinds themselves are generated into _kind-rules.tpl.
*/}}
{{- define "jet-operator.rules" -}}
{{ include "jet-operator.kindRules" . }}
- apiGroups: [jet-operator.io]
  resources: [jetjobs, jetjobs/status]
  verbs: [get]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [services, configmaps, serviceaccounts]
  verbs: [get, list, watch, create, patch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch]
# The operator deletes the NetworkPolicy when spec.network.policy changes to None.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# A rolling update deletes pods one at a time so that they are recreated from the new template. The operator records a
# member's zone and public address on its pod, and annotates the pod so that the kubelet updates its mounted files at once.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch, patch, delete]
{{- if .Values.rbac.externalAccess }}
# The operator deletes the Services of removed members, because load balancers cost money.
- apiGroups: [""]
  resources: [services]
  verbs: [delete]
{{- end }}
{{- if include "jet-operator.writesSecrets" . }}
# The operator writes the certificates of spec.tls. An admission policy confines these verbs to its own Secrets. Never add
# patch, whose errors can reveal any Secret before that policy is asked.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create, update, delete]
# No such resource exists. The policy applies to each account with this permission, so never grant the rule above without it.
- apiGroups: [jet-operator.io]
  resources: [tlssecrets]
  verbs: [write]
{{- end }}
{{- if .Values.rbac.configMapOwners }}
# OwnerReferencesPermissionEnforcement requires this for changing the owner of a JetJob's ledger.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [delete]
{{- end }}
# The operator creates the archive PVC, and the StatefulSet creates the members' PVCs. The operator patches PVCs to
# record cluster state in an annotation, to expand them, and to set their owner for whenDeleted: Delete.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [list, watch, create, patch{{ if .Values.persistentVolumeClaims.allowDelete }}, delete{{ end }}]
# Jobs save and restore archives, prepare the revisions of JetJobs and copy their snapshots.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, delete]
# A CronJob takes scheduled backups. The operator deletes it when the mode is no longer Archive.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get, list, watch, create, patch, delete]
# The operator skips the graceful stop if the namespace is being deleted.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
# A new cluster gets default resources only if no LimitRange governs them. LosslessReady reports a LimitRange or a
# quota that would refuse the pod of a stop.
- apiGroups: [""]
  resources: [limitranges, resourcequotas]
  verbs: [list]
# The operator records events. It lists them only when a pod or volume has been missing for a while, because the cause
# is reported nowhere else.
- apiGroups: [""]
  resources: [events]
  verbs: [list, create, patch]
{{- end -}}
