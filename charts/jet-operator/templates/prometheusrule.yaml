{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "jet-operator.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- /* The leader alert must match this release's Lease. Another namespace may have a Lease with the same name. */}}
  {{- $lease := printf "name=%q,namespace=%q" (include "jet-operator.fullname" .) .Release.Namespace }}
  {{- .Files.Get "rules.yaml" | replace "name=\"jet-operator\"" $lease | nindent 2 }}
{{- end }}
