import type { BlockingProblem } from "../reason-types.ts";

/** The block reasons about stops, restores, volumes and lost state. */
export const savedStateReasons = {
  ArchiveBusy: {
    resolution: "Transient",
    meaning: "A previous archive Job or its pod still uses the volume, or one map or job is being restored.",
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
      "pod must be [schedulable](members-and-clients.md#scheduling).",
  },
  ArchiveOfOtherVersion: {
    resolution: "NeedsUser",
    meaning: "The archive was written by another minor version of the engine.",
    advice:
      "Set `spec.version` to the version in the message. " +
      "If it offers `submit-again`, accept it to [upgrade](changing-a-cluster.md#another-minor-version-of-the-engine).",
  },
  ArchiveVolumeMissing: {
    resolution: "NeedsUser",
    meaning: "The archive PVC is missing or is being deleted, or it has no readable copy of the newest backup.",
    advice:
      "Back up a running cluster again. Otherwise [recreate the PVC](../reference/backup-rules.md#recovering-from-the-volume-alone) from its volume " +
      "or a snapshot. " +
      "If the archive is gone for good, [restore from the bucket](incidents.md#a-lost-volume), or recreate the JetCluster.",
  },
  Archiving: {
    resolution: "Transient",
    meaning: "The archive is being written and verified.",
    advice: "Follow `status.operation.progress`.",
  },
  CatalogUnknown: {
    resolution: "Transient",
    meaning:
      "Before a stop, a scale-down or an engine upgrade, the operator is listing the cluster's data structures and SQL mappings.",
    advice: "Read the members' logs.",
  },
  ConfigurationLosesState: {
    resolution: "RefusedEdit",
    meaning:
      "With the changed [configuration key](../reference/engine-keys.md), the members could not read the existing state. Nothing has been stopped.",
    advice:
      "Revert the key. To apply it and lose all state, remove `spec.backup`, set the mode to `Disabled` and accept `lose-data`.",
  },
  DataWouldBeLost: {
    resolution: "RefusedEdit",
    meaning: "A stop would drop data that an archive cannot hold, such as a cache or a counter.",
    advice:
      "Move the data to a map, or list it in `spec.losslessRestart.mayLose`. See [What a stop keeps](changing-a-cluster.md#what-a-stop-keeps).",
  },
  DeletionWaits: {
    resolution: "Transient",
    meaning: "The JetCluster is being deleted, and stays until its state is saved.",
    advice:
      "Wait, or resolve the other entries of `status.blockedBy`. " +
      "You can also [end the wait](changing-a-cluster.md#deleting-a-cluster), which can lose the state.",
  },
  ForeignJobs: {
    resolution: "NeedsUser",
    meaning: "The cluster that is to be restored already has jobs.",
    advice: "Cancel them. See [ForeignJobs](#foreignjobs).",
  },
  ForeignVolumes: {
    resolution: "NeedsUser",
    meaning:
      "A PVC holds the data of an earlier JetCluster with another `clusterName` or mode, or it has an archive although `spec.restoreFrom` is set.",
    advice:
      "To use that data, match the old settings or remove `restoreFrom`. Otherwise delete the PVC, or choose another name.",
  },
  MinorVersionChanged: {
    resolution: "RefusedEdit",
    meaning:
      "The spec asks for another minor version, on which jobs cannot resume or SQL mappings cannot be read. Nothing has been stopped.",
    advice:
      "Follow the [upgrade procedure](changing-a-cluster.md#another-minor-version-of-the-engine), or revert `spec.version`.",
  },
  NotLossless: {
    resolution: "RefusedEdit",
    meaning: "A stop or full restart would lose all state, because the mode is `Disabled`.",
    advice: "Set `spec.losslessRestart.mode` to `Archive`, revert the change, or accept `lose-data`.",
  },
  PrefixHasCopies: {
    resolution: "NeedsUser",
    meaning:
      "The JetCluster is new and has no `restoreFrom`, but the prefix in `spec.backup.to` has copies. No member runs yet.",
    advice:
      "Accept `restore-archive` to continue from the newest copy, or `acknowledge-loss` to start empty. If their cluster still runs, use another prefix.",
  },
  PrefixUnchecked: {
    resolution: "Transient",
    meaning: "The JetCluster is new, and its prefix in `spec.backup.to` has not been listed yet. No member runs yet.",
    advice: "Correct the bucket or its Secret. To start empty regardless, accept `acknowledge-loss`.",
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
  RetentionPending: {
    resolution: "Transient",
    meaning: "During a deletion, the retention policy has not been applied to the PVCs yet.",
    advice:
      "Look for `ChildRefused`. The deletion waits unless you [end it](changing-a-cluster.md#deleting-a-cluster).",
  },
  SaveFailed: {
    resolution: "Transient",
    meaning: "The last save failed. The jobs were resumed, and the stop is retried every minute.",
    advice:
      "Each attempt blocks clients, so set `spec.suspend: false` until you have fixed the " +
      "[error in the message](../reference/reasons.md#errors-of-the-archive-job).",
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
    advice: "[Restore a backup or acknowledge the loss](incidents.md#all-members-were-lost).",
  },
  StatePartlyLost: {
    resolution: "NeedsUser",
    meaning:
      "Some jobs or data are lost, or may be, for example [after a split](incidents.md#after-a-split). The cluster keeps running.",
    advice: "Restore a backup or acknowledge the loss. See [StatePartlyLost](#statepartlylost).",
  },
  TooFewForJobs: {
    resolution: "NeedsUser",
    meaning: "A protected job in the archive needs more members than the cluster is to start with.",
    advice: "Raise `spec.replicas`, or accept `lower-job-quorum`.",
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
    advice:
      "Repair the store, or accept `lose-data`. See [Maps with a store](../reference/archives.md#maps-with-a-store).",
  },
  VolumesMissing: {
    resolution: "NeedsUser",
    meaning: "In `HotRestart` mode, a member's PVC is missing or not bound.",
    advice:
      "Recreate the PVC under the same name, with the label in the message, from a snapshot (`dataSource`) or from " +
      "its volume (`volumeName`, after removing the volume's `claimRef`).",
  },
} satisfies Record<string, BlockingProblem>;
