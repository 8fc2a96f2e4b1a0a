import type { JobPhase } from "../jetjob/status.ts";
import type { BlockingProblem, Explanation } from "./reason-types.ts";

/** Every reason that can appear in a JetJob's `status.blockedBy`. With a `NeedsUser` reason, the JetJob is Stalled. */
export const jobBlockReasons = {
  Canceling: {
    resolution: "Transient",
    meaning: "The old job is ending, or the JetJob was deleted less than five seconds ago.",
    advice: "See [A job stays COMPLETING](#a-job-stays-completing).",
  },
  AwaitingTurn: {
    resolution: "Transient",
    meaning: "The cluster is replacing its members. The job is suspended or resumed before the next member leaves.",
    advice: "Run `kubectl jet why` for the cluster.",
  },
  ClusterBusy: {
    resolution: "Transient",
    meaning: "The cluster is stopping, starting, being restored, scaling or replacing members.",
    advice: "Run `kubectl jet why` for the cluster.",
  },
  ClusterNotFound: {
    resolution: "NeedsUser",
    meaning: "The JetCluster in `spec.cluster` does not exist or is being deleted.",
    advice: "Create it, or create the JetJob again with another cluster.",
  },
  ClusterStateLost: {
    resolution: "NeedsUser",
    meaning: "The cluster has lost state, and a restore would discard what is deployed now.",
    advice: "[Restore the cluster](incidents.md), or acknowledge the loss on the JetCluster.",
  },
  ClusterStopped: {
    resolution: "Transient",
    meaning:
      "The cluster is stopped. A deletion with `Cancel` also waits, because the archive would bring the job back.",
    advice:
      "Start the cluster, or resolve what blocks its start. To delete only the JetJob, set `spec.deletionPolicy` to `Orphan`.",
  },
  ClusterUnavailable: {
    resolution: "Transient",
    meaning:
      "The cluster is forming or paused, a member or a partition backup is missing, or the jobs cannot be listed.",
    advice: "Run `kubectl jet why` for the cluster.",
  },
  CopyFailed: {
    resolution: "NeedsUser",
    meaning: "The snapshot could not be copied. The old job is resumed, and the operator tries again later.",
    advice: "Remove the cause that the status names. The failed pod is deleted at once, and the status has its error.",
  },
  Copying: {
    resolution: "Transient",
    meaning:
      "A pod is starting, copying the job's snapshot, loading the maps of `spec.startFrom.copy`, or terminating.",
    advice: "Run `kubectl jet logs jetjob/NAME`.",
  },
  CopyUnavailable: {
    resolution: "NeedsUser",
    meaning:
      "The copy in `spec.startFrom.copy` cannot be read, lacks the job or a map, or does not fit in the members' heaps. Or a listed map has other entries.",
    advice:
      "Remove the cause that the status names, or correct the field. The operator tries again. See [Promoting a job](upgrading-jobs.md#promoting-a-job).",
  },
  EngineUpgradePending: {
    resolution: "Transient",
    meaning: "The new revision waits until the cluster runs its new Hazelcast version.",
    advice: "If the cluster's upgrade waits for this job, set the cluster's `spec.version` back first.",
  },
  FindingNotAccepted: {
    resolution: "NeedsUser",
    meaning:
      "The new revision adds a stage that is known to fail or to give wrong results, or a [password](security.md#passwords). The old job keeps running.",
    advice: "Apply [the remedy](../reference/findings.md), or add the finding's name to `spec.acceptFindings`.",
  },
  HeldByCluster: {
    resolution: "Transient",
    meaning: "A loss of members, a split or a restore left the job suspended, and the cluster decides when it resumes.",
    advice:
      "See [Split brain](incidents.md#split-brain) or [Restoring with the jobs suspended](backup-and-restore.md#restoring-with-the-jobs-suspended).",
  },
  JetJobsNotAllowed: {
    resolution: "NeedsUser",
    meaning: "The cluster does not set `spec.jobs.allowJetJobs`.",
    advice: "Read [Who may create JetJobs](security.md#who-may-create-jetclusters-and-jetjobs), then set it.",
  },
  JobFailed: {
    resolution: "Transient",
    meaning: "The job failed. It is resumed after 10 seconds, and the delay doubles up to 10 minutes.",
    advice: "Read `status.lastError`. Remove the cause, or deploy a corrected program.",
  },
  JobNotRunning: {
    resolution: "Transient",
    meaning: "The job is starting or stopping.",
    advice: "Check the members' logs, and see [A job stays COMPLETING](#a-job-stays-completing).",
  },
  LedgerNameTaken: {
    resolution: "NeedsUser",
    meaning: "The ConfigMap `NAME-job-ledger` belongs to something else, such as a retained job in another cluster.",
    advice:
      "Wait if a JetJob of this name was just deleted. Otherwise, use another name, " +
      "or [delete the retained state](../reference/jetjob-rules.md#retained-state).",
  },
  LedgerTooNew: {
    resolution: "NeedsUser",
    meaning: "A newer operator has written the JetJob's ledger. The job keeps running.",
    advice: "Upgrade the operator again.",
  },
  NameInUse: {
    resolution: "NeedsUser",
    meaning:
      "A job has its name, and nothing shows that a JetJob submitted it. Or another JetJob has the same job name.",
    advice: "Set `spec.adopt` to keep its state. If it is unrelated, use another name.",
  },
  NoGuarantee: {
    resolution: "NeedsUser",
    meaning: "The state cannot be kept, because the old or the new revision takes no snapshots.",
    advice:
      "If the old revision has no guarantee, set `spec.startFrom.empty`, which applies once. If the new one has none, set `spec.config.processingGuarantee`.",
  },
  OperatorImageUnknown: {
    resolution: "NeedsUser",
    meaning: "The operator does not know its own image, which copies snapshots and downloads private JARs.",
    advice: "Install it with the chart, or pass `--archive-image`.",
  },
  PreparationFailed: {
    resolution: "NeedsUser",
    meaning:
      "The JAR cannot be fetched or does not fit in the members' heaps, `main` fails or does not " +
      "define exactly one job, the SQL is invalid, or the pod could not run until the deadline.",
    advice:
      "Correct the spec or the program, or set the memory limit that the status names. " +
      "The operator also tries again by itself, unless `main` has started unmanaged jobs.",
  },
  Preparing: {
    resolution: "Transient",
    meaning:
      "A pod is running `main`, checking the SQL or reading `spec.startFrom.copy`, or is retried after a quota, an eviction or a failed pull. " +
      "The running job is not affected.",
    advice: "Run `kubectl jet logs jetjob/NAME`.",
  },
  RequestRejected: {
    resolution: "NeedsUser",
    meaning: "Kubernetes or Hazelcast rejected the operator's next step.",
    advice: "Remove the cause, such as a quota or an admission policy.",
  },
  RolledBack: {
    resolution: "NeedsUser",
    meaning:
      "The new revision failed before its first snapshot, and the previous one runs again unless its JetJob was deleted.",
    advice: "Read `status.lastError`, then correct the spec or set it back. `kubectl jet restart` tries it again.",
  },
  SkipsUnconfirmed: {
    resolution: "NeedsUser",
    meaning: "A JetJob that has not run yet has entries in `spec.kafka.skip`, which may be meant for an earlier topic.",
    advice: "[Remove or accept](sources-and-sinks.md#records-that-cannot-be-parsed) the entries.",
  },
  SnapshotDamaged: {
    resolution: "NeedsUser",
    meaning: "The job cannot start from its snapshot, so it is not resumed.",
    advice: "Restore a backup, or set `spec.startFrom`.",
  },
  SnapshotIncomplete: {
    resolution: "NeedsUser",
    meaning: "The job's snapshots are missing entries, so suspending it would lose state.",
    advice: "See [SnapshotIncomplete](../reference/troubleshooting.md#snapshotincomplete).",
  },
  SnapshotNotFound: {
    resolution: "NeedsUser",
    meaning: "The cluster has no exported snapshot with the name in `spec.startFrom`.",
    advice:
      "Use a name from `status.snapshotCopies` that the cluster still has. A restore of the cluster discards the copies that are newer than its backup.",
  },
  SnapshotsOverdue: {
    resolution: "NeedsUser",
    meaning:
      "The job runs, but [completes no snapshots](deploying-jobs.md#whether-data-flows). The message names the stage.",
    advice: "Look for a connector that retries in `kubectl jet logs jetjob/NAME`, and repair the system that it calls.",
  },
  SnapshotUnchecked: {
    resolution: "Transient",
    meaning: "The job's state is large, and its snapshots have not been checked for lost entries yet.",
    advice: "Wait for a few snapshots, or accept the risk with the command in the status.",
  },
  SqlNotSupported: {
    resolution: "NeedsUser",
    meaning: "SQL JetJobs need Hazelcast 5.4 or later.",
    advice: "Upgrade the cluster, or use `spec.jar`.",
  },
  SqlStateUnverified: {
    resolution: "NeedsUser",
    meaning:
      "The statement, or a view or column that it uses, has changed and has window or join state. Or a window has no grouping key.",
    advice: "Accept the risk with the command in the status, or set `spec.startFrom`.",
  },
  StageBlocked: {
    resolution: "NeedsUser",
    meaning:
      "A JDBC sink keeps retrying the exception in the message. Or, in a job without snapshots, a stage has taken none of its waiting items for a minute.",
    advice: "Repair the system that the stage calls, or [drop a rejected row](incidents.md#a-sink-keeps-retrying).",
  },
  StagesAmbiguous: {
    resolution: "NeedsUser",
    meaning:
      "Stateful stages have the same generated name, so state could go to the wrong one. Adding one is refused, and a first deployment gets a warning.",
    advice: "[Name the stages](upgrading-jobs.md#naming-stages) with `setName`.",
  },
  StartNotPossible: {
    resolution: "NeedsUser",
    meaning:
      "`spec.startFrom` needs the current agent on all members, or its [time](sources-and-sinks.md#replaying-a-topic) cannot be applied. " +
      "The old job keeps running.",
    advice: "Restart the cluster or correct the spec, as the status describes.",
  },
  StateLost: {
    resolution: "NeedsUser",
    meaning: "The job was canceled outside the operator, or has disappeared. It does not restart by itself.",
    advice: "Restore a backup, or set `spec.startFrom` with a new token.",
  },
  StateWouldBeDropped: {
    resolution: "NeedsUser",
    meaning:
      "A stage that has state was renamed, removed or [changed](upgrading-jobs.md#naming-stages), " +
      "or a [recreated JetJob](../reference/jetjob-rules.md#creating-a-jetjob-again) " +
      "has a `spec.startFrom` that may be old, or finds the [state of another program](../reference/jetjob-rules.md#retained-state).",
    advice:
      "Give the stage its previous name, or list it in `spec.upgrade.dropStateOf`. Otherwise, choose as the status describes.",
  },
  SubmissionFailed: {
    resolution: "NeedsUser",
    meaning: "Hazelcast rejected the job, could not load it or never listed it, and the operator did not roll back.",
    advice: "Correct the program. The operator also tries again by itself.",
  },
  Submitting: {
    resolution: "Transient",
    meaning:
      "The job was submitted and is not listed yet. After 20 seconds, or at once if its name was still taken, it is prepared and submitted again.",
    advice: "Check the operator's log.",
  },
  Suspending: {
    resolution: "Transient",
    meaning: "The job is taking its final snapshot, or a late one before that.",
    advice: "See [A job stays COMPLETING](#a-job-stays-completing).",
  },
  TooManyJetJobs: {
    resolution: "NeedsUser",
    meaning: "The cluster already has 100 JetJobs.",
    advice: "Delete some, or use another cluster.",
  },
  Verifying: {
    resolution: "Transient",
    meaning: "The new job has not taken its first snapshot or, without a guarantee, has not run for a minute.",
    advice: "Look for a blocked source or sink.",
  },
  ViewSettling: {
    resolution: "Transient",
    meaning:
      "The job is resumed once the members have been the same for the cluster's `spec.splitBrain.settleSeconds`.",
    advice: "Find out why members leave.",
  },
  WaitingForLock: {
    resolution: "Transient",
    meaning: "The cluster is not healthy, or is busy with a backup, a change or another JetJob.",
    advice: "Run `kubectl jet why` for the cluster.",
  },
  WatermarkInFuture: {
    resolution: "NeedsUser",
    meaning:
      "An event that is dated in the future has raised the watermark, so a stage drops all later events as late.",
    advice: "[Reset the watermark](../reference/kafka.md#a-record-from-the-future), which keeps the state.",
  },
} satisfies Record<string, BlockingProblem<"Transient" | "NeedsUser">>;

/** The reasons of conditions, other than block reasons and phases. */
export const jobConditionReasons = {
  Progressing: { meaning: "The JetJob is not stalled." },
  Reconciling: { meaning: "The operator is about to take a step." },
  Running: { meaning: "The requested revision is running." },
  Stalled: { meaning: "The operator cannot continue. The `Stalled` condition says why." },
  UpToDate: { meaning: "The job matches its spec." },
} satisfies Record<string, Explanation>;

/** The reasons of events, other than block reasons. */
export const jobEventReasons = {
  Adopted: {
    meaning:
      "The JetJob took over a job, or the state that an earlier JetJob or an engine upgrade left under its name.",
  },
  Completed: {
    meaning:
      "The job has processed all its input. It does not run again until you restart it, or its program or `spec.startFrom` changes.",
  },
  InputMayBeSkipped: {
    meaning: "The job has a source that can skip input whenever the job restarts.",
    advice:
      "For Kafka, [load the current agent](../reference/agent.md#members-without-a-duty). [Replace](../reference/findings.md) a file watcher or a socket.",
  },
  InputLost: {
    meaning: "Kafka had deleted records before the job read them.",
    advice: "Repair its results, and [raise the retention](sources-and-sinks.md#lost-input).",
  },
  PositionMoved: { meaning: "The job has applied `spec.kafka.seek`. The message has the old and the new offsets." },
  RecordsSkipped: {
    meaning: "A source has left out records that `spec.kafka.skip` lists, or you have let a sink drop a rejected row.",
    advice: "Repair the results if they need those records.",
  },
  SeekFailed: {
    meaning: "`spec.kafka.seek` was not applied, or not confirmed. It is not tried again.",
    advice: "Read `status.seek`, remove the cause, and change the token.",
  },
  DroppedAsLate: {
    meaning: "The job has dropped events as late after a Kafka record from the future.",
    advice: "[Read them again](../reference/kafka.md#a-record-from-the-future).",
  },
  OutputLost: {
    meaning: "The job found that Kafka had aborted records which it will not write again.",
    advice: "Write them again from an older snapshot, and [raise the timeout](sources-and-sinks.md#transactions).",
  },
  JournalOverflowed: {
    meaning: "The job found that events had left a journal before it read them.",
    advice: "Repair its results, and [enlarge the journal](sources-and-sinks.md#event-journals).",
  },
  LateEventsDropped: {
    meaning: "After a restart, the job dropped more late events than it usually does.",
    advice: "Repair its results, and see [Late events](monitoring.md#late-events).",
  },
  MembersUnpatched: {
    meaning:
      "The job's keys or state are not `Serializable`, and members lack the patch that keeps such state through a restart.",
    advice: "See [Classes of keys and state](deploying-jobs.md#classes-of-keys-and-state).",
  },
  JobRestored: {
    meaning: "A restore set the job back to an earlier copy. It is upgraded if the spec differs.",
    advice:
      "Expect the output since the backup to be repeated. [Some sources](sources-and-sinks.md) skip their input instead.",
  },
  RestartRequested: { meaning: "The restart annotation has a new value, so the job is deployed again." },
  ResultsMayChange: {
    meaning: "A restart or a restore can change the results of the stage that the message names, or make it fail.",
    advice: "Apply [the remedy](../reference/findings.md) in the message, or accept the finding.",
  },
  Retained: {
    meaning: "The JetJob was deleted, and [its state is kept](../reference/jetjob-rules.md#retained-state).",
  },
  SnapshotRequestFailed: {
    meaning: "A named snapshot was not created or not deleted. The job is not affected.",
    advice: "Read `status.snapshotRequest`, remove the cause, and repeat the command.",
  },
  NoInput: {
    meaning:
      "A new revision has read nothing for a minute, although an earlier one did, or Kafka does not answer. The JetJob stays Ready.",
    advice: "Unless the source is quiet, check its address, name and credentials.",
  },
  NotStable: {
    meaning: "The new job failed or missed its deadline, and there is no revision to roll back to.",
    advice: "Read the event's message, and correct the program.",
  },
  Restarting: { meaning: "The operator resumed the job after a failure.", advice: "Read `status.lastError`." },
  Resubmitting: { meaning: "The cluster runs a new Hazelcast version, so the job is submitted again." },
  Resuming: {
    meaning: "The operator resumed a suspended job.",
    advice: "To keep a job suspended, set `spec.suspend`.",
  },
  RollbackCanceled: {
    meaning: "The failing revision took a snapshot after all, so a rollback would repeat its output.",
    advice: "If it keeps failing, set the spec back.",
  },
  RollbackUnavailable: {
    meaning: "The JAR of the stable revision was overwritten, so the operator cannot go back to it.",
    advice: "Give each build its own tag, URL or ConfigMap.",
  },
  RollingBack: {
    meaning: "The new revision failed, and the previous one is being submitted again.",
    advice: "Read `status.lastError`.",
  },
  SnapshotCopied: { meaning: "The old job's state is in an exported snapshot." },
  Stable: { meaning: "The revision has taken its first snapshot or, without a guarantee, has run for a minute." },
  StateReplaced: {
    meaning:
      "The job's state was lost, and `spec.startFrom` now applies. Or retained state was deleted with its cluster, and the job starts empty.",
  },
  Submitted: { meaning: "Hazelcast lists the new job." },
  SuspendingForcefully: {
    meaning: "The job is blocked, so it is suspended without a final snapshot.",
    advice: "Expect [repeated work](../reference/jetjob-rules.md#when-a-job-is-blocked) since the time in the message.",
  },
  TransactionsMayRemain: {
    meaning: "An exactly-once job with a JDBC or JMS sink stopped without a final snapshot.",
    advice: "Look for [prepared transactions](sources-and-sinks.md#prepared-transactions), which keep their locks.",
  },
} satisfies Record<string, Explanation>;

export type JobBlockReason = keyof typeof jobBlockReasons;
export type JobConditionReason = JobBlockReason | JobPhase | keyof typeof jobConditionReasons;
export type JobEventReason = JobBlockReason | keyof typeof jobEventReasons;
