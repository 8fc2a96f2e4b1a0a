import { setTimeout as pause } from "node:timers/promises";
import type { RefusalReason } from "../../api/reasons/archive-errors.ts";
import type { Job } from "../../engine/jobs/client.ts";
import {
  type ExecutionRecord,
  readExecutionRecord,
  suspendedRecord,
} from "../../engine/jobs/job-config-and-record-codec.ts";
import { formatJobId, type JobId, parseJobId } from "../../engine/jobs/job-id.ts";
import type { ClusterMaps, RawEntry } from "../../engine/maps/client.ts";
import { partitionForKey, readLong, serializeLong } from "../../engine/protocol/hazelcast-serialization.ts";
import { withWatchdog } from "../async/run-with-periodic-check.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import { executionRecordsMap, type OmittedItem } from "../cluster/select-archive-contents.ts";
import type { ArchivedJob, ArchivedMap } from "../format/manifest.ts";
import type { Copier } from "./map-and-structure-copier.ts";
import { describeSnapshotDamage, lastSnapshotMap } from "./read-jobs-and-verify-copies.ts";
import { snapshotIdentity } from "./save-stuck-jobs.ts";

/**
 * Copies jobs while they run. The copy of a job's last snapshot is complete if the job's execution record still names
 * the same snapshot afterwards (docs/design/backups.md#live-copies).
 */

/** A copied job with everything that it needs to resume. */
export interface CopiedJob {
  readonly archived: ArchivedJob;
  /** The execution record that names exactly this snapshot, marked as suspended. */
  readonly record: RawEntry;
  /**
   * Undefined before the first snapshot, and always for a job without a processing guarantee. Such a job starts without
   * state.
   */
  readonly snapshot: ArchivedMap | undefined;
}

export interface CopiedJobs {
  readonly copied: readonly CopiedJob[];
  readonly leftOut: ReadonlyMap<JobId, OmittedItem>;
}

/** All durations are in milliseconds. */
export interface SnapshotTimings {
  /**
   * How long to wait for a job's next snapshot, because the time available for copying is longest right after one.
   * After this wait, the latest snapshot is copied.
   */
  readonly snapshotWaitMillis: number;
  /** The interval between polls of the execution records while waiting for a new snapshot. */
  readonly pollMillis: number;
  /** The interval between polls of the execution record while a snapshot is being copied. */
  readonly check: number;
}

/** The wait covers the default snapshot interval of 10 seconds. */
const defaultTimings: SnapshotTimings = { snapshotWaitMillis: 15_000, pollMillis: 200, check: 1_000 };
const maxAttempts = 5;

interface PendingJob {
  readonly job: Job;
  readonly attempts: number;
  /** The snapshot that was current when the wait began. */
  readonly initialSnapshot: string | undefined;
  readonly since: number;
}

export interface JobsOptions {
  readonly copier: Copier;
  readonly signal: AbortSignal;
  readonly times?: Partial<SnapshotTimings>;
  /** With `Whole`, the backup fails if a job cannot be copied. With `Any`, that job is left out of the backup. */
  readonly snapshots: "Whole" | "Any";
}

/**
 * Copies the last snapshot of each job, one job at a time, right after the snapshot completes. If a newer snapshot
 * supersedes it during the copy, the newer one is copied immediately. Jobs that end in the meantime appear in neither
 * result list.
 * @throws the same errors as `Copier.maps`, and ArchiveRefusedError if a job cannot be copied after several attempts
 */
export async function copyJobs(
  maps: ClusterMaps,
  jobs: readonly Job[],
  { copier, signal, snapshots, ...options }: JobsOptions,
): Promise<CopiedJobs> {
  const times = { ...defaultTimings, ...options.times };
  const copied: CopiedJob[] = [];
  const leftOut = new Map<JobId, OmittedItem>();
  const began = performance.now();
  const pending = new Map<JobId, PendingJob>(
    jobs.map((job) => [job.id, { job, attempts: 0, initialSnapshot: undefined, since: began }]),
  );
  const copyIfDue = async ({ job, attempts, initialSnapshot, since }: PendingJob) => {
    const { id } = job;
    const record = await fetchExecutionRecord(maps, id);
    const found = record && snapshotIdentity(readExecutionRecord(record.value));
    const isDue = job.status === "SUSPENDED" || performance.now() - since >= times.snapshotWaitMillis;
    if (record && !isDue && (initialSnapshot === undefined || initialSnapshot === found)) {
      pending.set(id, { job, attempts, initialSnapshot: found, since });
      return;
    }
    const outcome = record && (await copyJob(maps, job, { record, copier, checkIntervalMillis: times.check, signal }));
    pending.delete(id);
    if (!outcome) return;
    if ("archived" in outcome) copied.push(outcome);
    else if (outcome.reason === "SnapshotIncomplete" && attempts + 1 < maxAttempts) {
      // The job's next snapshot may be complete.
      pending.set(id, { job, attempts: attempts + 1, initialSnapshot: undefined, since: performance.now() });
    } else {
      const refusal = new ArchiveRefusedError(outcome.reason, outcome.observed, outcome.remedy, id);
      if (snapshots === "Whole") throw refusal;
      leftOut.set(id, { name: job.name ?? id, kind: "job", reason: refusal.message });
    }
  };
  while (pending.size > 0) {
    for (const waiting of pending.values()) await copyIfDue(waiting);
    if (pending.size > 0) await pause(times.pollMillis, undefined, { signal });
  }
  return { copied, leftOut };
}

/** The reason why a job could not be copied. The files that were already written for the job have been removed. */
interface JobCopyProblem {
  readonly reason: RefusalReason;
  readonly observed: string;
  readonly remedy: string;
}

interface JobCopyOptions {
  readonly record: RawEntry;
  readonly copier: Copier;
  readonly checkIntervalMillis: number;
  readonly signal: AbortSignal;
}

/** @returns undefined if the job has ended */
async function copyJob(
  maps: ClusterMaps,
  job: Job,
  { record, ...options }: JobCopyOptions,
): Promise<CopiedJob | JobCopyProblem | undefined> {
  const { id, name = id } = job;
  let now = record;
  for (let attempts = 1; ; attempts += 1) {
    const known = readExecutionRecord(now.value);
    const snapshot = await copySnapshot(maps, known, { id, ...options });
    const after = await fetchExecutionRecord(maps, id);
    if (after && snapshotIdentity(readExecutionRecord(after.value)) === snapshotIdentity(known)) {
      const damage = describeSnapshotDamage(name, id, known, { entries: () => snapshot?.entries ?? 0 });
      if (damage === undefined) return { ...describeArchivedJob(job, known), record: asSuspendedRecord(now), snapshot };
      await options.copier.discard(snapshot ? [snapshot] : []);
      return { reason: "SnapshotIncomplete", observed: damage, remedy: remedyFor(job) };
    }
    await options.copier.discard(snapshot ? [snapshot] : []);
    if (!after) return undefined;
    if (attempts === maxAttempts) return supersededProblem(name, known, readExecutionRecord(after.value));
    now = after;
  }
}

/** Returns advice for a job with an incomplete snapshot. A running job still has the missing state in memory. */
function remedyFor({ status }: Job): string {
  if (status === "SUSPENDED")
    return "restore an earlier backup, or cancel the job, whose state is lost, and submit it again";
  return "let the job run on, which has all of its state in memory, and add members or divide it into smaller ones";
}

/** @returns undefined if there is no snapshot yet, or if a newer one superseded it before the copy finished */
async function copySnapshot(
  maps: ClusterMaps,
  known: ExecutionRecord,
  { id, copier, checkIntervalMillis, signal }: Omit<JobCopyOptions, "record"> & { readonly id: JobId },
): Promise<ArchivedMap | undefined> {
  const name = lastSnapshotMap(id, known);
  if (name === undefined) return undefined;
  const size = await maps.size(name);
  const supersededError = new Error("overtaken");
  // Abort as soon as the snapshot is superseded. The rest of it is useless, and the new one is best copied immediately.
  const check = async () => {
    const now = await fetchExecutionRecord(maps, id);
    if (!now || snapshotIdentity(readExecutionRecord(now.value)) !== snapshotIdentity(known)) throw supersededError;
  };
  const copy = (stop: AbortSignal) => copier.maps([{ name, kind: "snapshot", size }], { signal: stop });
  try {
    const [copied] = await withWatchdog(copy, { check, intervalMillis: checkIntervalMillis, signal });
    return copied?.archived;
  } catch (error) {
    if (error === supersededError) return undefined;
    throw error;
  }
}

function supersededProblem(name: string, last: ExecutionRecord, next: ExecutionRecord): JobCopyProblem {
  const observed = `job ${name} took its next snapshot before the last one was copied, ${maxAttempts} times`;
  const one = last.snapshot?.stats;
  const other = next.snapshot?.stats;
  const problem = { reason: "ContentChanged", observed, remedy: "lengthen the job's snapshot interval" } as const;
  if (!one || !other) return problem;
  const seconds = (other.endedAt - one.endedAt) / 1_000 / Math.max(1, other.snapshotId - one.snapshotId);
  const megabytes = one.bytes / 1_000_000;
  return {
    ...problem,
    observed: `${observed}: there is one every ${seconds.toFixed(1)} s, of ${megabytes.toFixed(1)} MB`,
    remedy: `${problem.remedy}, or let the backup copy more than ${Math.ceil(megabytes / Math.max(0.1, seconds))} MB a second`,
  };
}

function asSuspendedRecord({ key, value }: RawEntry): RawEntry {
  return { key, value: suspendedRecord(value) };
}

function describeArchivedJob({ id, name, status }: Job, { quorumSize: quorum, snapshot }: ExecutionRecord) {
  const snapshotAt = snapshot?.stats && new Date(snapshot.stats.endedAt).toISOString();
  return {
    archived: {
      ...{ id, ...(name !== undefined && { name }), statusBefore: status },
      ...{ protected: quorum > 0, quorum, ...(snapshotAt !== undefined && { snapshotAt }) },
    },
  };
}

/**
 * Reads a job's execution record over the existing connections, because it is polled several times a second.
 * @returns undefined if the job has ended
 */
export async function fetchExecutionRecord(maps: ClusterMaps, id: JobId): Promise<RawEntry | undefined> {
  const partition = partitionForKey(serializeLong(parseJobId(id)), maps.partitionCount);
  for await (using entries of maps.reader(executionRecordsMap).partition(partition)) {
    for (const { key, value } of entries) {
      if (formatJobId(readLong(key)) === id) return { key: Buffer.from(key), value: Buffer.from(value) };
    }
  }
  return undefined;
}
