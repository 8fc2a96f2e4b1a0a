/** Infers from a job's snapshots whether a member loss, a stop or a user suspended it. */

import type { Millis } from "../../../../lib/millis.ts";
import type { WaitingJob } from "../../ledger/job-record-schemas.ts";
import type { JobFacts } from "./engine-job-facts.ts";

/**
 * The engine suspends a job without auto-scaling when a member or the master is lost. It reports the same cause as for
 * a user's suspension: nothing, or "Requested by user" (observed on 5.7.0 and 4.5.4). Only the last snapshot differs.
 * For a user, the engine takes one more snapshot and suspends the job about 0.1 seconds later (more than two seconds
 * were observed on starved members). After a loss, it takes no snapshot. A gap of this length between the last snapshot
 * and the suspension, or one of the other signs that `wasSuspendedByMemberLoss` checks, therefore indicates a loss.
 * Otherwise the cause is unknown.
 */
const lossSnapshotGapMillis: Millis = 8_000;

/** Returns true only if a member loss certainly caused the suspension, and false if a user could have caused it. */
export function wasSuspendedByMemberLoss(job: JobFacts): boolean {
  if (job.status !== "SUSPENDED" || job.suspension !== "" || job.autoScaling !== false) return false;
  // A job without a processing guarantee would have failed after a loss, and a user's suspension of it takes no
  // snapshot.
  if (job.keepsState !== true || job.recordedAt === undefined) return false;
  return hasNoSnapshotSinceActive(job) || isPeriodicSnapshot(job) || ranAfterLastSnapshot(job);
}

/** The strictest sign of a loss: the job has taken no snapshot since it was last seen running. */
export function hasNoSnapshotSinceActive({ lastActive, snapshot }: JobFacts): boolean {
  return lastActive !== undefined && snapshotKey(lastActive.snapshot) === snapshotKey(snapshot);
}

/** Returns whether the job kept running for some time between its last snapshot and the suspension. */
function ranAfterLastSnapshot({ snapshot, recordedAt }: JobFacts): boolean {
  return snapshot !== undefined && (recordedAt ?? 0) - snapshot.endedAt >= lossSnapshotGapMillis;
}

/**
 * Returns whether the last snapshot was a periodic one, which starts one interval after the previous one ends. The
 * snapshot for a user's suspension is off that schedule.
 */
function isPeriodicSnapshot({ lastActive, snapshot, snapshotInterval }: JobFacts): boolean {
  if (!lastActive?.snapshot || !snapshot || !snapshotInterval) return false;
  const intervals = snapshot.id - lastActive.snapshot.id;
  const late = snapshot.startedAt - lastActive.snapshot.endedAt - intervals * snapshotInterval;
  return intervals > 0 && late >= 0 && late <= snapshotInterval / 10;
}

/**
 * Returns a unique ID of the job's last snapshot. It also distinguishes snapshots that have the same number on
 * different sides of a split.
 */
export function lastSnapshotKey({ snapshot }: JobFacts): string | undefined {
  return snapshot && snapshotKey(snapshot);
}

/**
 * Returns whether a waiting job still has the snapshot on which it was suspended. The value "none" stands for a job
 * that had no snapshot.
 */
export function isAtRecordedSnapshot(job: JobFacts, { snapshots }: { readonly snapshots: readonly string[] }): boolean {
  return snapshots.includes(snapshotKey(job.snapshot));
}

/**
 * Returns whether an aborted stop had requested the job's suspension, which was still in progress. The engine rejects a
 * second request during that time, so no user can have suspended the job.
 */
export function wasSuspensionRequestedByStop({ by, asked }: WaitingJob): boolean {
  return by === "Stop" && asked !== undefined;
}

function snapshotKey(snapshot: JobFacts["snapshot"]): string {
  return snapshot ? `${snapshot.id}@${snapshot.startedAt}` : "none";
}
