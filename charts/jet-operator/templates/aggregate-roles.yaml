{{- if .Values.rbac.aggregate }}
{{- $name := printf "%s.%s" (include "jet-operator.fullname" .) .Release.Namespace }}
---
# Users with the view, edit or admin role in a namespace get the same access to its JetClusters and JetJobs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-view
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  {{- include "jet-operator.viewRules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  {{- include "jet-operator.editRules" . | nindent 2 }}
{{- end }}
