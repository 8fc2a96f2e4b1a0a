{{- if kindIs "invalid" .Values.scope.namespaces }}
{{- fail "scope.namespaces is empty: set it to a list of namespaces, or to [] for all of them" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "jet-operator.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  # The new pod waits on standby until the old one releases the Lease.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      {{- include "jet-operator.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml (merge (include "jet-operator.labels" . | fromYaml) .Values.podLabels) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: operator
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "jet-operator.serviceAccountName" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "jet-operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --watch-namespaces={{ .Values.scope.namespaces | uniq | sortAlpha | join "," }}
            - --pod-labels={{ printf "app.kubernetes.io/name=%s,app.kubernetes.io/instance=%s" (include "jet-operator.name" .) .Release.Name }}
            - --metrics-clients={{ .Values.metrics.clients | default list | toJson }}
            - --leader-election-name={{ include "jet-operator.fullname" . }}
            - --leader-election-lease-duration={{ .Values.leaderElection.leaseDuration }}
            - --leader-election-renew-deadline={{ .Values.leaderElection.renewDeadline }}
            - --leader-election-retry-period={{ .Values.leaderElection.retryPeriod }}
            - --metrics-bind-address=:8080
            - --health-bind-address=:8081
            - --log-level={{ .Values.log.level }}
            - --log-format={{ .Values.log.format }}
            - --workers={{ .Values.workers }}
            - --archive-image={{ include "jet-operator.image" . }}
            - --archive-image-pull-policy={{ .Values.image.pullPolicy }}
            - --hazelcast-image={{ .Values.engineImages.hazelcast }}
            - --hazelcast-enterprise-image={{ .Values.engineImages.hazelcastEnterprise }}
            - --hazelcast-jet-image={{ .Values.engineImages.hazelcastJet }}
            - --hazelcast-jet-enterprise-image={{ .Values.engineImages.hazelcastJetEnterprise }}
          env:
            - name: JET_OPERATOR_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: JET_OPERATOR_POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: NODE_OPTIONS
              value: --max-old-space-size={{ include "jet-operator.heapMiB" . }}
            # The threads allocate little, so they can share one malloc arena. This saves 6 MB.
            - name: MALLOC_ARENA_MAX
              value: "1"
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
              protocol: TCP
            - name: health
              containerPort: 8081
              protocol: TCP
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 30
          # No response for 30 seconds means that the event loop is stuck.
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey (.Values.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "jet-operator.selectorLabels" . | nindent 20 }}
        {{- end }}
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        # By default, Kubernetes waits five minutes before it replaces a pod on a failed node. The first match applies.
        # A returning node keeps its taint for a few seconds, during which 0 would evict every new pod at once.
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 10
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 30
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
