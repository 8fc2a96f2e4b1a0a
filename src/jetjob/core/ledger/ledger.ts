/**
 * The ledger of a JetJob holds what the operator must remember about it. It is stored in a ConfigMap,
 * and it is written before the step that it describes. All times are in ISO 8601.
 */

import * as z from "zod";
import { seek, skippedRange } from "../../../api/jetjob/kafka.ts";
import type { StartFromCopy } from "../../../api/jetjob/start-from-copy.ts";
import { importedCopySchema } from "../../../hazelcast/imported-copy.ts";
import { restartRiskSchema, stateShapeSchema } from "../../../hazelcast/state-shape.ts";
import { isPlainObject } from "../../../lib/hash.ts";
import { memoizeParser } from "../../../lib/memoize-parser.ts";
import { launcherResultSchema } from "../model/launcher-result.ts";
import type { Program } from "../model/program.ts";
import { migrateLedger } from "./migrate.ts";

/** The version of the ledger and of its stamp. A change of either shape raises it, and adds a step to migrate.ts. */
export const jobLedgerVersion = 8;

/** The key of the ConfigMap that holds the ledger as JSON. */
export const ledgerKey = "ledger";

export const revisionSchema = z.object({
  number: z.int().min(0),
  /** The hash of the program, and its key in `programs`. It is `unknownProgram` for an adopted job. */
  hash: z.string(),
  /** The following fields come from the preparation. A job that was adopted or recovered from the status has none. */
  jarSha256: z.string().optional(),
  /** The jar's image with its digest, so that a rollback does not depend on the tag. */
  pinnedImage: z.string().optional(),
  /** The line at which `main` was ended because it waits for the job. */
  mainEndedAt: z.string().optional(),
  mainClass: z.string().optional(),
  /** The Java packages of the JAR's own code. */
  packages: z.array(z.string()).optional(),
  /** Set if the job can leave prepared transactions in a database or a message broker. */
  xaSink: z.literal(true).optional(),
  vertices: z.array(z.string()).optional(),
  /** Empty for SQL, whose definitions are compared instead. Absent if it is unknown. */
  shape: stateShapeSchema.optional(),
  /** The findings. Absent if they are unknown. */
  risks: z.array(restartRiskSchema).optional(),
  /** The Kafka sources of a JAR that can skip records. */
  skippingSources: z.array(z.string()).optional(),
  /** The stages of the previous revision whose state this one did not take over. */
  droppedStages: z.array(z.string()).optional(),
  initialSnapshot: z.literal(true).optional(),
  takesSnapshots: z.boolean().optional(),
});

export const unknownProgram = "unknown";

/** A submission that was sent, or was about to be sent. */
export const submissionSchema = z.object({
  /** The staging key of its preparation. An SQL job is recognized by it. */
  marker: z.string(),
  jobId: z.string().optional(),
  revision: revisionSchema,
  snapshot: z.string().optional(),
  /** The hash of the `spec.startFrom` that the submission applies. */
  startFrom: z.string().optional(),
  clusterId: z.string(),
  at: z.string(),
  /** Set once the job has been missing from the engine's list for so long that another submission may follow. */
  abandoned: z.literal(true).optional(),
});

/** The job in the engine that belongs to the JetJob. It holds the state. */
export const ownedJobSchema = z.object({
  id: z.string(),
  revision: revisionSchema,
  /** The exported snapshot that holds the job's state until it has a snapshot of its own. */
  startedFrom: z.string().optional(),
  /** The hash of the `spec.startFrom` that the job was submitted for. */
  startFrom: z.string().optional(),
  /** The engine's cluster ID when the job was submitted. */
  clusterId: z.string().optional(),
  /** Set once the job has taken a snapshot or, without a processing guarantee, has run for a minute. */
  verified: z.literal(true).optional(),
  /** It is recorded because the engine forgets a completed job, which would then look lost. */
  completed: z.literal(true).optional(),
  /** The last restore that set the job back: the name of the copy, its time, and the time of the restore. */
  restored: z.object({ copy: z.string(), stateAt: z.string(), at: z.string() }).optional(),
  restarts: z.int().min(0).optional(),
  failure: z
    .object({
      at: z.string(),
      /** The number of failures in a row, which determines the delay before the job is resumed. */
      count: z.int().min(1),
      /** The first of these failures. */
      since: z.string(),
      /** The timestamp of the execution record when the resume was requested. A later one means a new failure. */
      resumedAt: z.number().optional(),
    })
    .optional(),
});

/** Where a revision takes its state from. `Current` is the state of the previous job. */
const startSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("Current") }),
  /** With `sinceMillis`, the Kafka sources begin at that time. */
  z.object({ kind: z.literal("Empty"), sinceMillis: z.number().optional() }),
  z.object({ kind: z.literal("Snapshot"), name: z.string() }),
]);

const rolloutFailureSchema = z.object({
  reason: z.enum(["PreparationFailed", "CopyFailed", "SubmissionFailed"]),
  /** Set if the failure has its own remedy or its own rule for the next attempt. */
  cause: z
    .discriminatedUnion("code", [
      ...launcherResultSchema.options,
      /** The master keeps the job's name for a job that it no longer lists. */
      z.object({ code: z.literal("NameHeld") }),
    ])
    .optional(),
  message: z.string(),
  at: z.string(),
  count: z.int().min(1),
  /** An edit of the spec ends the back-off. */
  generation: z.int().optional(),
  /** The preparation that was current at the failure. */
  preparation: z.int(),
  /** Set if the revision is not at fault. Until this time, the retries count as progress. */
  transientUntil: z.string().optional(),
});

/** `Begun` is recorded before a helper can write to a map. `Left` means that a job may run although that load never ended. */
const loadedMapsSchema = z.enum(["Begun", "Loaded", "Left"]);

/** What a rollout has in each of its steps. */
const rolloutFields = z.object({
  kind: z.enum(["Deploy", "Upgrade", "Rollback", "Resubmit"]),
  revision: revisionSchema,
  startedAt: z.string(),
  stepStartedAt: z.string(),
  start: startSchema,
  /** The hash of the `spec.startFrom` that this rollout applies. */
  startFrom: z.string().optional(),
  /** The attempts of the helpers. Each is the epoch of the write that began it, so none is used twice. */
  preparation: z.int(),
  copy: z.int().optional(),
  /** The helper that imports the state of `imported`, or that loads its maps afterwards. */
  import: z
    .object({
      task: z.enum(["import", "load"]),
      attempt: z.int(),
      /** Set once it has finished, to the members that took the entries. */
      members: z.array(z.string()).optional(),
      /** When a load was begun, and what `imported.maps` returns to if its pod writes nothing. */
      undo: z.object({ at: z.string(), maps: loadedMapsSchema.optional() }).optional(),
    })
    .optional(),
  /** The request for the cluster's lock. */
  lock: z.object({ token: z.string(), since: z.string() }).optional(),
  /** The vertices that had state in a copy. A window has state only while it is open, so a later check may miss it. */
  statefulVertices: z.array(z.string()).optional(),
  /** Where the stable revision starts if this one is rolled back. Absent if a rollback is not possible. */
  fallback: startSchema.optional(),
  /** The last failed attempt. It stays until an attempt gets past the step that failed. */
  failure: rolloutFailureSchema.optional(),
});

/** The old job's state: the exported snapshot that holds it, and the ID of the job's own snapshot that was copied. */
const copiedSchema = z.object({ snapshot: z.string().optional(), snapshotId: z.number().optional() });

const rolloutSchema = z.discriminatedUnion("step", [
  rolloutFields.extend({ step: z.enum(["Preparing", "Copying", "Submitting", "Verifying"]) }),
  rolloutFields.extend({ step: z.literal("Canceling"), copied: copiedSchema }),
]);

/** Where the state is between two jobs. */
export function savedSchema<R extends z.ZodType>(revision: R) {
  const absent = z.never().optional();
  return z.union([
    /** The exported snapshot that holds the state, if there is any state, and the revision that wrote it. */
    z.object({ snapshot: z.string().optional(), revision: revision.optional(), lost: absent }),
    /** The description of a loss of the state, after which only `spec.startFrom` may start a job. */
    z.object({ lost: z.string(), snapshot: absent, revision: absent }),
  ]);
}

/** `seen` is the hash of the restart annotation. */
const restartSchema = z.discriminatedUnion("kind", [
  /** The annotation has not been looked at, so the value that it has is no request. */
  z.object({ kind: z.literal("Unread") }),
  z.object({ kind: z.literal("Settled"), seen: z.string().optional() }),
  /** The revisions up to `afterRevision` had begun when the annotation got its value. */
  z.object({ kind: z.literal("Requested"), seen: z.string(), afterRevision: z.int() }),
]);

const snapshotRequest = z.object({ request: z.string(), message: z.string() });

const snapshotRequestSchema = z.discriminatedUnion("result", [
  snapshotRequest.extend({
    result: z.literal("InProgress"),
    /** The helper that is making the copy. */
    copy: z.object({ attempt: z.int(), jobId: z.string(), snapshot: z.string() }),
  }),
  snapshotRequest.extend({ result: z.enum(["Succeeded", "Failed"]) }),
]);

/** An entry applies only to the topic with its `topicId`, and not to a later one of the same name. */
export const skipSchema = skippedRange.extend({ topicId: z.string().optional() });

/** The move that a start of this job from this snapshot applies. `snapshotId` is -1 for a job without a snapshot. */
export const seekMoveSchema = seek.omit({ token: true, time: true }).extend({
  id: z.string(),
  clusterId: z.string(),
  jobId: z.string(),
  snapshotId: z.number(),
  timeMillis: z.number().optional(),
});

const seekRequest = z.object({ token: z.string(), message: z.string() });

const seekSchema = z.discriminatedUnion("result", [
  seekRequest.extend({ result: z.literal("InProgress"), move: seekMoveSchema }),
  seekRequest.extend({
    result: z.literal("Succeeded"),
    /** The job that has moved, and when that was seen. It is unknown if the result was recovered from the status. */
    moved: z.object({ jobId: z.string(), at: z.string() }).optional(),
  }),
  seekRequest.extend({ result: z.enum(["Failed", "Superseded"]) }),
]);

/** It is kept beside the rollout, which every edit drops, so that the copy is chosen once. */
const importedSchema = z.object({
  /** The hash that uses the request up, and its token. */
  startFrom: z.string(),
  token: z.string(),
  source: z.custom<StartFromCopy>(isPlainObject),
  /** The exported snapshot that gets the job's state. */
  snapshot: z.string(),
  /** The copy that the first successful helper has chosen. All later ones read the same. */
  copy: importedCopySchema.optional(),
  maps: loadedMapsSchema.optional(),
  failure: z
    .object({
      message: z.string(),
      at: z.string(),
      count: z.int().min(1),
      isTransient: z.boolean(),
      /** Set once a load is among the counted failures. */
      includesLoad: z.literal(true).optional(),
      /** An edit of the spec ends the back-off. */
      generation: z.int().optional(),
    })
    .optional(),
});

const historyEntrySchema = z.object({
  id: z.string(),
  revision: revisionSchema.omit({ vertices: true, shape: true, packages: true }),
  source: z.string().optional(),
  startedFrom: z.string().optional(),
  sinceMillis: z.number().optional(),
  /** The hash of the `spec.startFrom` that the job was submitted for. */
  startFrom: z.string().optional(),
  submittedAt: z.string(),
  /** The attempt of the helper that prepared the job, whose log has the output of `main`. */
  preparation: z.int().optional(),
});

export const ledgerSchema = z.object({
  v: z.literal(jobLedgerVersion),
  /** Incremented with each write. */
  epoch: z.int().min(1),
  lastRevision: z.int().min(0),
  /** Set with `deletionPolicy: Retain` to the cluster's name. The ConfigMap then has no owner, and outlives the JetJob. */
  retainedIn: z.string().optional(),
  /** The JetJob that uses the ledger. Absent until one has claimed it, which is its first effect. */
  jetJobUid: z.string().optional(),
  /** Set until that JetJob has found the state that a deleted one has left. */
  awaitsState: z.literal(true).optional(),
  /** Set if that JetJob has come with another program. The revisions up to this number are those of deleted ones. */
  inherited: z.object({ cluster: z.string(), upTo: z.int() }).optional(),
  /** `spec.jobName`, which the next JetJob of this name must repeat. */
  jobName: z.string().optional(),
  restart: restartSchema,
  /** The exported snapshots that the user has named. Unlike `copies`, they never expire. */
  namedSnapshots: z.array(z.string()).optional(),
  /** The last value of the snapshot annotation, and what became of it. */
  snapshotRequest: snapshotRequestSchema.optional(),
  /** The programs that the other fields refer to, by hash. */
  programs: z.record(z.string(), z.custom<Program>(isPlainObject)),
  job: ownedJobSchema.optional(),
  /** Set instead of `job` between two jobs. */
  saved: savedSchema(revisionSchema).optional(),
  /** The last verified revision, to which a failed one is rolled back. */
  stable: revisionSchema.optional(),
  /** The stable revision before the one numbered `by`, with the merge patch that returns the spec to it. */
  replaced: z
    .object({ number: z.int(), hash: z.string(), by: z.int(), patch: z.record(z.string(), z.unknown()).optional() })
    .optional(),
  rollout: rolloutSchema.optional(),
  /** The helper that was started during an engine upgrade, with the hash of its program and cluster. */
  heldPreparation: z.object({ attempt: z.int(), inputs: z.string() }).optional(),
  /** The submissions whose job has not been seen yet, oldest first. */
  sent: z.array(submissionSchema).optional(),
  /** The revision that was rolled back. It does not run again while the spec has this `request` hash. */
  rejected: z
    .object({ request: z.string(), revision: z.int(), message: z.string(), startFrom: z.string().optional() })
    .optional(),
  /** The hashes of the last values of `spec.startFrom` that were applied. */
  usedStartFrom: z.array(z.string()).optional(),
  /** The last `spec.startFrom.copy` that a rollout has begun. */
  imported: importedSchema.optional(),
  /** The value in `usedStartFrom` that is only assumed to have been applied. The user is asked about it. */
  doubtfulStartFrom: z.string().optional(),
  /** The exported snapshots that belong to the JetJob, oldest first. A discarded one may be incomplete. */
  copies: z.array(z.object({ name: z.string(), at: z.string(), discarded: z.literal(true).optional() })).optional(),
  /** The last submitted jobs, newest first. A restored backup can bring one of them back. */
  history: z.array(historyEntrySchema).optional(),
  /** The entries of `spec.kafka.skip`. The agent reads them, a seek's move and `dropRow` from the stamp. */
  skips: z
    .object({
      ranges: z.array(skipSchema),
      /** When an entry was added that the job's current execution may not have read. */
      addedAt: z.string().optional(),
    })
    .optional(),
  /** The last value of `spec.kafka.seek` that has begun. */
  seek: seekSchema.optional(),
  /** The hashes of the values of `spec.kafka.seek` that have begun, newest first. */
  usedSeeks: z.array(z.string()).optional(),
  /**
   * Where the Kafka sources of a job begin until it has a snapshot. The agent reads it from the stamp. It stays as an
   * empty object after another start, so that the stamp's time is withdrawn before that job runs.
   */
  replay: z
    .object({ sinceMillis: z.number().optional(), acceptsDeletedRecords: z.literal(true).optional() })
    .optional(),
  /** The ID of the last rejected row that the user has agreed to drop. */
  dropRow: z.string().optional(),
  lastError: z
    .object({
      at: z.string(),
      revision: z.int(),
      message: z.string(),
      /** The IDs of the job and its snapshot, if this reports a forced suspension. A repeated attempt is not reported again. */
      forcedAt: z.string().optional(),
    })
    .optional(),
});

export type JobLedger = z.output<typeof ledgerSchema>;
export type Revision = z.output<typeof revisionSchema>;
export type Submission = z.output<typeof submissionSchema>;
export type OwnedJob = z.output<typeof ownedJobSchema>;
export type Rollout = z.output<typeof rolloutSchema>;
export type RolloutFields = z.output<typeof rolloutFields>;
export type RolloutFailure = z.output<typeof rolloutFailureSchema>;
export type CopiedState = z.output<typeof copiedSchema>;
export type Imported = z.output<typeof importedSchema>;
export type SeekRecord = z.output<typeof seekSchema>;
export type Start = z.output<typeof startSchema>;

/** A newer operator has written the data, so no decision may be based on it. */
export interface TooNew {
  readonly kind: "tooNew";
  readonly version: number;
}

export type JobLedgerReading =
  | { readonly kind: "ledger"; readonly ledger: JobLedger }
  /** The ledger does not exist or is damaged. */
  | { readonly kind: "absent" }
  | TooNew
  /** The ConfigMap of that name belongs to another owner, such as an earlier JetJob or a job in another cluster. */
  | { readonly kind: "foreign"; readonly retainedIn?: string; readonly jobName?: string };

const anyVersion = z.object({ v: z.int() });

/** Passes a stored ledger or stamp to `read`, unless it is too new. Returns undefined for a text that is not JSON. */
export function parseStored<T>(text: string | undefined, read: (stored: unknown) => T): T | TooNew | undefined {
  let stored: unknown;
  try {
    stored = JSON.parse(text ?? "");
  } catch {
    return undefined;
  }
  const version = anyVersion.safeParse(stored).data?.v ?? 0;
  return version > jobLedgerVersion ? { kind: "tooNew", version } : read(stored);
}

export const readJobLedger = memoizeParser((text): JobLedgerReading => {
  const reading = parseStored(text, (stored) => {
    const { data } = ledgerSchema.safeParse(migrateLedger(stored));
    return data && ({ kind: "ledger", ledger: data } as const);
  });
  return reading ?? { kind: "absent" };
});

/** Returns the ledger to write next. It drops the programs that nothing refers to, because a ConfigMap is small. */
export function nextLedger(ledger: JobLedger, change: Partial<JobLedger>): JobLedger {
  const next = { ...ledger, ...change, epoch: ledger.epoch + 1 };
  const { job, saved, stable, rollout, sent = [] } = next;
  const revisions = [job?.revision, saved?.revision, stable, rollout?.revision, ...sent.map((one) => one.revision)];
  const used = new Set(revisions.map((revision) => revision?.hash));
  const programs = Object.fromEntries(Object.entries(next.programs).filter(([hash]) => used.has(hash)));
  return { ...next, programs };
}

/** Returns whether the failure is still expected to clear without the user. */
export function isStillTransient({ transientUntil }: RolloutFailure, now: number): boolean {
  return transientUntil !== undefined && now < Date.parse(transientUntil);
}

/** Returns the copy that is being made for the snapshot annotation. */
export function requestedCopy({ snapshotRequest }: Pick<Partial<JobLedger>, "snapshotRequest">) {
  return snapshotRequest?.result === "InProgress" ? snapshotRequest.copy : undefined;
}

type RecordedJobs = Pick<JobLedger, "job" | "saved" | "sent" | "history">;

interface ListedJob {
  readonly id: string;
  readonly marker: string | undefined;
}

export function hasUsedCluster({ job, saved, sent }: RecordedJobs): boolean {
  return (job ?? saved ?? sent) !== undefined;
}

export function isJobOf({ jobId, marker }: Submission, job: ListedJob): boolean {
  return job.id === jobId || job.marker === marker;
}

export function knowsJob({ job, sent = [], history = [] }: RecordedJobs, listed: ListedJob): boolean {
  return [job, ...history].some((one) => one?.id === listed.id) || sent.some((one) => isJobOf(one, listed));
}
