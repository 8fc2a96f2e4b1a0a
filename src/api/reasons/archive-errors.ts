import type { BlockReason } from "./cluster-block-reasons.ts";
import type { Problem } from "./reason-types.ts";

/** The reasons for which the archive Job refuses to continue, except those that are also block reasons. */
export const archiveErrors = {
  ClientsConnected: {
    meaning: "A job cannot be suspended, and clients are still connected. Their writes would not be saved.",
    advice: "Stop those clients, or [unblock the job](#jobmoving).",
  },
  ClusterChanged: {
    meaning: "Members joined or left, or partitions migrated, during the copy.",
    advice: "If it recurs, check that all pods stay ready.",
  },
  ClusterState: {
    meaning: "The cluster was not in the state (`ACTIVE` or `PASSIVE`) that the step needs.",
    advice: "Do not change the cluster state during a stop, start or backup.",
  },
  ContentChanged: {
    meaning: "A data structure or a job's snapshot changed while it was being copied.",
    advice:
      "During a stop, look for a client that is still writing. During a backup, increase the job's snapshot interval.",
  },
  CopyUnreadable: {
    meaning: "The check before a restore found a file of the copy missing or damaged.",
    advice: "Wait while the operator searches for another copy.",
  },
  DataNotRestorable: {
    meaning:
      "The members rejected some data structures, for example because they lack a class, or the source of a migration is little-endian.",
    advice: "See [RestoreFailed](#restorefailed).",
  },
  EncryptionKey: {
    meaning: "The key for a copy is missing from the Secret, is not valid, or has another value than before.",
    advice: "Put the key that the message names [into the Secret](../reference/backup-storage.md#if-a-key-is-missing).",
  },
  EngineVersion: {
    meaning: "The running engine version cannot read this archive.",
    advice: "Set `spec.version` as the message says.",
  },
  JobNotNoted: {
    meaning: "A job was submitted after the stop had begun.",
    advice: "Do not submit jobs during a stop.",
  },
  JobNotSuspended: {
    meaning: "A job was running when the copy was to begin.",
    advice: "Do not resume jobs during a stop.",
  },
  JobRecordsIncomplete: {
    meaning: "One of the engine's internal records of a job is missing.",
    advice: "If it recurs, cancel the job that the message names and submit it again.",
  },
  JobWentOn: {
    meaning: "A job was resumed before the restore had finished.",
    advice: "Set `spec.suspend` to `true` and then to `false`, to restore into an empty cluster.",
  },
  MapStoreAdded: {
    meaning: "An archived map now has a MapStore, and the restore would write all its entries to that store.",
    advice:
      "Remove the `map-store`, or list the map in `spec.losslessRestart.archive.maps.include`. " +
      "With jobs on hold, as in a drill, also [accept `lose-data`](../reference/annotations.md#allowing-writes-to-a-mapstore).",
  },
  NewerCopyExists: {
    meaning:
      "A start found a newer copy on the volume than the archive of the recorded stop, as after a restore of etcd.",
    advice: "[Choose the copy](../reference/backup-rules.md#restoring-kubernetes-objects) to start from.",
  },
  NoMembers: {
    meaning: "A backup started while no member was running, or a member of a migration's source cannot be read.",
    advice: "Start the cluster, or correct what the message names. The copy is then repeated.",
  },
  NotAllWritten: {
    meaning: "After the restore, a data structure does not have the expected number of entries.",
    advice: "Make sure that no client can write during the start.",
  },
  NotEncrypted: {
    meaning: "The cluster has encryption, and a copy without it was about to be restored or uploaded.",
    advice: "Make a new backup, or [allow such copies](../reference/backup-storage.md#copies-without-encryption).",
  },
  NotTakenOver: {
    meaning: "The master did not pick up the restored jobs in time.",
    advice: "Read the master's log. `status.members` shows which pod it is.",
  },
  OtherCluster: {
    meaning: "A backup found that all members had been replaced, and did not copy the empty cluster.",
    advice: "[Restore a backup or acknowledge the loss](incidents.md#all-members-were-lost).",
  },
  OtherJobs: {
    meaning: "The cluster has jobs that are not in the archive.",
    advice: "Cancel them. See [ForeignJobs](#foreignjobs).",
  },
  SameCluster: {
    meaning: "The target of the restore is the running cluster that the archive was made from.",
    advice: "Resume its jobs instead. Their state is at least as new as the archive.",
  },
  TooSmall: {
    meaning:
      "A data structure's configuration cannot hold all archived items. It is reported as a cause of `DataNotRestorable`.",
    advice: "Raise the setting that the message names.",
  },
  VolumeFull: {
    meaning: "The archive volume has no room for another archive.",
    advice: "Raise `spec.losslessRestart.archive.storage.size`, or keep fewer archives and backups.",
  },
  VolumeNotWritable: {
    meaning: "The archive volume is read-only or fails, or the pod's user may not write to it.",
    advice: "Repair or replace the volume, or correct its permissions.",
  },
} satisfies Record<string, Problem>;

export type RefusalReason =
  keyof typeof archiveErrors | Extract<BlockReason, "NotEnoughMemory" | "SnapshotIncomplete" | "UnwrittenEntries">;
