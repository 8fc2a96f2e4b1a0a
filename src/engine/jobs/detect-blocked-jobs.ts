/**
 * Tells a job whose snapshot is slow from one whose snapshot never finishes. It compares successive observations on the
 * caller's monotonic clock, because a member's clock may differ from the operator's.
 */

import { minBlockedMillis, type SnapshotDelay, showsProgress } from "../../hazelcast/blocked-jobs.ts";
import type { Answer } from "../known-or-unknown.ts";
import type { JobId } from "./job-id.ts";

export interface WatchedJob {
  readonly id: JobId;
  readonly status: string;
  /** Undefined if the job takes no snapshots. */
  readonly intervalMillis: number | undefined;
  /** The timestamp of the execution record, which changes when an execution or a snapshot begins or ends. */
  readonly recordedAt: number | undefined;
  /** Whether that timestamp is old. It stands in for the earlier observations that a new process lacks. */
  readonly isOverdue?: boolean;
  readonly snapshot: { readonly startedAt: number; readonly endedAt: number } | undefined;
}

interface Watch {
  readonly job: WatchedJob;
  /** Since when the job's status and record have been the same. */
  readonly since: number;
  /** The number of snapshot entries, and since when it has been the same. It is read only for a late job. */
  stored?: { readonly entries: number; readonly since: number };
  /**
   * A restart rarely removes the cause, so a job that was blocked counts as late until it has a new snapshot. Its
   * snapshots may also fail instead of blocking, so this lasts only for the given number of further changes.
   */
  lateForChanges: number;
}

export type BlockedJobWatches = Map<JobId, Watch>;

export interface BlockedJobSources {
  readonly now: number;
  readStoredEntries(ids: readonly JobId[]): Promise<Answer<ReadonlyMap<JobId, number>>>;
}

const graceMillis = 5_000;
/** Enough for a suspension, a resume and the beginning of the next snapshot. */
const changesOfRestart = 8;

/** Updates the watches, and returns the jobs that are late or blocked. It sends no request while all are on time. */
export async function detectBlockedJobs(
  watches: BlockedJobWatches,
  jobs: readonly WatchedJob[],
  { now, readStoredEntries }: BlockedJobSources,
): Promise<Map<JobId, SnapshotDelay>> {
  const current = jobs.map((job) => continueWatch(watches.get(job.id), job, now));
  watches.clear();
  for (const watch of current) watches.set(watch.job.id, watch);
  const late = current.filter(({ job, since }) => now - since > expectedMillis(job));
  const stored = late.length > 0 ? await readStoredEntries(late.map(({ job }) => job.id)) : undefined;
  const delays = new Map<JobId, SnapshotDelay>();
  for (const { job, lateForChanges } of current) {
    // With a long interval, waiting for the next snapshot costs more than a graceful request that hangs.
    if (lateForChanges > 0 && (job.intervalMillis ?? 0) <= minBlockedMillis) delays.set(job.id, "Late");
  }
  for (const watch of late) {
    delays.set(watch.job.id, compareEntries(watch, stored?.known ? stored.value.get(watch.job.id) : undefined, now));
  }
  return delays;
}

function continueWatch(before: Watch | undefined, job: WatchedJob, now: number): Watch {
  if (!before) return { job, since: job.isOverdue ? Number.MIN_SAFE_INTEGER : now, lateForChanges: 0 };
  const hasSameSnapshot = before.job.snapshot?.endedAt === job.snapshot?.endedAt;
  // While a canceled execution waits for a stage, the master records a failed snapshot in each interval.
  const isUnchanged = job.status === "COMPLETING" ? hasSameSnapshot : before.job.recordedAt === job.recordedAt;
  if (before.job.status === job.status && isUnchanged) return before;
  const lacksSnapshot = job.intervalMillis !== undefined && hasSameSnapshot;
  return { job, since: now, lateForChanges: lacksSnapshot ? before.lateForChanges - 1 : 0 };
}

/** Returns the time within which a healthy job changes its status or its record. */
function expectedMillis(job: WatchedJob): number {
  const snapshotMillis = graceMillis + 2 * lastDurationMillis(job);
  if (job.status === "COMPLETING") return snapshotMillis;
  if (job.status !== "RUNNING" || job.intervalMillis === undefined || job.recordedAt === undefined) {
    return Number.POSITIVE_INFINITY;
  }
  return job.intervalMillis + snapshotMillis;
}

function compareEntries(watch: Watch, entries: number | undefined, now: number): SnapshotDelay {
  if (entries === undefined) return "Late";
  if (!watch.stored || showsProgress(watch.stored.entries, entries)) watch.stored = { entries, since: now };
  // Under backpressure, a healthy snapshot stores nothing while it waits behind the items in the queues.
  if (now - watch.stored.since < Math.max(minBlockedMillis, 5 * lastDurationMillis(watch.job))) return "Late";
  watch.lateForChanges = changesOfRestart;
  return "Blocked";
}

function lastDurationMillis({ snapshot }: WatchedJob): number {
  return snapshot ? Math.max(0, snapshot.endedAt - snapshot.startedAt) : 0;
}
