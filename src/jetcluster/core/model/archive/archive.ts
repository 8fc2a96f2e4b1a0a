import * as z from "zod";
import type { Archive } from "../../ledger/archive-schema.ts";
import type { ClaimRecord } from "../../ledger/claim-record.ts";
import type { BusyJob, WaitingJob } from "../../ledger/job-schemas.ts";
import { recordedStatements } from "../jobs/sql-statement.ts";
import type { JobFacts, Millis, Observation } from "../observation.ts";

/**
 * The cluster's archive PVC and the Job that currently uses it. The observation omits this in other `losslessRestart`
 * modes.
 */
export interface ArchiveFacts {
  /** True if the operator does not know which image to use for saving and restoring. */
  readonly withoutImage?: boolean;
  readonly claim:
    | {
        readonly name: string;
        readonly uid: string;
        readonly bound: boolean;
        /**
         * True if no volume will be provisioned, because the PVC names no StorageClass and Kubernetes has no default
         * one.
         */
        readonly withoutClass?: boolean;
        readonly createdAt?: Millis | undefined;
        readonly deleting: boolean;
        readonly requested: string | undefined;
        /** The actual capacity of the bound PVC, as a Kubernetes quantity. */
        readonly capacity?: string | undefined;
        readonly stamp: ClaimRecord | undefined;
        readonly tied: boolean;
        /**
         * True if the PVC holds archives from an operator version whose helper pods took their identity only from
         * `spec.podSecurityContext`.
         */
        readonly hasLegacyOwner?: boolean;
      }
    | undefined;
  /** The archive Job. There is at most one, because its name is fixed. */
  readonly work: ArchiveJobFacts | undefined;
  /** The running and finished Jobs that back up the running cluster. */
  readonly backups?: readonly ArchiveJobFacts[];
}

/** `check` reads a whole archive and writes nothing. `fetch` downloads the archive from which a new cluster starts. */
export type ArchiveJobKind = "save" | "restore" | "check" | "fetch" | "select";

/** The Kubernetes Job that saves, restores or checks an archive. */
export interface ArchiveJobFacts {
  readonly name: string;
  readonly uid: string;
  /**
   * The attempt for which the Job was created (see `archiveRunId`). A Job with another value belongs to an earlier
   * operation.
   */
  readonly run: string | undefined;
  /** The `podAdmissionHash` that it was created with. Jobs of earlier operator versions have none. */
  readonly admissionHash?: string | undefined;
  /** Ready means that the Job has mounted the volume, found enough free space and connected to the members. */
  readonly phase: "Starting" | "Ready" | "Succeeded" | "Failed";
  readonly deleting: boolean;
  readonly pod?: { readonly name: string; readonly uid: string };
  /** The address of the Job's pod, once it has one. */
  readonly address: string | undefined;
  /** When the Job failed or completed. */
  readonly endedAt: Millis | undefined;
  /** Why the Job cannot run, or why it failed. */
  readonly trouble: string | undefined;
  /** The reason code with which the Job refused to continue. `refusedJob` is the Jet job that caused the refusal. */
  readonly refusal?: string | undefined;
  readonly refusedJob?: string | undefined;
  readonly result: ArchiveResult | undefined;
  /** The container of a backup whose log explains `trouble`. */
  readonly failedIn?: { readonly pod: string; readonly container: string };
  /** Set when a download found that the bucket has no backup yet. */
  readonly noBackup?: true;
  /** Set for a backup Job while none of its containers has run. `why` is the reason that its pod reports, if any. */
  readonly unstarted?: { readonly since: Millis; readonly why: string | undefined };
}

/** Returns the ID of one attempt of one operation. Each archive Job is created for one such attempt. */
export function archiveRunId(jobKind: ArchiveJobKind, nonce: string): string {
  return `${jobKind}/${nonce}`;
}

const archiveResultSchema = z.object({
  generation: z.int().min(1),
  nonce: z.string().min(1),
  digest: z.string().min(1),
  /** The engine's ID of the cluster that was copied. */
  clusterId: z.string().min(1),
  version: z.string().min(1),
  entries: z.number().min(0),
  bytes: z.number().min(0),
  jobs: z.int().min(0),
  /** The size of the files on the volume. */
  storedBytes: z.number().min(0).optional(),
  /** The file size of each older archive that remains on the volume, newest first. */
  olderStoredBytes: z.array(z.number().min(0)).optional(),
  /** The time from copying the first entry until everything was read back. */
  millis: z.number().min(0).optional(),
  /** ISO 8601. */
  savedAt: z.iso.datetime().optional(),
  /** For a backup of a running cluster: when the copy began. */
  since: z.iso.datetime().optional(),
  /** For a backup of a running cluster: the highest quorum of its jobs. */
  quorum: z.int().min(0).optional(),
  /** The names of as many jobs as fit into the termination message. */
  names: z.array(z.string()).optional(),
  /** The location of the copy in object storage: `s3://bucket/prefix/generation-…`. */
  location: z.string().optional(),
  /**
   * After a restore: the IDs of the jobs that were running (`ran`) or of the other jobs (`rested`). Both are absent if
   * there are too many.
   */
  ran: z.array(z.string()).optional(),
  rested: z.array(z.string()).optional(),
  /** After a restore into another minor version of the engine: the jobs that have no state to resume from. */
  withoutState: z.array(z.string()).optional(),
  /** What a stop did not save, or what a restore skipped, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /** The number of objects in the archive's SQL catalog. */
  sqlObjects: z.int().min(0).optional(),
});

/**
 * The result that a successful Job writes to its pod's termination message. The message is limited to 4 kB, so it has
 * no full list of jobs or maps.
 */
export type ArchiveResult = z.output<typeof archiveResultSchema>;

/** Parses the termination message of a successful Job. Returns undefined for any other text. */
export function readArchiveResult(text: string | undefined): ArchiveResult | undefined {
  if (text === undefined) return undefined;
  try {
    return archiveResultSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

/** Whether the termination message of a successful download says that the bucket has no backup yet. */
export function reportsNoBackup(text: string | undefined): boolean {
  try {
    return z.object({ noBackup: z.literal(true) }).safeParse(JSON.parse(text ?? "")).success;
  } catch {
    return false;
  }
}

/**
 * Parses the reason code and job at the start of a refusing Job's termination message. See
 * src/archive/job/termination-message.ts.
 */
export function readRefusal(text: string | undefined): Pick<ArchiveJobFacts, "refusal" | "refusedJob"> {
  const [, refusal, refusedJob] = /^([A-Z][A-Za-z]+)(?: \(job ([\w-]+)\))?: /.exec(text ?? "") ?? [];
  return { ...(refusal && { refusal }), ...(refusedJob && { refusedJob }) };
}

/** The facts about a job that an archive records. */
export type ArchivedJobFacts = Pick<JobFacts, "id" | "name" | "statement"> & { readonly quorum: number };

/** What the operator knows about the jobs that it saves. */
interface JobSuspensions {
  /** The IDs of the jobs that the stop suspended. They are resumed after the restore. */
  readonly ran: readonly string[];
  /** The jobs that were already suspended, but not by their users. */
  readonly waiting?: readonly WaitingJob[] | undefined;
  /** The jobs whose suspension did not finish. */
  readonly busy?: readonly BusyJob[];
}

/**
 * Builds the job list that the ledger records for an archive.
 * @param jobs The jobs of the quiesced cluster.
 */
export function archivedJobs(
  jobs: readonly ArchivedJobFacts[],
  { ran, waiting = [], busy = [] }: JobSuspensions,
): Archive["jobs"] {
  const asOf = new Map(busy.map(({ id, name: _, ...since }) => [id, since]));
  const reasons = new Map(waiting.map(({ id, name: _, ...waits }) => [id, waits]));
  const statements = recordedStatements(jobs);
  return jobs.map(({ id, name, quorum }) => {
    const statement = statements.get(id);
    const isRunning = ran.includes(id);
    const waits = isRunning ? undefined : reasons.get(id);
    const left = asOf.get(id);
    const known = { ran: isRunning, quorum, ...(waits && { waits }), ...(left && { busy: left }) };
    return { id, ...(name !== undefined && { name }), ...known, ...(statement !== undefined && { statement }) };
  });
}

/**
 * Builds the ledger's record of an archive from the Job's result.
 * @param savedWith The serialization settings. Those of the running members are recorded.
 */
export function toArchiveRecord(
  saved: ArchiveResult,
  { savedWith }: Pick<Observation, "savedWith">,
  known: Pick<Archive, "at" | "jobs">,
): Archive {
  const { generation, nonce, digest, version, entries, bytes, storedBytes, olderStoredBytes, millis, location } = saved;
  return {
    generation,
    nonce,
    digest,
    version,
    entries,
    bytes,
    ...(savedWith.running && { savedWith: savedWith.running }),
    ...(storedBytes !== undefined && { storedBytes }),
    ...(olderStoredBytes && { olderStoredBytes }),
    ...(millis !== undefined && { millis }),
    ...(location !== undefined && { location }),
    ...(saved.sqlObjects !== undefined && { sqlObjects: saved.sqlObjects }),
    ...known,
  };
}
