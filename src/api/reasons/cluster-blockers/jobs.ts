import type { BlockingProblem } from "../reason-types.ts";

/** The block reasons about Jet jobs and their snapshots. */
export const jobReasons = {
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
  JetJobGoesFirst: {
    resolution: "Transient",
    meaning: "A JetJob suspends or resumes its job before the next member leaves.",
    advice: "Run `kubectl describe jetjob NAME` to see what it waits for.",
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
      "Cancel a job that never starts, or wait for the [job timeout](../reference/archives.md#a-job-cannot-be-suspended).",
  },
  JobsStarting: {
    resolution: "Transient",
    meaning: "Jobs must restart before the next member leaves. The operator waits 15 minutes at most.",
    advice: "Look for the job's error in the members' logs.",
  },
  JobStateWouldBeLost: {
    resolution: "RefusedEdit",
    meaning: "Scaling, a restart or a stop would empty the state of a job that has no processing guarantee.",
    advice:
      "Give the job a guarantee, or list it in `spec.losslessRestart.mayLose`. " +
      "See [Jobs without a guarantee](../reference/scaling.md#jobs-without-a-guarantee).",
  },
  JobsUnknown: {
    resolution: "Transient",
    meaning: "The operator could not read a consistent job list. This is normal just after the master changes.",
    advice: "Read the members' logs. If you changed `spec.config.hazelcast.serialization`, revert it.",
  },
  JobsWouldStrand: {
    resolution: "RefusedEdit",
    meaning: "After the scale-down, a protected job would have too few members to run.",
    advice:
      "Set `spec.jobs.quorumRefresh: Automatic`, or keep more members. See [Job quorum](../reference/scaling.md#job-quorum).",
  },
  QuorumUnknown: {
    resolution: "Transient",
    meaning: "The operator cannot read a job's record, so it does not know the job's quorum.",
    advice:
      "After a `SerializationException`, revert `spec.config.hazelcast.serialization`. Otherwise cancel the job, or revert the scale-down.",
  },
  ResumeManual: {
    resolution: "NeedsUser",
    meaning:
      "A job was suspended by a failure, and `spec.jobs.resume` is `Manual`. Or a restore keeps all jobs suspended.",
    advice:
      "Resume it with [`hz-cli`](members-and-clients.md#jobs-that-clients-submit), or set the field to `Automatic`. After a restore, accept `resume-jobs`.",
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
  SuspendedByWhom: {
    resolution: "NeedsUser",
    meaning: "The operator cannot tell whether a user or a failure suspended a job.",
    advice: "Resume or cancel the job with `hz-cli`. To leave it suspended, accept `acknowledge-loss`.",
  },
  TooFewMembers: {
    resolution: "Transient",
    meaning: "A suspended job is not resumed, because at most half of the members that it ran on are left.",
    advice: "Add members. Resume the job yourself only if no other side of a split can be running it.",
  },
  ViewSettling: {
    resolution: "Transient",
    meaning: "The operator resumes jobs once the membership has been stable for `spec.splitBrain.settleSeconds`.",
    advice: "Find out why members keep joining and leaving.",
  },
} satisfies Record<string, BlockingProblem>;
