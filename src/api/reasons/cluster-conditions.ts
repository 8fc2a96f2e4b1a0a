import type { BlockReason } from "./cluster-block-reasons.ts";
import type { Explanation, Problem } from "./reason-types.ts";

/** The conditions of a JetCluster, with what True means. */
export const conditionTypes = {
  Ready: {
    meaning:
      "All members are connected, all partition backups are in place, and no change is in progress or blocked. Its " +
      "reason is `StatePartlyLost` while a loss is unacknowledged, `JobsWaiting` while restored jobs await `resume-jobs`, " +
      "and `PolicyNotEnforced` or `ClientsNeedCertificates` on an open network.",
  },
  Reconciling: { meaning: "The operator is working toward the spec." },
  Stalled: {
    meaning:
      "The operator needs your action, has waited for more than ten minutes, or [makes no progress](#no-progress). " +
      "A save or restore that is making progress does not count.",
  },
  Suspended: { meaning: "The cluster is stopped at your request." },
  StateLost: { meaning: "Jobs or data have been lost. Unknown means that they may have been." },
  SingleView: { meaning: "All members report the same member list." },
  QuorumMet: {
    meaning:
      "More than half of the members are connected, and as many as every protected job and data structure needs.",
  },
  PartitionsSafe: { meaning: "All partition backups are in place, and no partition is migrating." },
  MinorityLossSafe: {
    meaning:
      "Job state would survive the loss of any minority of the members, and no data structure has fewer partition backups than jobs have.",
  },
  ZoneLossSafe: { meaning: "The cluster would survive the loss of any one zone." },
  MemorySafe: {
    meaning:
      "The data would fit in the heaps after the loss of a member, no member has run out of memory, and the heaps fit on their nodes.",
  },
  JobsHealthy: { meaning: "Every active job is running or was suspended on request." },
  JobsProtected: {
    meaning:
      "Every active job has split-brain protection, and no member is known to lack the operator's fixes for jobs.",
  },
  JobsKeepingUp: { meaning: "No job is [falling behind](monitoring.md#when-a-job-is-falling-behind) its input." },
  LosslessReady: { meaning: "A stop could save the state." },
  AllStateKept: { meaning: "The cluster holds nothing that a stop would drop." },
  BackedUp: {
    meaning:
      "A good backup or archive is as recent as the schedule promises, the last backup did not fail, and the next one can run.",
  },
  SecretsCurrent: { meaning: "The members use the current values of `spec.config.secrets`." },
  TlsInEffect: {
    meaning: "The members report their [TLS](security.md#tls) settings, and the certificates can be renewed.",
  },
  ExternalAccessReady: { meaning: "Every member advertises its public address." },
} satisfies Record<string, Explanation>;

/** The reasons that report a risk or a problem without blocking the operator. */
export const warningReasons = {
  AddressChanged: {
    meaning: "A member's external Service has a different address than the member advertises.",
    advice: "Run `kubectl jet restart NAME`, unless a rolling update is in progress.",
  },
  AddressNotInUse: {
    meaning: "Some members have not been started with their public address yet.",
    advice: "Wait for the rolling update or its maintenance window.",
  },
  ArchivePodRefused: {
    meaning: "A LimitRange or a ResourceQuota of the namespace would refuse the pod of a stop or a backup.",
    advice: "Change it or `spec.losslessRestart.archive.resources`. `kubectl jet check` also tests admission policies.",
  },
  ArchiveVolumeTooSmall: {
    meaning:
      "The archives and other copies would not fit on the PVC, by the operator's estimate. A stop is still attempted, and checks the real free space first.",
    advice:
      "[Enlarge the volume](production.md#the-archives-volume), keep fewer archives, or [delete a copy](backup-and-restore.md#deleting-a-backup).",
  },
  ArchiveVolumeUnavailable: {
    meaning:
      "The archive PVC cannot get a volume, often because there is no default StorageClass, or the volume is out of reach or not writable.",
    advice: "Mark a StorageClass as the default, fix the provisioner, or repair the volume and make a backup.",
  },
  BackPressured: {
    meaning: "A job's queues are full, but it has no watermark that shows whether it is catching up.",
    advice:
      "Nothing, if it is a batch job or has a backlog. Otherwise, see [Load signals](monitoring.md#when-a-job-is-falling-behind).",
  },
  BackupOutdated: {
    meaning: "Backups exist, but a recovery would not reflect the last stop, restore or `startFrom`.",
    advice: "Wait for the upload or the schedule, or [make a backup now](backup-and-restore.md#making-a-backup-now).",
  },
  BackupOverdue: {
    meaning: "A scheduled time has passed without a good backup, for example because a quota refuses the Job.",
    advice:
      "Read the events of the CronJob `NAME-backup`, then [make a backup now](backup-and-restore.md#making-a-backup-now).",
  },
  BackupsFewer: {
    meaning:
      "Hazelcast keeps fewer partition backups than `spec.backupCount`, because there are too few partition groups or zones.",
    advice: "Add groups or zones, or change `partition-group` as the message says.",
  },
  BackupsMissing: {
    meaning: "Partition backups are being rebuilt, or partitions are migrating.",
    advice: "Wait, and do not remove members in the meantime.",
  },
  Blocked: {
    meaning: "The operator cannot continue without you.",
    advice: "Read the `Stalled` condition and `status.blockedBy`.",
  },
  ClientsNeedCertificates: {
    meaning:
      "The network ignores NetworkPolicies, or its test has failed, so the members refuse clients unless they have a certificate.",
    advice:
      "[Give them certificates](security.md#connecting-a-client), or [turn on the enforcement](install.md#supported-versions).",
  },
  Converging: {
    meaning: "Not all members have connected yet.",
    advice: "Wait. If it persists, check the pods that are not ready.",
  },
  DataHasFewerBackups: {
    meaning: "Some data structures have fewer partition backups than `spec.backupCount`.",
    advice: "Set the [`backup-count`](production.md#how-many-members) that the message names.",
  },
  Disabled: {
    meaning: "The mode is `Disabled`, so a stop would save nothing.",
    advice: "Set `spec.losslessRestart.mode` to `Archive` if you need the state.",
  },
  FallingBehind: {
    meaning:
      "A job's watermark lag keeps growing or is high while its queues are full, or its Kafka backlog does not shrink. The message names any slow stage.",
    advice: "Speed up that stage, or add members. See [Load signals](monitoring.md#when-a-job-is-falling-behind).",
  },
  HeapsExceedNode: {
    meaning: "Members without a memory limit share a node, and their heaps together exceed its memory.",
    advice: "Set a [memory limit](production.md#memory-and-cpu-of-a-member), or add nodes.",
  },
  JobsNotRunning: {
    meaning: "A job is not running, was suspended after an error, or has overdue snapshots.",
    advice: "Run `kubectl jet jobs NAME`. See [JobsNotRunning](#jobsnotrunning).",
  },
  InputLost: {
    meaning: "Kafka had deleted records before a job read them. The message has their offsets.",
    advice:
      "Repair the job's results, [raise the retention](sources-and-sinks.md#lost-input), and accept `acknowledge-loss`.",
  },
  JournalOverflowed: {
    meaning: "Events had left a journal before a job read them.",
    advice:
      "Repair its results, [enlarge the journal](sources-and-sinks.md#event-journals), and accept `acknowledge-loss`.",
  },
  DroppedAsLate: {
    meaning: "A job has dropped events as late after a Kafka record from the future. The message has its offset.",
    advice: "[Read them again](../reference/kafka.md#a-record-from-the-future), and accept `acknowledge-loss`.",
  },
  OutputLost: {
    meaning: "Kafka has aborted records that a job will not write again.",
    advice:
      "Write them again from an older snapshot, [raise the timeout](sources-and-sinks.md#transactions), and accept `acknowledge-loss`.",
  },
  JobsToSubmit: {
    meaning: "After an engine upgrade, jobs are waiting to be resubmitted.",
    advice: "Run the commands in `status.jobsToSubmit`. For jobs that you no longer need, accept `acknowledge-loss`.",
  },
  MembersUnpatched: {
    meaning:
      "Members lack the patch for [snapshots](#snapshotincomplete), " +
      "[results](../reference/results.md) or [job classes](deploying-jobs.md#classes-of-keys-and-state), " +
      "or run an [untested version](limits.md#untested-engine-versions) or the agent of an earlier operator.",
    advice: "Follow the message, which says whether a rolling update is safe.",
  },
  JobsUnprotected: {
    meaning:
      "Some jobs would run on both sides of a split, because they lack split-brain protection or their quorum is too low.",
    advice:
      "[Enable the protection](deploying-jobs.md#configuration), and submit them again. To raise a quorum, run `kubectl jet restart NAME`.",
  },
  JobsVanished: {
    meaning: "A job disappeared without being canceled, usually with failed members.",
    advice: "Submit it again if you need it, then accept `acknowledge-loss`.",
  },
  JobsWaiting: {
    meaning: "Jobs that a failure or a restore left suspended have not been resumed yet.",
    advice:
      "Read in the message what they are waiting for. See [Which jobs are resumed](../reference/failure-handling.md#which-jobs-are-resumed).",
  },
  KilledForMemory: {
    meaning:
      "A member was OOM-killed, or restarted after an `OutOfMemoryError`. The warning stays until its pod is replaced.",
    advice: "Raise the memory limit. After an OOM kill, lowering `spec.jvm.heapPercent` also helps.",
  },
  LastBackupFailed: {
    meaning:
      "A backup or an upload failed or could not start, and none has succeeded since. The message gives the time of the newest good one.",
    advice: "Fix the cause, then [make a backup now](backup-and-restore.md#making-a-backup-now).",
  },
  LossUnknown: {
    meaning: "The operator could not determine what a stop would lose.",
    advice: "Follow the message, or wait until the members respond. Check again before you stop the cluster.",
  },
  MapsNotArchived: {
    meaning: "Some maps have a `map-store`, so a stop does not archive them.",
    advice: "Exclude or include them. See [Maps with a store](../reference/archives.md#maps-with-a-store).",
  },
  MembersReplaced: {
    meaning:
      "None of the previous members is left. The `StateLost` condition is Unknown until all new members have connected.",
    advice:
      "If the condition becomes True, [restore a backup or acknowledge the loss](incidents.md#all-members-were-lost).",
  },
  MembersShareNode: {
    meaning: "One node runs more members than there are partition backups.",
    advice:
      "Add nodes and restart the members. To prevent it, use anti-affinity as in [production.yaml](../../examples/production.yaml).",
  },
  NoBackupYet: {
    meaning: "No backup has been made or has reached `spec.backup.to` yet.",
    advice: "Wait for the upload or the schedule, or [make a backup now](backup-and-restore.md#making-a-backup-now).",
  },
  NoRangeAdmitted: {
    meaning: "`spec.externalAccess` is set, but the NetworkPolicy admits no external addresses.",
    advice: "Add an `ipBlock` entry to `spec.network.clients`.",
  },
  OneZone: {
    meaning: "All members run in the same zone.",
    advice: "Add nodes in other zones, then restart the members.",
  },
  PrefixShared: {
    meaning:
      "Another JetCluster of the same namespace and name uploads to this prefix or has its newest copy, so `restoreFrom` needs the name of a backup.",
    advice:
      "If this cluster was restored from it and it no longer exists, resume the jobs if they are on hold, and make a backup. " +
      "Otherwise give it its own prefix in `backup.to` and `restoreFrom`, delete its backups from this one, and make a backup.",
  },
  QuorumLost: {
    meaning: "Too few members are connected for a protected job or data structure.",
    advice:
      "Check the pods that are not ready, and the network between them. See [Job quorum](../reference/scaling.md#job-quorum).",
  },
  SaverNotTrusted: {
    meaning:
      "On Jet 4.5, `management-center.trusted-interfaces` keeps the archive Job from reading the members' version.",
    advice:
      "Remove that key. If the cluster has only one member, also scale it to three in the same edit, so that the " +
      "change needs no stop. You can scale back afterwards.",
  },
  PlainClientsConnected: {
    meaning:
      "`spec.tls.mode` is `Required`, but clients without TLS are still admitted, because some are connected or a proxy forwards them to `127.0.0.1`.",
    advice:
      "[Give them certificates](security.md#connecting-a-client), or stop them. `status.tls.plainClients` has their addresses. " +
      "For a proxy, see [Who is admitted](../reference/member-tls.md#who-is-admitted).",
  },
  SecretChanged: {
    meaning: "A value in `spec.config.secrets` changed after the members started.",
    advice: "Run `kubectl jet restart NAME`.",
  },
  SnapshotDamaged: {
    meaning: "The engine suspended a job because its snapshot is incomplete. It cannot be resumed.",
    advice: "Cancel the job and submit it again, from an exported snapshot if you have one.",
  },
  StateNotKept: {
    meaning: "A stop would lose what `status.notKept` lists, or the last backup lacks an event journal.",
    advice: "Protect that data, or declare it expendable. See [StateNotKept](#statenotkept).",
  },
  TooFewBackups: {
    meaning: "`spec.backupCount` is too low to survive a split or the loss of a zone.",
    advice: "[Raise it](production.md#how-many-members). This causes a full restart.",
  },
  TooFewSamples: {
    meaning:
      "A job has only just started, keeps restarting, has neither a watermark nor a Kafka lag, or its metrics cannot be read.",
    advice:
      "Wait for five minutes. If it persists, check the [limits of load signals](../reference/load-signals.md#limits).",
  },
  ZoneHasMajority: {
    meaning: "If the largest zone fails, the data survives, but protected jobs lose their quorum.",
    advice: "Spread the members over at least three [zones](members-and-clients.md#zones).",
  },
  ZonesNotInUse: {
    meaning: "The members do not run with the zone settings of the spec yet.",
    advice: "Wait for the full restart, and check `status.pendingTemplate`.",
  },
} satisfies Record<string, Problem>;

/** The reasons that need no action. */
export const normalReasons = {
  Acting: { meaning: "The operator is carrying out a step." },
  AddressesInUse: { meaning: "Every member advertises its public address." },
  AllProtected: {
    meaning:
      "Every active job has split-brain protection, and no member is known to lack the operator's fixes for jobs.",
  },
  AllSafe: { meaning: "All partition backups are in place." },
  ArchiveVolume: { meaning: "The archive PVC is available for the next stop." },
  BackupKept: { meaning: "A good backup or archive exists." },
  CatchingUp: { meaning: "A job is behind its input, but its lag is falling." },
  Deleting: { meaning: "The JetCluster is being deleted." },
  EnoughBackups: { meaning: "`spec.backupCount` covers the loss of any minority of the members." },
  EnoughMemory: { meaning: "No memory problem has been detected." },
  Forming: { meaning: "The members are starting for the first time." },
  Growing: { meaning: "The cluster is scaling up." },
  JobsRunning: { meaning: "Every active job is running or was suspended on request." },
  KeepingUp: { meaning: "No job is falling behind its input." },
  NotFormed: { meaning: "The cluster has not formed yet, so it has no quorum." },
  NothingLost: { meaning: "A stop would keep everything that the operator can detect." },
  OneView: { meaning: "All members report the same member list." },
  PlainClientsAllowed: { meaning: "Members need a certificate, but clients may connect without TLS." },
  Progressing: { meaning: "The operator is not stalled." },
  Quorum: { meaning: "Enough members are connected." },
  Ready: { meaning: "The cluster is healthy, and no change is in progress." },
  Reconciling: { meaning: "The operator is about to take a step." },
  Rolling: { meaning: "A rolling update is in progress." },
  Running: { meaning: "No stop has been requested." },
  SecretsUnchanged: { meaning: "No value in `spec.config.secrets` has changed." },
  Settled: { meaning: "The cluster matches its spec." },
  Shrinking: { meaning: "The cluster is scaling down." },
  SpreadOverZones: { meaning: "The cluster can lose any one zone." },
  Starting: { meaning: "A stopped cluster is starting." },
  StateKept: { meaning: "No loss of jobs or data is known." },
  StillRunning: { meaning: "A stop was requested, and members are still running." },
  Stopped: { meaning: "The condition does not apply, because the cluster is stopped." },
  Stopping: { meaning: "The cluster is saving its state and stopping." },
  Suspended: { meaning: "The cluster is stopped at your request." },
  TlsRequired: { meaning: "Members and clients need a certificate." },
  VolumesBound: { meaning: "In `HotRestart` mode, every member has its volume." },
  WaitingForWindow: { meaning: "A change is waiting for a maintenance window." },
} satisfies Record<string, Explanation>;

export type ConditionType = keyof typeof conditionTypes;
export type ConditionReason = BlockReason | keyof typeof warningReasons | keyof typeof normalReasons;
