{{- if .Values.admissionPolicy.create }}
{{- $name := printf "%s.%s" (include "jet-operator.fullname" .) .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [jet-operator.io]
        apiVersions: ["*"]
        resources: [jetclusters]
        operations: [DELETE]
  matchConditions:
    - name: stops-gracefully
      expression: >-
        has(oldObject.metadata.finalizers) &&
        oldObject.metadata.finalizers.exists(name, name == "jet-operator.io/graceful-stop")
    # The operator removes the finalizer only a moment after this edit, or not at all while it is down.
    - name: wants-graceful-stop
      expression: >-
        !has(oldObject.spec) || !has(oldObject.spec.deletion) || !has(oldObject.spec.deletion.graceful) ||
        oldObject.spec.deletion.graceful
  validations:
    - expression: >-
        !has(request.options) || request.options == null || !has(request.options.propagationPolicy) ||
        request.options.propagationPolicy != "Foreground"
      message: >-
        a foreground deletion ends all members at once, before the state of their jobs is saved: delete with
        --cascade=background (Argo CD: finalizer resources-finalizer.argocd.argoproj.io/background, sync option
        PrunePropagationPolicy=background), or set spec.deletion.graceful to false first
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: statefulsets.{{ $name }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
spec:
  # The policy sees the StatefulSets of other applications too, and must never block them.
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        operations: [UPDATE]
  matchConditions:
    # A Scale object has no labels, annotations or owner, so only its selector identifies it.
    - name: runs-members
      expression: >-
        request.kind.kind == "Scale"
        ? oldObject.?status.?selector.orValue("") == "jet-operator.io/cluster=" + request.name
        : oldObject.spec.selector.?matchLabels[?"jet-operator.io/cluster"].orValue("") == request.name
    # The policy prevents accidents and is no access control, so the request may say who makes it.
    - name: not-the-operator-or-an-override
      expression: >-
        !(request.?options.?fieldManager.orValue("") in ["jet-operator", "accept-data-loss"])
  validations:
    - expression: object.?spec.?replicas.orValue(0) >= oldObject.?spec.?replicas.orValue(0)
      messageExpression: >-
        "scaling this StatefulSet down can lose the members' state: use 'kubectl jet stop " + request.name + " -n " +
        request.namespace + "' or 'kubectl scale jetcluster " + request.name + " -n " + request.namespace +
        " --replicas=N'; to override this check, use kubectl patch with --field-manager=accept-data-loss"
    - expression: >-
        dyn(object).?spec.?template.?metadata.?annotations[?"kubectl.kubernetes.io/restartedAt"].orValue("") in
        ["", dyn(oldObject).?spec.?template.?metadata.?annotations[?"kubectl.kubernetes.io/restartedAt"].orValue("")]
      messageExpression: >-
        "this would restart no member, because the operator replaces the pods: use 'kubectl jet restart " +
        request.name + " -n " + request.namespace + "'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: statefulset-deletions.{{ $name }}
  labels:
    {{- include "jet-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets]
        operations: [DELETE]
  matchConditions:
    - name: runs-members
      expression: >-
        oldObject.spec.?replicas.orValue(0) > 0 && !has(oldObject.metadata.deletionTimestamp) &&
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.apiVersion.startsWith("jet-operator.io/"))
    - name: deletes-the-pods
      expression: >-
        request.?options.?propagationPolicy.orValue("") != "Orphan" && !request.?options.?orphanDependents.orValue(false)
    # The garbage collector's user name depends on the distribution. Unlike kubectl, it always names the object's UID.
    - name: not-the-garbage-collector
      expression: request.?options.?preconditions.?uid.orValue("") == ""
    # A deletion has no field manager.
    - name: not-an-override
      expression: oldObject.metadata.?annotations[?"jet-operator.io/allow-deletion"].orValue("") != "true"
  validations:
    - expression: namespaceObject.status.phase == "Terminating"
      messageExpression: >-
        "deleting this StatefulSet loses the members' state: use 'kubectl jet restart " + oldObject.metadata.name + " -n " +
        request.namespace + "' or 'kubectl jet stop', delete the JetCluster, or keep the pods with --cascade=orphan; " +
        "to override this check, annotate the StatefulSet with jet-operator.io/allow-deletion=true"
{{- range $policy := list $name (printf "statefulsets.%s" $name) (printf "statefulset-deletions.%s" $name) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- include "jet-operator.labels" $ | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  {{- if $.Values.scope.namespaces }}
  matchResources:
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values:
            {{- range $.Values.scope.namespaces | uniq | sortAlpha }}
            - {{ . | quote }}
            {{- end }}
  {{- end }}
{{- end }}
{{- end }}
