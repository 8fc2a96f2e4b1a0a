import { setTimeout as pause } from "node:timers/promises";
import { type ExecutionRecord, readExecutionRecord, suspendedRecord } from "../engine/job-data.ts";
import { type JobId, jobIdOf, parseJobId } from "../engine/job-id.ts";
import type { Job } from "../engine/jobs.ts";
import type { ClusterMaps, RawEntry } from "../engine/maps.ts";
import { longData, partitionOf, readLong } from "../engine/protocol/data.ts";
import { snapshotOf } from "./busy-jobs.ts";
import { executionRecordsMap, type LeftOut } from "./contents.ts";
import type { Copier } from "./copier.ts";
import type { ArchivedJob, ArchivedMap } from "./manifest.ts";
import { ArchiveRefusedError, type RefusalReason } from "./refusal.ts";
import { damageOf, stateMap } from "./saved-jobs.ts";
import { watched } from "./watched.ts";

/**
 * Copies jobs while they run. The copy of a job's last snapshot is complete if the job's execution record still names
 * the same snapshot afterwards (docs/decisions/0045-back-up-a-running-cluster.md).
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
  readonly leftOut: ReadonlyMap<JobId, LeftOut>;
}

/** All durations are in milliseconds. */
export interface Times {
  /**
   * How long to wait for a job's next snapshot, because the time available for copying is longest right after one.
   * After this wait, the latest snapshot is copied.
   */
  readonly patience: number;
  /** The interval between polls of the execution records while waiting for a new snapshot. */
  readonly look: number;
  /** The interval between polls of the execution record while a snapshot is being copied. */
  readonly check: number;
}

/** The wait covers the default snapshot interval of 10 seconds. */
const usual: Times = { patience: 15_000, look: 200, check: 1_000 };
const mostTries = 5;

interface Awaited {
  readonly job: Job;
  readonly tries: number;
  /** The snapshot that was current when the wait began. */
  readonly seen: string | undefined;
  readonly since: number;
}

export interface JobsOptions {
  readonly copier: Copier;
  readonly signal: AbortSignal;
  readonly times?: Partial<Times>;
  /** `Whole` fails the backup if one job cannot be copied. `Any` omits that job. */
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
  const times = { ...usual, ...options.times };
  const copied: CopiedJob[] = [];
  const leftOut = new Map<JobId, LeftOut>();
  const began = performance.now();
  const awaited = new Map<JobId, Awaited>(
    jobs.map((job) => [job.id, { job, tries: 0, seen: undefined, since: began }]),
  );
  while (awaited.size > 0) {
    for (const [id, { job, tries, seen, since }] of awaited) {
      const record = await recordOf(maps, id);
      const found = record && snapshotOf(readExecutionRecord(record.value));
      const isDue = job.status === "SUSPENDED" || performance.now() - since >= times.patience;
      if (record && !isDue && (seen === undefined || seen === found)) {
        awaited.set(id, { job, tries, seen: found, since });
        continue;
      }
      const outcome = record && (await copyJob(maps, job, { record, copier, every: times.check, signal }));
      awaited.delete(id);
      if (!outcome) continue;
      if ("archived" in outcome) copied.push(outcome);
      else if (outcome.reason === "SnapshotIncomplete" && tries + 1 < mostTries) {
        // The job's next snapshot may be complete.
        awaited.set(id, { job, tries: tries + 1, seen: undefined, since: performance.now() });
      } else {
        const refusal = new ArchiveRefusedError(outcome.reason, outcome.observed, outcome.remedy, id);
        if (snapshots === "Whole") throw refusal;
        leftOut.set(id, { name: job.name ?? id, kind: "job", reason: refusal.message });
      }
    }
    if (awaited.size > 0) await pause(times.look, undefined, { signal });
  }
  return { copied, leftOut };
}

/** The reason why a job could not be copied. Its files have been removed. */
interface Problem {
  readonly reason: RefusalReason;
  readonly observed: string;
  readonly remedy: string;
}

interface JobCopying {
  readonly record: RawEntry;
  readonly copier: Copier;
  readonly every: number;
  readonly signal: AbortSignal;
}

/** @returns undefined if the job has ended */
async function copyJob(
  maps: ClusterMaps,
  job: Job,
  { record, ...options }: JobCopying,
): Promise<CopiedJob | Problem | undefined> {
  const { id, name = id } = job;
  let now = record;
  for (let tries = 1; ; tries += 1) {
    const known = readExecutionRecord(now.value);
    const snapshot = await copyState(maps, known, { id, ...options });
    const after = await recordOf(maps, id);
    if (after && snapshotOf(readExecutionRecord(after.value)) === snapshotOf(known)) {
      const damage = damageOf(name, id, known, { entries: () => snapshot?.entries ?? 0 });
      if (damage === undefined) return { ...jobOf(job, known), record: resting(now), snapshot };
      await options.copier.discard(snapshot ? [snapshot] : []);
      return { reason: "SnapshotIncomplete", observed: damage, remedy: remedyFor(job) };
    }
    await options.copier.discard(snapshot ? [snapshot] : []);
    if (!after) return undefined;
    if (tries === mostTries) return overtaken(name, known, readExecutionRecord(after.value));
    now = after;
  }
}

/** A running job still has in memory the state that its snapshot lacks. */
function remedyFor({ status }: Job): string {
  if (status === "SUSPENDED") return "cancel the job, whose state is lost, and submit it again";
  return "let the job run on, which has all of its state in memory, and add members or divide it into smaller ones";
}

/** @returns undefined if there is no snapshot yet, or if a newer one superseded it before the copy finished */
async function copyState(
  maps: ClusterMaps,
  known: ExecutionRecord,
  { id, copier, every, signal }: Omit<JobCopying, "record"> & { readonly id: JobId },
): Promise<ArchivedMap | undefined> {
  const name = stateMap(id, known);
  if (name === undefined) return undefined;
  const size = await maps.size(name);
  const late = new Error("overtaken");
  // Abort as soon as the snapshot is superseded. The rest of it is useless, and the new one is best copied immediately.
  const look = async () => {
    const now = await recordOf(maps, id);
    if (!now || snapshotOf(readExecutionRecord(now.value)) !== snapshotOf(known)) throw late;
  };
  const copy = (stop: AbortSignal) => copier.maps([{ name, kind: "snapshot", size }], { signal: stop });
  try {
    const [copied] = await watched(copy, { look, every, signal });
    return copied?.archived;
  } catch (error) {
    if (error === late) return undefined;
    throw error;
  }
}

function overtaken(name: string, last: ExecutionRecord, next: ExecutionRecord): Problem {
  const observed = `job ${name} took its next snapshot before the last one was copied, ${mostTries} times`;
  const [one, other] = [last.snapshot?.stats, next.snapshot?.stats];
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

function resting({ key, value }: RawEntry): RawEntry {
  return { key, value: suspendedRecord(value) };
}

function jobOf({ id, name, status }: Job, { quorumSize: quorum, snapshot }: ExecutionRecord) {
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
async function recordOf(maps: ClusterMaps, id: JobId): Promise<RawEntry | undefined> {
  const partition = partitionOf(longData(parseJobId(id)), maps.partitionCount);
  for await (using entries of maps.reader(executionRecordsMap).partition(partition)) {
    for (const { key, value } of entries) {
      if (jobIdOf(readLong(key)) === id) return { key: Buffer.from(key), value: Buffer.from(value) };
    }
  }
  return undefined;
}
