groups:
  - name: jet-operator
    rules:
      - alert: JetOperatorHasNoLeader
        expr: absent(leader_election_master_status{name="jet-operator"} == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: jet-operator has no leader.
          description: >-
            No operator pod has held the leader Lease for 5 minutes, or Prometheus is not scraping the operator.
            Clusters keep running, but they are not managed. For example, jobs are not resumed after a member failure.
            Check the operator's pods and logs.
      - alert: JetOperatorReconcileErrors
        expr: >-
          sum by (controller) (increase(controller_runtime_reconcile_errors_total{controller=~"jetcluster|jetjob"}[15m])) > 3
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: jet-operator reconciles are failing.
          description: >-
            {{ $value | humanize }} reconciles failed in the last 15 minutes. The operator's log shows the JetCluster
            or JetJob and the cause.
      - alert: JetOperatorCannotRead
        expr: sum by (resource) (increase(reflector_failures_total[10m])) > 20
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: jet-operator cannot read {{ $labels.resource }}.
          description: >-
            Listing or watching {{ $labels.resource }} keeps failing. Clusters keep running, but the operator does not
            manage them or update their status. The operator's log shows the API server's response. The usual cause is a
            missing RBAC permission.
  - name: jet-clusters
    rules:
      - alert: JetClusterNotReady
        expr: >-
          jetcluster_condition{condition="Ready",status="True"} == 0
          unless on (namespace, name) jetcluster_condition{condition="Suspended",status="True"} == 1
          unless on (namespace, name) jetcluster_archive_progress
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} is not ready.
          description: >-
            The Ready condition has not been True for 15 minutes. Run `kubectl describe jetcluster {{ $labels.name }} -n {{ $labels.namespace }}` to see what the
            cluster is waiting for.
      - alert: JetClusterSplit
        expr: jetcluster_views > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} has a split brain.
          description: >-
            The members report {{ $value }} different member lists, so jobs may be running twice. `status.views` shows
            the sides. Check the network between the nodes.
      - alert: JetClusterQuorumLost
        # The quorum base is set before the first member exists, so forming and starting clusters are excluded. A
        # scaling step gets ten minutes. Ready members without any view mean that the operator cannot reach them, so the
        # quorum is unknown.
        expr: >-
          jetcluster_quorum_margin < 0 and on (namespace, name) jetcluster_members_wanted > 0
          unless on (namespace, name) jetcluster_operation_age_seconds{operation=~"Form|Start"}
          unless on (namespace, name) jetcluster_operation_step_age_seconds{operation=~"Grow|Shrink"} < 600
          unless on (namespace, name) (jetcluster_views == 0 and on (namespace, name) jetcluster_members_ready > 0)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} has lost its quorum.
          description: >-
            Too few members are connected (quorum margin {{ $value }}). Jobs with split-brain protection do not run
            until enough members return. The QuorumMet condition shows how many are needed.
      - alert: JetClusterNoMargin
        expr: >-
          jetcluster_quorum_margin == 0 and on (namespace, name) jetcluster_quorum_base > 1
          and on (namespace, name) jetcluster_members_wanted > 0
          unless on (namespace, name) jetcluster_operation_age_seconds{operation=~"Form|Start"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} cannot lose another member.
          description: >-
            If one more member fails, jobs with split-brain protection stop until it returns. The QuorumMet condition
            shows whether a job needs more than a majority, and how to lower its quorum.
      - alert: JetClusterStateLost
        expr: jetcluster_state_lost == 1
        labels:
          severity: critical
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} has a {{ $labels.certainty }} loss of state.
          description: >-
            Jobs or data were lost, the cluster was split, or more members failed at once than there are partition backups. Run
            `kubectl jet why {{ $labels.name }} -n {{ $labels.namespace }}` to see what happened.
            The alert fires until you restore a backup or acknowledge the loss.
      - alert: JetClusterCertificateExpiring
        # Certificates are renewed while 275 days are left.
        expr: jetcluster_tls_expiry_timestamp_seconds - time() < 180 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: A certificate of JetCluster {{ $labels.namespace }}/{{ $labels.name }} is not being renewed.
          description: >-
            It expires in {{ $value | humanizeDuration }}. After that, members and clients cannot connect. The TlsInEffect
            condition shows the cause, unless the cluster is paused.
      - alert: JetClusterOwnCertificateExpiring
        # A certificate may be valid for hours or for years, so the limit is a third of the time for which it has been in
        # use, and at most ten days. cert-manager renews when half of that time is left.
        expr: >-
          min by (namespace, name) (jetcluster_member_tls_secret_expiry_timestamp_seconds) == 0
          or min by (namespace, name) (jetcluster_member_tls_secret_expiry_timestamp_seconds) - time()
          < 3600 / 3 * count_over_time((
          min by (namespace, name) (jetcluster_member_tls_secret_expiry_timestamp_seconds)
          == min by (namespace, name) (jetcluster_member_tls_secret_expiry_timestamp_seconds @ end()))[30d:1h])
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Your certificate for JetCluster {{ $labels.namespace }}/{{ $labels.name }} expires soon or is unusable.
          description: >-
            Renew the Secret in `spec.tls.secretName`, or the CA in `spec.tls.caBundle`. Without it, clients that trust only
            your CA cannot connect. The TlsInEffect condition shows the expiry or the cause.
      - alert: JetClusterRefusesConnections
        expr: sum by (namespace, name) (increase(jetcluster_member_tls_refusals[15m])) > 10
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} keeps refusing connections.
          description: >-
            A caller has no valid certificate. The lines with `event=refused` in the members' logs have its address and the
            reason. If the address is that of a member, the caller is a job, and the TlsInEffect condition has the remedy.
      - alert: JetClusterSnapshotsIncomplete
        expr: jetcluster_job_snapshots{state="Incomplete"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} has incomplete job snapshots.
          description: >-
            Hazelcast is losing snapshot entries of {{ $value }} jobs with large state. These jobs would lose part of
            their state on a restart. `status.jobs` identifies them. Add members or reduce the state per job.
      - alert: JetClusterJobsUnhealthy
        expr: jetcluster_condition{condition="JobsHealthy",status="False"} == 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} has unhealthy jobs.
          description: >-
            The JobsHealthy condition has been False for 15 minutes, although the cluster may still be Ready. The
            condition's message lists the jobs and what to do.
      - alert: JetClusterJobFallingBehind
        # The operator has already watched the job for a whole window, which is five minutes by default.
        expr: jetcluster_job_falling_behind == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Job {{ $labels.job }} of JetCluster {{ $labels.namespace }}/{{ $labels.name }} is falling behind.
          description: >-
            The job's Kafka lag or watermark lag is not falling. `kubectl jet jobs {{ $labels.name }} -n {{ $labels.namespace }}`
            and the label `stage` name any slow stage. Make
            that stage or the source faster, raise its parallelism, or add members.
      - alert: JetClusterDataNotKept
        # Jobs, queries and configuration are excluded because users choose not to persist them. Maps, queues and
        # ringbuffers are excluded because they are listed only if they have an external store.
        expr: >-
          sum by (namespace, name) (jetcluster_not_kept{kind!~"job|light job|event journal|map configuration|configuration|indexes|map|queue|ringbuffer"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: Stopping JetCluster {{ $labels.namespace }}/{{ $labels.name }} would lose data.
          description: >-
            {{ $value }} data structures are not saved when the cluster stops. `status.notKept` lists them. If the loss
            is acceptable, add them to `spec.losslessRestart.mayLose`.
      - alert: JetClusterLowOnMemory
        expr: jetcluster_condition{condition="MemorySafe",status="False"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} is low on memory.
          description: >-
            A member has run out of memory, or the others could if one member failed. The message of the MemorySafe
            condition has the numbers and a size that would work.
      - alert: JetClusterNotBackedUp
        expr: jetcluster_condition{condition="BackedUp",status="False"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Backups of JetCluster {{ $labels.namespace }}/{{ $labels.name }} are failing or overdue.
          description: >-
            The BackedUp condition has been False for an hour. Its message shows the cause and the time of the newest
            successful backup.
      - alert: JetClusterBlocked
        # Saves and restores are excluded because they end on their own, at the latest after deadlineSeconds.
        expr: max by (namespace, name, check) (jetcluster_blocked{check!~"Archiving|Restoring"}) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: JetCluster {{ $labels.namespace }}/{{ $labels.name }} is blocked by {{ $labels.check }}.
          description: >-
            The check has been failing for 30 minutes. `status.blockedBy` shows what the operator observed, what it
            needs and what you can do.
      - alert: JetClusterOperationSlow
        expr: jetcluster_operation_step_age_seconds > 3600
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.operation }} operation of JetCluster {{ $labels.namespace }}/{{ $labels.name }} is slow.
          description: >-
            The current step started {{ $value | humanizeDuration }} ago. `status.operation` shows what it is waiting
            for.
  - name: jet-jobs
    rules:
      # A job does not run while its cluster is stopped on request. Rules that would fire then exclude this series.
      - record: jetcluster:suspended
        expr: >-
          max by (namespace, jetcluster) (label_replace(
          jetcluster_condition{condition="Suspended",status="True"} == 1, "jetcluster", "$1", "name", "(.*)"))
      - alert: JetJobNotReady
        # A stalled job has a more specific alert.
        expr: >-
          jetjob_condition{condition="Ready",status="True"} == 0
          unless on (namespace, name) jetjob_phase{phase=~"Suspended|Completed"} == 1
          unless on (namespace, name) jetjob_stalled
          unless on (namespace, jetcluster) jetcluster:suspended
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} is not ready.
          description: >-
            The Ready condition has not been True for 15 minutes. Run `kubectl jet why jetjob/{{ $labels.name }} -n {{ $labels.namespace }}` to see
            what the job is waiting for.
      - alert: JetJobStalled
        # The reason is not a label of the alert, so that a job that alternates between two reasons raises it too.
        expr: >-
          jetjob_condition{condition="Stalled",status="True"} == 1
          unless on (namespace, name) jetjob_phase{phase=~"RolledBack|Failed"} == 1
          unless on (namespace, name) jetjob_stalled{reason=~"SnapshotsOverdue|StageBlocked"}
          unless on (namespace, jetcluster) jetcluster:suspended
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} is stalled.
          description: >-
            The job keeps failing, or the operator cannot apply the spec. An earlier revision may still be running.
            `status.blockedBy` shows what the operator observed, what it needs and what you can do.
      - alert: JetJobBlocked
        expr: jetjob_flow{state="Blocked"} == 1
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} is running, but makes no progress.
          description: >-
            Its snapshots are overdue, or a stage takes no items. A connector may be retrying. Run
            `kubectl jet why jetjob/{{ $labels.name }} -n {{ $labels.namespace }}` to see the stage.
      - alert: JetJobRolledBack
        expr: jetjob_phase{phase="RolledBack"} == 1
        labels:
          severity: warning
        annotations:
          summary: An upgrade of JetJob {{ $labels.namespace }}/{{ $labels.name }} was rolled back.
          description: >-
            The new revision failed before its first snapshot, and the previous program was submitted again.
            `status.lastError` shows the cause. The alert fires until you correct or revert the spec.
      - alert: JetJobFailed
        expr: jetjob_phase{phase="Failed"} == 1 unless on (namespace, name) jetjob_stalled{reason="StateLost"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} has failed.
          description: >-
            The job has ended with an error or cannot be deployed. `status.lastError` and `status.blockedBy` show
            the cause and what you can do.
      - alert: JetJobStateLost
        expr: jetjob_stalled{reason="StateLost"} == 1
        labels:
          severity: critical
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} has lost its state.
          description: >-
            The job was canceled outside the operator or has disappeared from its cluster. It does not run until you
            restore a backup or set `spec.startFrom`.
      - alert: JetJobRestarting
        # The gauge returns to 0 with each revision, which increase() treats like the reset of a counter.
        expr: >-
          sum by (namespace, name, jetcluster) (increase(jetjob_restarts[1h])) > 3
          unless on (namespace, name) jetjob_phase{phase=~"Suspended|Completed"} == 1
        labels:
          severity: warning
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} fails repeatedly.
          description: >-
            The operator has resumed the job {{ $value | printf "%.0f" }} times in the last hour. `status.lastError`
            shows the most recent failure.
      - alert: JetJobInputExpiring
        # A stop does not silence it, because Kafka keeps deleting records.
        expr: jetjob_warning{reason="InputExpiring"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Kafka may delete records before JetJob {{ $labels.namespace }}/{{ $labels.name }} has read them.
          description: >-
            The job is suspended or behind by more than half of a topic's retention. `status.warnings` names the topic.
      - alert: JetJobNoRecentSnapshot
        expr: >-
          time() - jetjob_last_snapshot_timestamp_seconds > 900
          and on (namespace, name) jetjob_phase{phase=~"Stable|RolledBack"} == 1
          unless time() - jetjob_last_snapshot_timestamp_seconds < 3 * jetjob_snapshot_interval_seconds
          unless on (namespace, jetcluster) jetcluster:suspended
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: JetJob {{ $labels.namespace }}/{{ $labels.name }} has no recent snapshot.
          description: >-
            The last snapshot was completed {{ $value | humanizeDuration }} ago. After a failure, the job would repeat
            all work since then. A stage that is blocked or overloaded delays snapshots.
