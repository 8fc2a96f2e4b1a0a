# Runs the batch job "report" on the cluster "orders" now, and again every night.
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: report
spec:
  cluster: orders
  jar: {image: "registry.example.com/report:1.0", path: /jobs/report.jar}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rerun-report
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rerun-report
rules:
  - apiGroups: [jet-operator.io]
    resources: [jetjobs]
    resourceNames: [report]
    verbs: [get, list, watch, patch] # RBAC cannot limit a patch to annotations, so this also allows changing the program.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rerun-report
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rerun-report}
subjects:
  - {kind: ServiceAccount, name: rerun-report}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: rerun-report
spec:
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          serviceAccountName: rerun-report
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile: {type: RuntimeDefault}
          initContainers: # A restart would interrupt a run that has not finished.
            - name: await-previous-run
              image: registry.k8s.io/kubectl:v1.34.0
              args: [wait, jetjob/report, "--for=jsonpath={.status.phase}=Completed", --timeout=20m]
              resources:
                limits: {cpu: 200m, memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
          containers: # This only requests the run. The JetJob's status and alerts report its result.
            - name: rerun
              image: registry.k8s.io/kubectl:v1.34.0
              args: [annotate, --overwrite, jetjob/report, "jet-operator.io/restart-at=$(RUN)"]
              env:
                - name: RUN # A retried pod has the same value, so it does not run the job twice.
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}
              resources:
                limits: {cpu: 200m, memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
