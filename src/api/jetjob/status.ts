import * as z from "zod";
import { kafkaLagStatus } from "../common/kafka-lag-status.ts";
import { atomic } from "../common/reusable-field-schemas.ts";
import {
  amount,
  blockedByList,
  conditionList,
  longText,
  name,
  observedGeneration,
  shortText,
  time,
} from "../common/shared-status-schemas.ts";
import { statusLimit } from "../common/validation-limits.ts";
import { maxImportedMaps } from "./start-from-copy.ts";

export const jobPhases = [
  "Pending",
  "Deploying",
  "Stable",
  "Upgrading",
  "RollingBack",
  "RolledBack",
  "Suspended",
  "Restarting",
  "Completed",
  "Failed",
  "Deleting",
  "Unknown",
] as const;

export type JobPhase = (typeof jobPhases)[number];

export const flowStates = ["Flowing", "Idle", "NoInput", "Blocked"] as const;

export type FlowState = (typeof flowStates)[number];

const lateEvents = z.object({
  execution: shortText().describe("The ID of the execution that was counted. Each restart begins another one."),
  firstSeenAt: time().describe("When the operator first saw this execution."),
  read: amount().describe("Items that have left its sources."),
  dropped: amount().describe("Late events that it has dropped."),
  excess: amount().describe("The part of them that is attributed to its restart."),
  usualPerMillion: amount().describe("Late events per million items before this execution, if known.").exactOptional(),
  warning: z
    .object({
      restartSeenAt: time().describe("When the operator saw the restart."),
      events: amount().describe("The late events beyond the usual share."),
    })
    .describe("Set for an hour after a restart that was followed by unusually many late events.")
    .exactOptional(),
});

const flow = z.object({
  state: shortText()
    .describe(
      "Flowing, Idle (no recent input), NoInput (a new revision has read nothing, unlike an earlier one, or Kafka does not answer) " +
        "or Blocked. Absent unless the job runs.",
    )
    .exactOptional(),
  items: z
    .object({
      in: amount().describe("Items that have left the sources."),
      out: amount().describe("Items that have reached the sinks."),
      kafkaLag: kafkaLagStatus().exactOptional(),
      countedAt: time().describe("When the items were counted."),
    })
    .describe(
      "The counts since the job last started. They are refreshed with the state, and every five to ten minutes.",
    )
    .exactOptional(),
  lastKafkaLag: kafkaLagStatus()
    .describe("The last known lag of a job that does not run. Everything that was written since then adds to it.")
    .exactOptional(),
  blocked: z
    .object({
      since: time().describe("Since when the job has made no progress."),
      stage: name().describe("The stage that holds the job up, if it is known.").exactOptional(),
    })
    .describe("Set when the job is found to be blocked, and kept until it makes progress.")
    .exactOptional(),
  lateEvents: lateEvents
    .describe("The events that the job has dropped as late. Absent unless a stage counts them.")
    .exactOptional(),
  lastInputRevision: amount().describe("The last revision that was seen to read an item.").exactOptional(),
});

/** The number of revisions that the ledger and the status keep. */
export const maxRevisions = 10;

const rollout = z.object({
  kind: shortText().describe("Deploy, Upgrade, Rollback, or Resubmit after a change of the cluster's version."),
  revision: amount().describe("The revision that is being rolled out."),
  step: shortText().describe("Preparing, Copying, Canceling, Submitting or Verifying."),
  startedAt: time().describe("When the rollout started."),
  stepStartedAt: time().describe("When the current step started."),
  waitingFor: longText().describe("What the step is waiting for.").exactOptional(),
});

const revision = z.object({
  revision: amount().describe("Number of the revision."),
  jobId: shortText().describe("Hazelcast job ID."),
  source: name().describe("Where the JAR came from, or `SQL`.").exactOptional(),
  startedFrom: name().describe("The exported snapshot that it started from, if any.").exactOptional(),
  replayedFrom: time()
    .describe("The Kafka time that it started from, if any. Windows that begin before it have only the later records.")
    .exactOptional(),
  droppedState: name().describe("The stages whose state it did not take over, if any.").exactOptional(),
  submittedAt: time().describe("When the job was submitted."),
});

export const status = z
  .object({
    observedGeneration: observedGeneration("JetJob").exactOptional(),
    phase: shortText()
      .describe(`One of ${jobPhases.join(", ")}.`)
      .exactOptional(),
    jobStatus: shortText()
      .describe(
        "Job status as Hazelcast reports it, such as RUNNING. " +
          "The operator adds CANCELED, and UNKNOWN if the cluster cannot be queried.",
      )
      .exactOptional(),
    jobId: shortText().describe("Hazelcast job ID of the current revision.").exactOptional(),
    revision: amount().describe("Number of the revision that runs or ran last.").exactOptional(),
    programHash: shortText()
      .describe("Hash of that revision's JAR or SQL, environment and configuration.")
      .exactOptional(),
    revisionPending: z
      .boolean()
      .describe("Whether the spec asks for a revision whose rollout has not begun.")
      .exactOptional(),
    packages: z
      .array(name())
      .max(statusLimit.jobs)
      .meta({
        ...atomic,
        description:
          "The JAR's own Java packages and its classes without a package, whose lines `kubectl jet logs` shows.",
      })
      .exactOptional(),
    lastSnapshot: z
      .object({
        completedAt: time().describe("When the snapshot was completed."),
        bytes: amount().describe("Size of the snapshot."),
        durationMillis: amount().describe("Time that the snapshot took."),
      })
      .describe("The job's last snapshot. While the job runs, this field is refreshed every five minutes.")
      .exactOptional(),
    kafkaRetention: z
      .object({
        topic: name().describe("The topic."),
        seconds: amount().describe("How long it keeps a record."),
      })
      .describe("The shortest retention among the job's Kafka topics, as the job last saw it.")
      .exactOptional(),
    skipped: z
      .array(
        z.object({
          source: name().describe("The stage that has left the records out."),
          topic: name().describe("Their topic."),
          partition: amount().describe("Their partition."),
          offset: amount().describe("The first of them."),
          lastOffset: amount().describe("The last of them."),
          records: amount().describe("Their number."),
        }),
      )
      .max(statusLimit.jobs)
      .meta({ ...atomic, description: "The Kafka records that `spec.kafka.skip` has dropped, in all revisions." })
      .exactOptional(),
    flow: flow.describe("Whether data flows through the job.").exactOptional(),
    warnings: z
      .array(
        z.object({
          reason: shortText().describe(
            "ResultsMayChange, InputMayBeSkipped, PlainPassword, InputDelayed, InputExpiring, " +
              "InputLost, OutputLost, RecordsSkipped, DroppedAsLate or JournalOverflowed.",
          ),
          message: longText().describe("The stage, what happens to it, and the remedy."),
        }),
      )
      .max(statusLimit.jobs)
      .meta({
        ...atomic,
        description:
          "The records that the job has lost, and how a restart or a restore can change the results of the current revision.",
      })
      .exactOptional(),
    lastError: z
      .object({
        at: time().describe("When the operator saw the failure."),
        revision: amount().describe("The revision that failed."),
        message: longText().describe("The error."),
      })
      .describe("The most recent failure of the job. It stays after the job has recovered.")
      .exactOptional(),
    restarts: amount().describe("How often the operator has resumed this revision after a failure.").exactOptional(),
    rollout: rollout.describe("The deployment, upgrade or rollback in progress.").exactOptional(),
    revisions: z
      .array(revision)
      .max(maxRevisions)
      .meta({ ...atomic, description: "The last ten submitted jobs, newest first." })
      .exactOptional(),
    stateReplacedAt: time()
      .describe("When `spec.startFrom` last set the job's state. A recovery from an earlier copy undoes that.")
      .exactOptional(),
    startFrom: z
      .object({
        token: shortText().describe("The token of the request."),
        result: shortText().describe("Pending, Applied, or Withdrawn if it has left entries in maps."),
        copy: name().describe("The ID of the backup or archive. It is chosen once.").exactOptional(),
        copiedAt: time().describe("When the copy was begun.").exactOptional(),
        snapshotAt: time()
          .describe("The time of the job's state. Output since then is produced again.")
          .exactOptional(),
        maps: z
          .array(
            z.object({ name: name().describe("The map."), entries: amount().describe("Its entries in the copy.") }),
          )
          .max(maxImportedMaps)
          .meta({ ...atomic, description: "The maps that belong to the job." })
          .exactOptional(),
        message: longText().describe("How old the state is, what is repeated, and what has been written."),
      })
      .describe("What became of the last `spec.startFrom.copy`.")
      .exactOptional(),
    unfinishedMaps: z
      .array(name())
      .max(maxImportedMaps)
      .meta({ ...atomic, description: "The maps whose load for `spec.startFrom.copy` is due, or has not ended." })
      .exactOptional(),
    snapshotCopies: z
      .array(name())
      .max(statusLimit.jobs)
      .meta({
        ...atomic,
        description:
          "Exported snapshots of this job that `spec.startFrom` can name, unless a restore has discarded them.",
      })
      .exactOptional(),
    snapshotRequest: z
      .object({
        request: name().describe("The value of the annotation."),
        result: shortText().describe("InProgress, Succeeded or Failed."),
        message: longText().describe("What was done, or why the request failed."),
      })
      .describe("The last request to create or delete a named snapshot, as `kubectl jet snapshot` makes it.")
      .exactOptional(),
    seek: z
      .object({
        token: shortText().describe("The token of the request."),
        result: shortText().describe(
          "Pending, InProgress, Succeeded, Failed, or Superseded if another state has replaced the position.",
        ),
        message: longText().describe("The old and the new offsets, or what stands in the way."),
      })
      .describe("What became of the last value of `spec.kafka.seek`.")
      .exactOptional(),
    inEffect: z
      .object({
        processingGuarantee: shortText()
          .describe("The job's guarantee, as Hazelcast reports it: ExactlyOnce, AtLeastOnce or None.")
          .exactOptional(),
        splitBrainProtection: z
          .boolean()
          .describe("Whether the job runs only on the majority side of a split.")
          .exactOptional(),
        snapshotIntervalSeconds: amount()
          .describe("Time between two snapshots, rounded up. Absent without a guarantee.")
          .exactOptional(),
        deletionPolicy: shortText().describe("What deleting the JetJob would do now.").exactOptional(),
      })
      .describe("The settings in effect, including those that the spec leaves to the operator.")
      .exactOptional(),
    lockRequest: z
      .object({
        token: shortText().describe("Identifies the request. The JetJob never uses a token twice."),
        since: time().describe("When the lock was requested. The oldest request is granted first."),
      })
      .describe("Set while the JetJob needs the cluster's lock, which holds back scaling, restarts and backups.")
      .exactOptional(),
    blockedBy: blockedByList().exactOptional(),
    acceptance: name()
      .describe("The value of the accept annotation that confirms the risk in blockedBy, if it can be accepted.")
      .exactOptional(),
    conditions: conditionList("The conditions Ready, Reconciling and Stalled.").exactOptional(),
  })
  .describe("Observed state of the job.");
