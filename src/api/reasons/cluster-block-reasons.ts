import type { BlockingProblem } from "./reason-types.ts";

/** Every reason that can appear in a JetCluster's `status.blockedBy`. */
export const blockReasons = {
  AddressPending: {
    resolution: "Transient",
    meaning: "A member's external Service has no address yet.",
    advice: "Check the Service's events and your load balancer controller.",
  },
  ArchiveBusy: {
    resolution: "Transient",
    meaning: "A previous archive Job or its pod still uses the volume.",
    advice: "If the pod's node is unreachable, bring the node back.",
  },
  ArchiveImageMissing: {
    resolution: "NeedsUser",
    meaning:
      "The operator was started without `--archive-image`. It cannot save or restore, and **a deletion saves nothing**.",
    advice: "Set the flag to the operator's own image, as the chart does.",
  },
  ArchiveNotReady: {
    resolution: "Transient",
    meaning:
      "The archive Job has not started, is trying a new engine image, or has not yet mounted the volume and reached every member.",
    advice:
      "Describe its pod. The namespace must be able to [pull the operator's image](install.md#the-image), and the " +
      "pod must be [schedulable](members.md#scheduling).",
  },
  ArchiveOfOtherVersion: {
    resolution: "NeedsUser",
    meaning: "The archive was written by another minor version of the engine.",
    advice:
      "Set `spec.version` to the version in the message. If it offers `submit-again`, accept it to [upgrade](upgrade.md#another-minor-version-of-the-engine).",
  },
  ArchiveVolumeMissing: {
    resolution: "NeedsUser",
    meaning: "The archive PVC is missing or is being deleted, or it has no readable copy of the newest backup.",
    advice:
      "Back up a running cluster again. Otherwise [recreate the PVC](backup-and-recovery.md#recovering-from-the-volume-alone) from its volume or a snapshot. " +
      "If the archive is gone for good, recreate the JetCluster, empty or from a bucket.",
  },
  Archiving: {
    resolution: "Transient",
    meaning: "The archive is being written and verified.",
    advice: "Follow `status.operation.progress`.",
  },
  BelowProtectionMinimum: {
    resolution: "RefusedEdit",
    meaning:
      "The cluster would have fewer members than the `minimum-cluster-size` of a `split-brain-protection` in `spec.config`.",
    advice: "Keep more members, or lower that minimum.",
  },
  BudgetOpen: {
    resolution: "Transient",
    meaning: "The operator is closing the PodDisruptionBudget before it removes a member.",
    advice: "Check that the PodDisruptionBudget exists and that no policy changes it.",
  },
  CatalogUnknown: {
    resolution: "Transient",
    meaning: "Before an engine upgrade, the operator is checking whether the cluster has SQL mappings.",
    advice: "Read the members' logs.",
  },
  ChildRefused: {
    resolution: "NeedsUser",
    meaning:
      "The API server rejected an object that the operator manages, for example because of a quota, a policy or " +
      "RBAC. No new pods are created meanwhile.",
    advice:
      "Fix the cause in the message. If a PVC may not be deleted, set the chart value `persistentVolumeClaims.allowDelete`.",
  },
  ClusterStateChanging: {
    resolution: "Transient",
    meaning: "The cluster state is not `ACTIVE`, usually because a stop or start is in progress.",
    advice:
      "Do not change the state yourself, because that aborts a stop. If a user set it, `ForeignClusterState` follows.",
  },
  ConfigurationLosesState: {
    resolution: "RefusedEdit",
    meaning:
      "With the changed [configuration key](../reference/engine-keys.md), the members could not read the existing state. Nothing has been stopped.",
    advice:
      "Revert the key. To apply it and lose all state, remove `spec.backup`, set the mode to `Disabled` and accept `lose-data`.",
  },
  ForeignClusterState: {
    resolution: "NeedsUser",
    meaning: "A user changed Hazelcast's cluster state, and the operator does not override it.",
    advice: "Set it back to `ACTIVE`. See [ForeignClusterState](#foreignclusterstate).",
  },
  ForeignJobs: {
    resolution: "NeedsUser",
    meaning: "The cluster that is to be restored already has jobs.",
    advice: "Cancel them. See [ForeignJobs](#foreignjobs).",
  },
  ForeignMembers: {
    resolution: "Transient",
    meaning: "The member list contains a member that is not a pod of this cluster. Usually it has just left.",
    advice: "Look for a Hazelcast instance elsewhere that joined with the same cluster name.",
  },
  ForeignVolumes: {
    resolution: "NeedsUser",
    meaning:
      "A PVC holds the data of an earlier JetCluster with another `clusterName` or mode, or it has an archive although `spec.restoreFrom` is set.",
    advice:
      "To use that data, match the old settings or remove `restoreFrom`. Otherwise delete the PVC, or choose another name.",
  },
  IPFamilyUnavailable: {
    resolution: "RefusedEdit",
    meaning: "Kubernetes provides no addresses of the family in `spec.network.ipFamily`.",
    advice: "Revert the field. If the family was enabled recently, stop and start the cluster.",
  },
  JetJobsUnknown: {
    resolution: "Transient",
    meaning:
      "The operator has not listed the JetJobs. After a restart it waits up to 30 seconds before it resumes jobs. " +
      "It keeps a JetJob's lock until it can list them.",
    advice:
      "Install the JetJob CRD, and let the operator list and watch JetJobs. Setting `spec.jobs.allowJetJobs` to false releases the lock.",
  },
  JobCommandRefused: {
    resolution: "Transient",
    meaning: "The engine rejected a request to suspend, resume or protect a job. Nothing is lost.",
    advice: "Run the command in the status, which toggles the cluster state.",
  },
  JobLockHeld: {
    resolution: "Transient",
    meaning:
      "A JetJob is replacing its job, so scaling, a restart or a stop has not begun. `status.jobLock` names the JetJob.",
    advice: "Run `kubectl describe jetjob NAME` to see what it waits for.",
  },
  JobMoving: {
    resolution: "Transient",
    meaning: "A job is changing state, usually while it takes a snapshot.",
    advice: "The job may be stuck. See [JobMoving](#jobmoving).",
  },
  JobsNotSuspended: {
    resolution: "Transient",
    meaning: "A stop is waiting for all jobs to be suspended.",
    advice:
      "Cancel a job that never starts, or wait for the [job timeout](stop-and-start.md#a-job-cannot-be-suspended).",
  },
  JobsStarting: {
    resolution: "Transient",
    meaning: "Jobs must restart before the next member leaves. The operator waits 15 minutes at most.",
    advice: "Look for the job's error in the members' logs.",
  },
  JobsUnknown: {
    resolution: "Transient",
    meaning: "The operator could not read a consistent job list. This is normal just after the master changes.",
    advice: "Read the members' logs. If you changed `spec.config.hazelcast.serialization`, revert it.",
  },
  JobsWouldStrand: {
    resolution: "RefusedEdit",
    meaning: "After the scale-down, a protected job would have too few members to run.",
    advice: "Set `spec.jobs.quorumRefresh: Automatic`, or keep more members. See [Job quorum](scaling.md#job-quorum).",
  },
  LedgerTooNew: {
    resolution: "StatusOnly",
    meaning: "A newer operator has managed this cluster, and this one cannot handle it.",
    advice: "Run the newer operator again, then follow the [rollback steps](install.md#rolling-back-the-operator).",
  },
  MembersChanged: {
    resolution: "Transient",
    meaning: "A member joined or left during a stop, so the stop starts over.",
    advice: "Find out why pods are restarting.",
  },
  MembersJoining: {
    resolution: "Transient",
    meaning: "Some members have not joined the cluster yet.",
    advice: "Check their logs, DNS and the network between the pods.",
  },
  MembersLeaving: {
    resolution: "Transient",
    meaning: "A member is shutting down, is a lite member, or is not active yet.",
    advice: "Read that member's log. Delete the pod of a member that stays a lite member.",
  },
  MembersUnknown: {
    resolution: "Transient",
    meaning: "A member does not respond to the operator.",
    advice: "Check its log, its CPU throttling, and NetworkPolicies between the operator and the members.",
  },
  MemoryUnchecked: {
    resolution: "Transient",
    meaning: "The operator is measuring the members' heaps before a change, or cannot measure them.",
    advice: "Check why the member in the message does not respond. To skip the check, accept `exceed-memory`.",
  },
  MinorVersionChanged: {
    resolution: "RefusedEdit",
    meaning:
      "The spec asks for another minor version, on which jobs cannot resume or SQL mappings cannot be read. Nothing has been stopped.",
    advice: "Follow the [upgrade procedure](upgrade.md#another-minor-version-of-the-engine), or revert `spec.version`.",
  },
  NameTaken: {
    resolution: "NeedsUser",
    meaning: "An unrelated object has a name that the operator needs.",
    advice: "Remove that object, or give the JetCluster another name.",
  },
  NodeUnreachable: {
    resolution: "NeedsUser",
    meaning:
      "A member's node has stopped reporting, or its pod has outlived its grace period. The member may still be running.",
    advice: "Bring the node back, or [mark it out of service](failures.md#a-node-fails) if it is permanently off.",
  },
  NotEnoughMemory: {
    resolution: "RefusedEdit",
    meaning:
      "The data would not [fit in the heaps](scaling.md#the-memory-check) during or after the change. In " +
      "`MemorySafe`, it would not fit after the loss of a member, which blocks evictions, or a running member had an `OutOfMemoryError`.",
    advice:
      "Use the number of members or the memory limit in the message, remove data, or accept the risk with the command in the message. " +
      "A save that [cannot read a structure](stop-and-start.md#very-large-or-unusual-data) has no acceptance.",
  },
  NotLossless: {
    resolution: "RefusedEdit",
    meaning: "A stop or full restart would lose all state, because the mode is `Disabled`.",
    advice: "Set `spec.losslessRestart.mode` to `Archive`, revert the change, or accept `lose-data`.",
  },
  PartitionsNotSafe: {
    resolution: "Transient",
    meaning:
      "Partition backups are being rebuilt, partitions are migrating, or their [markers](failures.md#how-a-loss-is-detected) are being counted.",
    advice:
      "Read the members' logs. After a member was wrongly suspected of failure, migrations can pause for five " +
      "minutes (`hazelcast.partition.migration.timeout`). " +
      "A migration that [runs out of heap](scaling.md#large-queues-and-hot-partitions) never ends by itself.",
  },
  PassiveSide: {
    resolution: "NeedsUser",
    meaning:
      "The network split during a stop or start and left a side `PASSIVE`. Hazelcast merges only `ACTIVE` sides.",
    advice:
      "Repair the network, then run the command in the status. If it deletes a pod, wait until that pod is ready " +
      "before the next command. The smaller side's changes are discarded.",
  },
  Paused: {
    resolution: "StatusOnly",
    meaning: "The annotation `jet-operator.io/paused` is set.",
    advice: "[Remove the annotation](annotations.md#paused). Do not drain nodes until then.",
  },
  PlacementPending: {
    resolution: "Transient",
    meaning: "A new pod is waiting for its zone or public address.",
    advice: "Check that the pod is scheduled, and read the operator's log.",
  },
  PlacementUnknown: {
    resolution: "NeedsUser",
    meaning: "The operator cannot determine a pod's zone or public address.",
    advice:
      "Follow the message. Usually a node lacks its zone label or address, or the chart needs `rbac.nodes` or `rbac.externalAccess`.",
  },
  PodsLeaving: {
    resolution: "Transient",
    meaning:
      "Pods are terminating. Members hand over their partitions first, within their grace period. An automatic restore " +
      "also waits for the members of deleted pods.",
    advice:
      "Read the log of the terminating pod, and check its node. You can [end a member that hangs](deleting-pods.md#ending-a-member-that-hangs).",
  },
  PodsNotReady: {
    resolution: "Transient",
    meaning: "A pod is missing, starting or failing.",
    advice: "Fix the error in the message. See [PodsNotReady](#podsnotready).",
  },
  QuorumUnknown: {
    resolution: "Transient",
    meaning: "The operator cannot read a job's record, so it does not know the job's quorum.",
    advice:
      "After a `SerializationException`, revert `spec.config.hazelcast.serialization`. Otherwise cancel the job, or revert the scale-down.",
  },
  RestartWaits: {
    resolution: "RefusedEdit",
    meaning:
      "The spec requires a full restart, but the new engine image or some pods cannot run. Nothing has been stopped.",
    advice:
      "Correct the version or the image. If members cannot run, revert the fields that need the full restart, " +
      "fix the pods, then apply those fields again.",
  },
  RestoreFailed: {
    resolution: "NeedsUser",
    meaning: "The archive or backup could not be restored. It is left intact.",
    advice: "Fix the error in the message. See [RestoreFailed](#restorefailed).",
  },
  RestoreIncomplete: {
    resolution: "Transient",
    meaning: "A restore was interrupted, for example by a member crash, and is being repeated.",
    advice: "Find out why pods are restarting. The members may need more memory.",
  },
  Restoring: {
    resolution: "Transient",
    meaning: "The archive is being read and restored.",
    advice: "Follow `status.operation.progress`.",
  },
  ResumeManual: {
    resolution: "NeedsUser",
    meaning: "A job was suspended by a failure, and `spec.jobs.resume` is `Manual`.",
    advice: "Resume it with [`hz-cli`](jobs-and-clients.md#submitting-a-job), or set the field to `Automatic`.",
  },
  RetentionPending: {
    resolution: "Transient",
    meaning: "During a deletion, the retention policy has not been applied to the PVCs yet.",
    advice: "Look for `ChildRefused`. The deletion continues after `spec.deletion.timeoutSeconds` in any case.",
  },
  SaveFailed: {
    resolution: "Transient",
    meaning: "The last save failed. The jobs were resumed, and the stop is retried every minute.",
    advice:
      "Each attempt blocks clients, so set `spec.suspend: false` until you have fixed the [error in the message](#errors-of-the-archive-job).",
  },
  SnapshotIncomplete: {
    resolution: "NeedsUser",
    meaning: "A job's snapshot is missing entries, so restarting the job would lose state.",
    advice:
      "Add members, and restart the cluster to get the snapshot patch once the snapshots are complete. See [SnapshotIncomplete](#snapshotincomplete).",
  },
  SnapshotUnchecked: {
    resolution: "Transient",
    meaning:
      "The operator has not yet confirmed that a very large snapshot (over 400 chunks per member) is complete. This takes three snapshots.",
    advice:
      "Enable the job's metrics, and use a snapshot interval between 2 seconds and 10 minutes. To skip the check, accept `lose-data`.",
  },
  SnapshotsTogether: {
    resolution: "NeedsUser",
    meaning:
      "The jobs would take their final snapshots at the same time, and together these are large enough to lose entries on unpatched members.",
    advice: "Set `spec.jobs.duringDisruption: Suspend`, suspend the jobs one by one yourself, or add members.",
  },
  SnapshotsTooLarge: {
    resolution: "RefusedEdit",
    meaning: "With fewer members, a job's snapshot would be large enough to lose entries on unpatched members.",
    advice: "Keep the number of members in the message, or reduce the job's state.",
  },
  StampMissing: {
    resolution: "Transient",
    meaning: "During a deletion, the PVC has not yet been annotated with what was saved.",
    advice: "Read the operator's log for errors about the PVC.",
  },
  StateLost: {
    resolution: "NeedsUser",
    meaning:
      "All members were replaced without a stop, or the previous JetCluster of this name was deleted unsaved. The " +
      "operator changes nothing until you decide. With `spec.backup.autoRestore`, the message says why it did not " +
      "restore.",
    advice: "[Restore a backup or acknowledge the loss](backup-and-recovery.md#all-members-were-lost).",
  },
  StatePartlyLost: {
    resolution: "NeedsUser",
    meaning: "Some jobs or data are lost, or may be. The cluster keeps running.",
    advice: "Restore a backup or acknowledge the loss. See [StatePartlyLost](#statepartlylost).",
  },
  StateRefused: {
    resolution: "NeedsUser",
    meaning: "A member rejected the operator's request to change the cluster state.",
    advice: "Read the members' logs. To abandon a stop, set `spec.suspend: false`.",
  },
  StatefulSetDeleting: {
    resolution: "Transient",
    meaning: "The StatefulSet is being deleted. The operator recreates it with the same size.",
    advice: "Check for a finalizer or a terminating pod that holds up the deletion.",
  },
  SuspendedByWhom: {
    resolution: "NeedsUser",
    meaning: "The operator cannot tell whether a user or a failure suspended a job.",
    advice: "Resume or cancel the job with `hz-cli`. To leave it suspended, accept `acknowledge-loss`.",
  },
  TooFewForJobs: {
    resolution: "NeedsUser",
    meaning: "A protected job in the archive needs more members than the cluster is to start with.",
    advice: "Raise `spec.replicas`, or accept `lower-job-quorum`.",
  },
  TooFewMembers: {
    resolution: "Transient",
    meaning: "A suspended job is not resumed, because at most half of the members that it ran on are left.",
    advice: "Add members. Resume the job yourself only if no other side of a split can be running it.",
  },
  TooManyJobs: {
    resolution: "NeedsUser",
    meaning: "The cluster has more jobs than a stop can record: about 1,000, or fewer with long names.",
    advice: "Cancel unneeded jobs, or spread them over several clusters.",
  },
  UnwrittenEntries: {
    resolution: "NeedsUser",
    meaning:
      "A stop was aborted because a write-behind MapStore could not write its queue. It is retried every five minutes.",
    advice: "Repair the store, or accept `lose-data`. See [Maps with a store](stop-and-start.md#maps-with-a-store).",
  },
  ViewSettling: {
    resolution: "Transient",
    meaning: "The operator resumes jobs once the membership has been stable for `spec.splitBrain.settleSeconds`.",
    advice: "Find out why members keep joining and leaving.",
  },
  ViewsDiffer: {
    resolution: "Transient",
    meaning: "The members disagree about who is in the cluster.",
    advice:
      "See [Split brain](failures.md#split-brain). If only the pod that your last change replaced is isolated, revert the spec and delete that pod.",
  },
  VolumesMissing: {
    resolution: "NeedsUser",
    meaning: "In `HotRestart` mode, a member's PVC is missing or not bound.",
    advice:
      "Recreate the PVC under the same name, with the label in the message, from a snapshot (`dataSource`) or from " +
      "its volume (`volumeName`, after removing the volume's `claimRef`).",
  },
} satisfies Record<string, BlockingProblem>;

export type BlockReason = keyof typeof blockReasons;
