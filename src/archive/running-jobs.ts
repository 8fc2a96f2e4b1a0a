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
 * Jobs that run while they are copied. What was copied of a job's last snapshot is whole if its record names the same one afterwards
 * (docs/decisions/0045-back-up-a-running-cluster.md).
 */

/** A job with all that it goes on from. */
export interface CopiedJob {
  readonly archived: ArchivedJob;
  /** Its execution record of just this snapshot, as that of a suspended job. */
  readonly record: RawEntry;
  /** Undefined before the first snapshot, and for good without a guarantee: it begins from nothing. */
  readonly snapshot: ArchivedMap | undefined;
}

export interface CopiedJobs {
  readonly copied: readonly CopiedJob[];
  readonly leftOut: ReadonlyMap<JobId, LeftOut>;
}

/** In milliseconds. */
export interface Times {
  /** So long a job may take to its next snapshot, right after which there is most time to copy it. Then the last one is taken. */
  readonly patience: number;
  /** Between two looks at the records while a new snapshot is awaited. */
  readonly look: number;
  /** The same while one is copied. */
  readonly check: number;
}

/** Snapshots are 10 s apart where a job does not say otherwise. */
const usual: Times = { patience: 15_000, look: 200, check: 1_000 };
const mostTries = 5;

interface Awaited {
  readonly job: Job;
  readonly tries: number;
  /** The snapshot that is not new any more. */
  readonly seen: string | undefined;
  readonly since: number;
}

export interface JobsOptions {
  readonly copier: Copier;
  readonly signal: AbortSignal;
  readonly times?: Partial<Times>;
  /** Whether one job that cannot be copied is a reason to copy nothing. */
  readonly snapshots: "Whole" | "Any";
}

/**
 * Copies the last snapshot of each job, one job at a time, right after it was finished. One that was overtaken by the next is
 * copied again at once. Jobs that end meanwhile are in neither list.
 * @throws as `Copier.maps`, and ArchiveRefusedError for a job that cannot be copied after some tries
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
        // Its next snapshot may be whole.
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

/** Why a job is not in the copy. Nothing of it is left. */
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

/** @returns undefined when the job has ended */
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

/** While a job runs it has in memory what its snapshot lacks. */
function remedyFor({ status }: Job): string {
  if (status === "SUSPENDED") return "cancel the job, whose state is lost, and submit it again";
  return "let the job run on, which has all of its state in memory, and add members or divide it into smaller ones";
}

/** @returns undefined where there is no snapshot yet, and where it was overtaken before all of it was copied */
async function copyState(
  maps: ClusterMaps,
  known: ExecutionRecord,
  { id, copier, every, signal }: Omit<JobCopying, "record"> & { readonly id: JobId },
): Promise<ArchivedMap | undefined> {
  const name = stateMap(id, known);
  if (name === undefined) return undefined;
  const size = await maps.size(name);
  const late = new Error("overtaken");
  // The rest would be of no use, and the new snapshot is copied best at once.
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

/** Over the connections that there are: it is asked for several times a second. @returns undefined when the job has ended */
async function recordOf(maps: ClusterMaps, id: JobId): Promise<RawEntry | undefined> {
  const partition = partitionOf(longData(parseJobId(id)), maps.partitionCount);
  for await (using entries of maps.reader(executionRecordsMap).partition(partition)) {
    for (const { key, value } of entries) {
      if (jobIdOf(readLong(key)) === id) return { key: Buffer.from(key), value: Buffer.from(value) };
    }
  }
  return undefined;
}
