import * as z from "zod";
import { kafkaLagStatus } from "../common/kafka-lag-status.ts";
import { atomic, listMap } from "../common/reusable-field-schemas.ts";
import {
  amount,
  blockedByList,
  conditionList,
  longText,
  name,
  observedGeneration,
  problemList,
  shortText,
  time,
} from "../common/shared-status-schemas.ts";
import { statusLimit } from "../common/validation-limits.ts";
import { noticeList } from "../reasons/cluster-notices.ts";
import { autoscalingStatus } from "./autoscaling-status.ts";
import { inEffectStatus } from "./in-effect-status.ts";
import { memoryStatus } from "./memory-status.ts";
import { migrationStatus } from "./migration.ts";
import { tlsStatus } from "./tls-status.ts";

const count = () => z.int().min(0).max(2_147_483_647);

const member = z.object({
  pod: name().describe("Name of the pod."),
  uuid: shortText().describe("Hazelcast member UUID.").exactOptional(),
  address: name().describe("IP address of the pod.").exactOptional(),
  zone: name()
    .describe("Zone that Hazelcast has recorded for the member. Set only with spec.zoneAware.")
    .exactOptional(),
  publicAddress: name()
    .describe("Address that the member advertises to clients outside Kubernetes. Set only with spec.externalAccess.")
    .exactOptional(),
  state: shortText().describe("Joined, Joining, Leaving, or Unknown if the member does not respond."),
  master: z
    .boolean()
    .describe("Whether the member is the master, which is the oldest member in its member list.")
    .exactOptional(),
  safe: z
    .boolean()
    .describe("Whether the member reports that all partition backups are in place and no partition is migrating.")
    .exactOptional(),
  lacksJobClassesPatch: z
    .boolean()
    .describe("Set if the member lacks the operator's patch for job state whose classes are not Serializable.")
    .exactOptional(),
  lacksKafkaPatch: z
    .boolean()
    .describe("Set if the member lacks the operator's corrections for Kafka jobs with default settings.")
    .exactOptional(),
  agentVersion: z.int().min(0).describe("Version of its agent, or 0 if a correction of jobs is off.").exactOptional(),
});

const view = z.object({
  members: z.array(name()).max(statusLimit.members).meta(atomic).describe("Addresses of the members in this view."),
  heldBy: z.array(name()).max(statusLimit.members).meta(atomic).describe("Pods that report this view."),
});

const snapshot = z.object({
  state: shortText().describe("Complete, Incomplete (Hazelcast is losing snapshot entries) or Unchecked."),
  emitted: z
    .int()
    .min(0)
    .describe("Number of entries that the job wrote to the checked snapshots. Set when Incomplete.")
    .exactOptional(),
  stored: z
    .int()
    .min(0)
    .describe("Number of those entries that Hazelcast stored. Set when Incomplete.")
    .exactOptional(),
});

const job = z.object({
  id: shortText().describe("Hazelcast job ID."),
  name: name().describe("Name of the job, if it has one.").exactOptional(),
  status: shortText().describe(
    "Job status as Hazelcast reports it, such as RUNNING. " +
      "The operator adds UNKNOWN (the job list cannot be read) and VANISHED (the job disappeared without ending).",
  ),
  protected: z.boolean().describe("Whether the job has split-brain protection.").exactOptional(),
  quorum: count().describe("Number of members that a protected job needs in order to run.").exactOptional(),
  losesStateOnRestart: z
    .boolean()
    .describe("Set if the job has no processing guarantee and has a stage that may hold state.")
    .exactOptional(),
  reason: longText().describe("Why the job is not running.").exactOptional(),
  suspendedBy: shortText()
    .describe("What suspended the job: `Request` (a user or the operator) or `Engine` (Hazelcast, after a failure).")
    .exactOptional(),
  snapshot: snapshot
    .describe("Whether the job's snapshots contain all of its state. Set only for jobs with large state.")
    .exactOptional(),
});

const jobLoad = z.object({
  id: shortText().describe("Hazelcast job ID, as in status.jobs."),
  state: shortText().describe(
    "KeepingUp, CatchingUp (a falling lag), FallingBehind (a high lag " +
      "that is not falling), BackPressured (full queues and no watermark) or Unknown (too few samples, or no lag to judge by).",
  ),
  slowStage: name().describe("The vertex that causes back-pressure, if the queues are full.").exactOptional(),
  measurements: z
    .object({
      sampledAt: time().describe("When the measurements were sampled."),
      itemsPerSecond: amount().describe("Rate at which items leave the job's sources."),
      queueFillPercent: z.int().min(0).max(100).describe("How full the input queues of the fullest processor are."),
      kafkaLag: kafkaLagStatus().exactOptional(),
      catchUpSeconds: amount().describe("Estimated time until a falling Kafka lag is gone.").exactOptional(),
      lagSeconds: amount()
        .describe("How far the slowest watermark is behind the clock. Omitted if the job is idle or has no watermark.")
        .exactOptional(),
    })
    .describe(
      "Rounded measurements. They are refreshed every five minutes, after one minute if they have changed a lot, and whenever a job's state changes.",
    )
    .exactOptional(),
});

const progress = z.object({
  step: shortText().describe("Current phase: copying, reading back or restoring."),
  entries: amount().describe("Number of entries processed so far."),
  entriesTotal: amount().describe("Total number of entries."),
  bytes: amount().describe("Bytes of keys and values processed so far."),
  bytesPerSecond: amount().describe("Average throughput of this phase."),
  secondsLeft: amount()
    .describe("Estimated time until this phase ends, based on the remaining entries.")
    .exactOptional(),
});

const operation = z.object({
  kind: shortText().describe("Type of operation, such as Form, Grow, Shrink, Roll, Stop or Start."),
  from: count().describe("Number of members before the operation.").exactOptional(),
  to: count().describe("Number of members after the operation.").exactOptional(),
  step: shortText().describe("Current step."),
  startedAt: time().describe("When the operation started."),
  stepStartedAt: time().describe("When the current step started.").exactOptional(),
  waitingFor: longText().describe("What the operation is waiting for.").exactOptional(),
  progress: progress
    .describe("Progress of saving or restoring an archive. Updated at most every ten seconds.")
    .exactOptional(),
});

const notKept = z.object({
  kind: shortText().describe("Kind of item, such as `job`, `queue` or `cache`."),
  name: name().describe("Name of the item, or the ID of an unnamed job."),
  amount: z
    .int()
    .min(-Number.MAX_SAFE_INTEGER)
    .max(Number.MAX_SAFE_INTEGER)
    .describe("Approximate number of entries, items or tasks, or the value of a counter. Omitted if unknown.")
    .exactOptional(),
});

export const status = z
  .object({
    observedGeneration: observedGeneration("JetCluster").exactOptional(),
    replicas: count().describe("Current replica count of the StatefulSet.").exactOptional(),
    selector: name().describe("Label selector for the member pods, used by the scale subresource.").exactOptional(),
    version: shortText().describe("Hazelcast version that the cluster runs or is changing to.").exactOptional(),
    inEffect: inEffectStatus.exactOptional(),
    tls: tlsStatus.exactOptional(),
    readyMembers: count().describe("Number of members whose pod is ready.").exactOptional(),
    updatedMembers: count().describe("Number of members with the current pod template and settings.").exactOptional(),
    members: z
      .array(member)
      .max(statusLimit.members)
      .meta({ ...listMap("pod"), description: "Last observed state of each member." })
      .exactOptional(),
    views: z
      .array(view)
      .max(statusLimit.members)
      .meta({
        ...atomic,
        description:
          "The different member lists (views) that members report. Set only when members disagree, as in a split brain.",
      })
      .exactOptional(),
    clusterId: shortText()
      .describe(
        "Hazelcast cluster ID when all members were last seen together. If it changes without a stop, all state was lost.",
      )
      .exactOptional(),
    clusterState: name()
      .describe("Hazelcast cluster state, such as ACTIVE. Lists several states if members disagree.")
      .exactOptional(),
    quorum: z
      .object({
        base: count().describe(
          "Cluster size that the quorum is based on: the largest size since the last completed scale-down.",
        ),
        needed: count().describe(
          "Number of members needed for a quorum: more than half of base, or what neededBy needs.",
        ),
        neededBy: name().describe("The job or split-brain protection that needs more than a majority.").exactOptional(),
        live: count().describe("Number of data members in the largest view."),
      })
      .describe("Shows whether enough members are connected.")
      .exactOptional(),
    quorumSummary: shortText()
      .describe("Live members and quorum base, such as `3 of 3` or `3 of 3, 3 needed`.")
      .exactOptional(),
    jobs: z
      .array(job)
      .max(statusLimit.jobs)
      .meta({ ...listMap("id"), description: "Active streaming jobs, at most 100." })
      .exactOptional(),
    savedJobs: z
      .array(job.pick({ id: true, name: true }))
      .max(statusLimit.jobs)
      .meta({ ...listMap("id"), description: "The jobs in the archive of a stopped or starting cluster, at most 100." })
      .exactOptional(),
    jobsListedAt: time()
      .describe(
        "When the job list was last read from Hazelcast, to within a day. " +
          "Hazelcast forgets finished jobs after a week, so an older list is not used to detect lost jobs.",
      )
      .exactOptional(),
    jobsSummary: shortText().describe("Running and active streaming jobs, such as `4/4`.").exactOptional(),
    load: z
      .object({
        jobs: z
          .array(jobLoad)
          .max(statusLimit.jobs)
          .meta({ ...listMap("id"), description: "Load of each active job that is not suspended, at most 100." }),
      })
      .describe("Load signals. Set only with spec.monitoring.loadSignals or spec.autoscaling.")
      .exactOptional(),
    autoscaling: autoscalingStatus.exactOptional(),
    jobsToSubmit: z
      .array(
        z.object({
          name: name().describe("Name of the job, or its ID if it had no name."),
          snapshot: name()
            .describe(
              "Exported snapshot that holds the job's state; use it as `initialSnapshotName`. " +
                "Omitted if the job has no saved state, for example because it has no processing guarantee.",
            )
            .exactOptional(),
          command: longText()
            .describe(
              "Command that submits the job. Run it in a pod that can reach the cluster, and replace JAR with your JAR and its arguments.",
            )
            .exactOptional(),
          statement: longText()
            .describe("For an SQL job: the CREATE JOB statement that starts it from its state.")
            .exactOptional(),
        }),
      )
      .max(statusLimit.jobs)
      .meta({
        ...atomic,
        description:
          "Jobs that you must resubmit after a change of the Hazelcast minor version, at most 100. An entry is removed when a job with its name is running.",
      })
      .exactOptional(),
    jobLock: z
      .object({
        name: name().describe("Name of the JetJob."),
        jobName: name().describe("Its `spec.jobName`, if it has one.").exactOptional(),
        uid: name().describe("UID of the JetJob."),
        token: shortText().describe("The token of the JetJob's `status.lockRequest`."),
      })
      .describe(
        "The JetJob that holds the cluster's lock while it replaces its job. " +
          "Scaling, restarts, stops, scheduled backups and evictions wait until it is released.",
      )
      .exactOptional(),
    operation: operation.describe("The operation in progress.").exactOptional(),
    lastOperation: z
      .object({
        kind: shortText().describe("Type of operation."),
        result: shortText().describe("Result of the operation, such as Succeeded."),
        finishedAt: time().describe("When the operation ended."),
        message: longText()
          .describe(
            "Why the operation was aborted. After a stop or a start, lists the data that was dropped and the jobs that could not be suspended.",
          )
          .exactOptional(),
      })
      .describe("The most recent operation that ended.")
      .exactOptional(),
    blockedBy: blockedByList().exactOptional(),
    problems: problemList().exactOptional(),
    notices: noticeList.exactOptional(),
    acceptances: z
      .array(
        z.object({
          action: shortText().describe("The action, as `kubectl jet accept` takes it."),
          value: name().describe("The value of the accept annotation that confirms it."),
          explainedBy: shortText().describe("The check in blockedBy, or the condition, that explains it."),
        }),
      )
      .max(statusLimit.blockedBy)
      .meta({ ...atomic, description: "What the operator asks you to accept." })
      .exactOptional(),
    usedAcceptances: z
      .array(name())
      .max(statusLimit.blockedBy)
      .meta({ ...atomic, description: "The last used accept value of each action since the spec was edited." })
      .exactOptional(),
    memory: memoryStatus.exactOptional(),
    restartedOutOfHeap: z
      .array(name())
      .max(statusLimit.members)
      .meta({ ...atomic, description: "Pods whose member restarted after it ran out of heap." })
      .exactOptional(),
    notKept: z
      .array(notKept)
      .max(statusLimit.notKept)
      .meta({
        ...atomic,
        description:
          "Data that a stop would lose, or that was lost if the cluster is stopped. " +
          "Lists at most 100 items and omits those that match spec.losslessRestart.mayLose.",
      })
      .exactOptional(),
    archive: z
      .object({
        generation: count().describe("Sequence number of the archive on the volume."),
        digest: name().describe("SHA-256 digest of the manifest."),
        verifiedAt: time().describe("When the archive was read back and verified."),
        copiedSince: time()
          .describe(
            "When the backup started. Jobs and maps are as they were at that time or " +
              "at a later point during the copy. Omitted for an archive that a stop saved.",
          )
          .exactOptional(),
        location: longText()
          .describe("URL of the copy in object storage, such as `s3://bucket/prefix/generation-…`.")
          .exactOptional(),
        version: shortText().describe(
          "Hazelcast version that the data came from. With another minor version, jobs must be resubmitted.",
        ),
        entries: amount().describe("Total number of map entries."),
        bytes: amount().describe("Total bytes of keys and values."),
        jobs: count().describe("Number of streaming jobs."),
        encryptedWith: name()
          .describe("The key that encrypted the copy. Omitted if it is not encrypted.")
          .exactOptional(),
        storedBytes: amount().describe("Size of the files on the volume.").exactOptional(),
        seconds: amount().describe("Time taken to copy and verify the data.").exactOptional(),
        bytesPerSecond: amount()
          .describe("Bytes of keys and values per second, including verification.")
          .exactOptional(),
      })
      .describe("The newest verified archive or backup, which is what a restore uses. Set only in Archive mode.")
      .exactOptional(),
    backupInBucket: z
      .object({
        copiedSince: time().describe("When the backup started, or the archive was saved."),
        location: longText().describe("URL of the backup, such as `s3://bucket/prefix/generation-…`."),
      })
      .describe(
        "The copy that a recovery from object storage would use. It differs from `archive` until that has been uploaded.",
      )
      .exactOptional(),
    lastRestore: z
      .object({
        from: shortText().describe("The restored copy, such as `backup-7`."),
        stateAt: time().describe("The moment that the cluster went back to."),
        restoredAt: time().describe("When the copy was restored."),
        automatic: z.boolean().describe("Whether spec.backup.autoRestore began the restore."),
        skipped: longText().describe("The newer copies that were not restored, and why.").exactOptional(),
      })
      .describe("The last restore of an earlier state. A start after a stop does not count.")
      .exactOptional(),
    migration: migrationStatus.exactOptional(),
    lastBackupFailure: z
      .object({
        since: time().describe("When backups began to fail."),
        message: longText().describe("The latest cause."),
        reason: shortText().describe("Its code, such as `VolumeFull`.").exactOptional(),
      })
      .describe("Set until a later backup or a restore resolves it.")
      .exactOptional(),
    pendingTemplate: z
      .object({
        hash: shortText().describe("Hash of the template."),
        reason: longText().describe("Why the template is pending or which pods lack it, and how to apply it."),
      })
      .describe("A pod template that has not been applied yet, or not to every pod.")
      .exactOptional(),
    conditions: conditionList(
      "Standard Kubernetes conditions, including Ready, Reconciling and Stalled.",
    ).exactOptional(),
  })
  .describe("Observed state of the cluster. It does not change while the cluster is in a steady state.");

export type JetClusterStatus = z.output<typeof status>;
export type MemberStatus = z.output<typeof member>;
