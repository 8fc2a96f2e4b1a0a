/**
 * The ledger of a JetJob holds what the operator must remember about it. It is stored in a ConfigMap,
 * and it is written before the step that it describes. All times are in ISO 8601.
 */

import * as z from "zod";
import { isPlainObject } from "../../../lib/hash.ts";
import { memoizeParser } from "../../../lib/memoize-parser.ts";
import type { Program } from "../model/program.ts";
import { historyEntrySchema, ownedJobSchema, type Submission, savedSchema, submissionSchema } from "./job-records.ts";
import { migrateLedger } from "./migrate.ts";
import { restartSchema, seekSchema, skipSchema, snapshotRequestSchema } from "./request-records.ts";
import { revisionSchema } from "./revision-record.ts";
import { importedSchema, rolloutSchema } from "./rollout-record.ts";

/** The version of the ledger and of its stamp. A change of either shape raises it, and adds a step to migrate.ts. */
export const jobLedgerVersion = 8;

/** The key of the ConfigMap that holds the ledger as JSON. */
export const ledgerKey = "ledger";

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
