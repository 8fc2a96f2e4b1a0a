{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "jet-operator.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "jet-operator.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
      # Keeps the namespace label of jetcluster_* and jetjob_* metrics instead of replacing it with the pod's.
      honorLabels: true
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "jet-operator.fullname" . }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    {{- include "jet-operator.namespaceSelector" . | nindent 4 }}
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: jet-operator
      app.kubernetes.io/component: member
    matchExpressions:
      - key: jet-operator.io/cluster
        operator: Exists
  podTargetLabels:
    - jet-operator.io/cluster
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
{{- end }}
