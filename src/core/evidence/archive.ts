import * as z from "zod";
import type { Archive, BusyJob, WaitingJob } from "../ledger.ts";
import type { Stamp } from "../stamp.ts";
import type { JobFacts, Millis, Observation } from "./observation.ts";
import { recordedStatements } from "./sql-statement.ts";

/** The cluster's archive volume and the Job that works on it now. Undefined in the observation where the mode is another. */
export interface ArchiveFacts {
  /** The operator does not know which image can save and restore. */
  readonly withoutImage?: boolean;
  readonly claim:
    | {
        readonly name: string;
        readonly uid: string;
        readonly bound: boolean;
        /** Nothing will ever make a volume for it: it names no StorageClass, and the Kubernetes cluster has no default. */
        readonly withoutClass?: boolean;
        readonly createdAt?: Millis | undefined;
        readonly deleting: boolean;
        readonly requested: string | undefined;
        /** What it really has, once it is bound, as written. */
        readonly capacity?: string | undefined;
        readonly stamp: Stamp | undefined;
        readonly tied: boolean;
        /** It holds archives from an operator version whose helper pods took their identity from `spec.podSecurityContext` only. */
        readonly hasLegacyOwner?: boolean;
      }
    | undefined;
  /** At most one at a time: its object has a fixed name. */
  readonly work: ArchiveWork | undefined;
  /** Those that copy the running cluster, or did. */
  readonly backups?: readonly ArchiveWork[];
}

/** `check` reads all of an archive, and writes nowhere. `fetch` brings the one that a new cluster begins with. */
export type ArchiveWorkKind = "save" | "restore" | "check" | "fetch" | "select";

/** The Kubernetes Job that saves, restores or checks. */
export interface ArchiveWork {
  readonly name: string;
  readonly uid: string;
  /** What it was made for, see `runOf`: another one is of an earlier operation. */
  readonly run: string | undefined;
  /** The `podAdmissionHash` that it was created with. Jobs of earlier operator versions have none. */
  readonly admissionHash?: string | undefined;
  /** Ready: it has mounted the volume, found room and reached the members. */
  readonly phase: "Starting" | "Ready" | "Succeeded" | "Failed";
  readonly deleting: boolean;
  readonly pod?: { readonly name: string; readonly uid: string };
  /** Of its pod, once it has one. */
  readonly address: string | undefined;
  /** When it failed, or was done. */
  readonly endedAt: Millis | undefined;
  /** What keeps it from running, or why it failed. */
  readonly trouble: string | undefined;
  /** Why it refused to go on, in one word, and the job that this is about. */
  readonly refusal?: string | undefined;
  readonly refusedJob?: string | undefined;
  readonly result: ArchiveResult | undefined;
  /** The container of a backup whose log explains `trouble`. */
  readonly failedIn?: { readonly pod: string; readonly container: string };
  /** Set when a download found that the bucket has no backup yet. */
  readonly noBackup?: true;
  /** Of a backup: none of its containers has run yet, and why, where its pod says so. */
  readonly unstarted?: { readonly since: Millis; readonly why: string | undefined };
}

/** What the Job is made for: one attempt of one operation. */
export function runOf(does: ArchiveWorkKind, nonce: string): string {
  return `${does}/${nonce}`;
}

const result = z.object({
  generation: z.int().min(1),
  nonce: z.string().min(1),
  digest: z.string().min(1),
  /** The engine's own id of the cluster that was copied. */
  clusterId: z.string().min(1),
  version: z.string().min(1),
  entries: z.number().min(0),
  bytes: z.number().min(0),
  jobs: z.int().min(0),
  /** Of the files on the volume. */
  storedBytes: z.number().min(0).optional(),
  /** The same of each older archive that stays beside it, newest first. */
  olderStoredBytes: z.array(z.number().min(0)).optional(),
  /** From the first entry that was copied until all was read back. */
  millis: z.number().min(0).optional(),
  /** ISO 8601. */
  savedAt: z.iso.datetime().optional(),
  /** Of a running cluster: when the copy began. */
  since: z.iso.datetime().optional(),
  /** The same: how many members one of its jobs needs at most. */
  quorum: z.int().min(0).optional(),
  /** Of the jobs, as many as there was room for. */
  names: z.array(z.string()).optional(),
  /** Where it is, too: `s3://bucket/prefix/generation-…`. */
  location: z.string().optional(),
  /** Of a restored one: ids of the jobs that ran, or of the others. Neither where there are too many. */
  ran: z.array(z.string()).optional(),
  rested: z.array(z.string()).optional(),
  /** Of one that was restored into another line of the engine: jobs that have no state to go on from. */
  withoutState: z.array(z.string()).optional(),
  /** What a stop did not save, or what a restore skipped, as `kind/name`. */
  dropped: z.array(z.string()).optional(),
  /** The number of objects in the archive's SQL catalog. */
  sqlObjects: z.int().min(0).optional(),
});

/** What a Job that ended well says of its work, as its pod's last words (at most 4 kB, so no list of jobs or maps is in it). */
export type ArchiveResult = z.output<typeof result>;

/** @returns undefined for anything but the words of a Job that did its work. */
export function readArchiveResult(text: string | undefined): ArchiveResult | undefined {
  if (text === undefined) return undefined;
  try {
    return result.safeParse(JSON.parse(text)).data;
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

/** What the last words of a Job that refused begin with: see src/archive/work/last-words.ts. */
export function readRefusal(text: string | undefined): Pick<ArchiveWork, "refusal" | "refusedJob"> {
  const [, refusal, refusedJob] = /^([A-Z][A-Za-z]+)(?: \(job ([\w-]+)\))?: /.exec(text ?? "") ?? [];
  return { ...(refusal && { refusal }), ...(refusedJob && { refusedJob }) };
}

/** What an archive says of a job. */
export type ArchivedFacts = Pick<JobFacts, "id" | "name" | "statement"> & { readonly quorum: number };

/** What the operator knows of jobs that it saves. */
interface KnownOfJobs {
  /** Ids of those that the stop itself has asked to be suspended: they go on after the restore. */
  readonly ran: readonly string[];
  /** Those that had been suspended before, and not by their users. */
  readonly waiting?: readonly WaitingJob[] | undefined;
  /** Those that did not come to rest. */
  readonly busy?: readonly BusyJob[];
}

/** @param jobs the jobs of the cluster while it stands still. */
export function archivedJobs(
  jobs: readonly ArchivedFacts[],
  { ran, waiting = [], busy = [] }: KnownOfJobs,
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

/** @param savedWith of the members that run. */
export function archiveOf(
  saved: ArchiveResult,
  { savedWith }: Pick<Observation, "savedWith">,
  known: Pick<Archive, "at" | "jobs">,
): Archive {
  const { generation, nonce, digest, version, entries, bytes, storedBytes, olderStoredBytes, millis, location } = saved;
  return {
    ...{ generation, nonce, digest, version, entries, bytes },
    ...(savedWith.running && { savedWith: savedWith.running }),
    ...(storedBytes !== undefined && { storedBytes }),
    ...(olderStoredBytes && { olderStoredBytes }),
    ...(millis !== undefined && { millis }),
    ...(location !== undefined && { location }),
    ...(saved.sqlObjects !== undefined && { sqlObjects: saved.sqlObjects }),
    ...known,
  };
}
