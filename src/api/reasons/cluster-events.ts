import type { Explanation } from "./reason-types.ts";

/** The reasons of the events that report the operator's actions on a JetCluster. */
export const eventReasons = {
  CreateStatefulSet: { meaning: "The operator created the members' StatefulSet." },
  ScalingUp: { meaning: "New members are being added." },
  ScalingDown: { meaning: "A member is being removed." },
  ScaledUp: { meaning: "A scale-up has finished, and all partition backups are in place." },
  ScaledDown: { meaning: "A scale-down has finished, and all partition backups are in place." },
  SizeRecommended: {
    meaning:
      "[Autoscaling](changing-a-cluster.md#autoscaling) recommends another size. As a warning, it says why more members are not added or kept.",
    advice: "For a warning, look up [its reason](../reference/autoscaling.md#reasons).",
  },
  WriteTemplate: { meaning: "The operator updated the pod template." },
  SettingsChanged: {
    meaning:
      "All members have accepted [settings that change in place](changing-a-cluster.md#settings-that-change-in-place), and now apply them.",
  },
  SettingsNeedRestart: { meaning: "A member could not apply such settings, so the members are restarted." },
  MemberReplaced: { meaning: "A pod was deleted, and is recreated from the current template." },
  RolledOut: { meaning: "A rolling update or a [quorum refresh](../reference/scaling.md#job-quorum) has finished." },
  Stopping: { meaning: "All members are being stopped." },
  Starting: { meaning: "The members of a stopped cluster are being started." },
  BackupStarted: {
    meaning: "The archive Job of a stop was created. Despite its name, this event is not about scheduled backups.",
    advice: "If it repeats, read `status.lastOperation.message`.",
  },
  BackupCompleted: { meaning: "An archive or a scheduled backup was written and verified." },
  BackupFailed: {
    meaning:
      "Warning: the save of a stop failed, a backup gave way to a JetJob or to the restore of one map or job, or a restore skips a newer copy.",
    advice: "For a stop, see `SaveFailed` above.",
  },
  RestoreStarted: {
    meaning: "An archive Job was created to fetch, check or restore an archive.",
    advice: "If it repeats, see [RestoreFailed](#restorefailed).",
  },
  RestoreCanceled: {
    meaning: "Warning: a save or restore of the whole cluster has interrupted the restore of one map or job.",
    advice: "[Repeat it](backup-and-restore.md#restoring-one-map).",
  },
  RestoreCompleted: { meaning: "The archive has been restored, and jobs are about to resume." },
  ChangeClusterState: { meaning: "The operator changed Hazelcast's cluster state for a stop or start." },
  SuspendJob: { meaning: "The operator suspended a job." },
  ResumeJob: { meaning: "The operator resumed a job." },
  LowerQuorums: {
    meaning:
      "After a scale-down, the operator asked the master to lower the quorum of protected jobs without a restart.",
  },
  SetJobProtection: {
    meaning: "The operator switched a job's split-brain protection off or on to refresh its quorum.",
    advice: "Do not resume the job yourself.",
  },
  DeleteClaim: { meaning: "The operator deleted the PVC of a removed member, as the retention policy asks." },
  ClaimRecreated: {
    meaning: "Warning: the PVC was deleted together with the JetCluster, so the deletion saved the state to a new one.",
    advice: "Delete the PVC again if you do not want that state.",
  },
  DataDropped: {
    meaning: "Warning: a stop did not save, or a start did not restore, the data that the message lists.",
    advice:
      "Write that data again, and restart Java clients that use a cache or a PN counter. To silence a loss that you expect, use [`mayLose`](#statenotkept).",
  },
  JobLeftBehind: {
    meaning: "Warning: an operation gave up waiting for a job, and kept its last periodic snapshot.",
    advice: "Expect the job to repeat some work. See [JobMoving](#jobmoving).",
  },
  StateNotSaved: {
    meaning: "Warning: a deletion finished without saving the state.",
    advice: "Recreate the JetCluster to restore an older archive. Next time, stop the cluster before you delete it.",
  },
  StatefulSetMended: {
    meaning: "Warning: the operator reverted a manual change to the StatefulSet.",
    advice: "Change the JetCluster instead.",
  },
} satisfies Record<string, Explanation>;

export type EventReason = keyof typeof eventReasons;
