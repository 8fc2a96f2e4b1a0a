/**
 * Decides whether a job's large snapshots are complete, by comparing the entries that the job emitted with those that
 * were stored.
 */

import type { Millis } from "../../../../lib/millis.ts";
import type { SnapshotCompleteness } from "./engine-job-facts.ts";

/**
 * The number of in-flight operations on one member at which the engine may lose snapshot entries. It is a constant of
 * the engine and is shared by all jobs. A snapshot has at most one operation in flight per chunk (docs/design/results.md#snapshot-check).
 */
export const engineInFlightLimit = 1_000;

/**
 * Up to this many chunks per member, a snapshot is assumed to be complete. The margin allows for skewed keys, which can
 * more than double a member's share.
 */
const safeChunksPerMember = 400;

/**
 * This many consecutive snapshots must be complete. If the state is too large, most snapshots lose entries, but not
 * all.
 */
export const requiredCompleteSnapshots = 3;

/** Earlier comparisons no longer apply once the state has grown by more than this factor. */
const growthFactor = 1.25;

/** A finding that snapshots are complete expires after this long without a comparison. */
const comparisonValidMillis: Millis = 3_600_000;

/**
 * If a job's emitted and stored entries have not been compared for this long, a comparison may never be possible,
 * because its metrics are disabled or its snapshots are too far apart.
 */
const comparisonTimeoutMillis: Millis = 600_000;

/**
 * A final snapshot with less than this fraction of the expected entries has lost some. The smallest observed loss was
 * 0.75%.
 */
const minFinalSnapshotFraction = 0.995;

/** One comparison of the entries that a job emitted to snapshots with the entries that were stored. */
export interface SnapshotComparison {
  readonly emitted: number;
  readonly stored: number;
  /** The number of snapshots that the comparison covers. */
  readonly snapshots: number;
}

/** The comparison results so far for one job, at a given snapshot size and number of members. */
export interface SnapshotTally {
  readonly members: number;
  readonly chunks: number;
  readonly since: Millis;
  /** Undefined before the first comparison. */
  readonly comparedAt: Millis | undefined;
  readonly last: SnapshotComparison | undefined;
  /** The number of complete snapshots since the last loss. */
  readonly consecutiveComplete: number;
  /**
   * The largest recent loss. It is kept instead of the latest one, because its numbers appear in the status, which
   * should not change needlessly.
   */
  readonly loss: SnapshotComparison | undefined;
  /** Why the last attempt to compare produced no result. */
  readonly problem: string | undefined;
}

export interface SnapshotSize {
  readonly chunks: number;
  readonly members: number;
}

export function isSmallSnapshot({ chunks, members }: SnapshotSize): boolean {
  return chunks <= safeChunksPerMember * Math.max(1, members);
}

export function newTally({ chunks, members }: SnapshotSize, now: Millis): SnapshotTally {
  return {
    members,
    chunks,
    since: now,
    comparedAt: undefined,
    last: undefined,
    consecutiveComplete: 0,
    loss: undefined,
    problem: undefined,
  };
}

/**
 * Returns whether the tally still applies. It does not if the number of members has changed or the state has grown
 * substantially.
 */
export function tallyApplies(tally: SnapshotTally, { chunks, members }: SnapshotSize): boolean {
  return tally.members === members && chunks <= tally.chunks * growthFactor;
}

export function addComparison(tally: SnapshotTally, comparison: SnapshotComparison, now: Millis): SnapshotTally {
  const { emitted, stored, snapshots } = comparison;
  const next = { ...tally, comparedAt: now, last: comparison, problem: undefined };
  if (stored < emitted) {
    const greater = emitted - stored > lostEntryCount(tally.loss);
    return { ...next, consecutiveComplete: 0, loss: greater ? comparison : tally.loss };
  }
  const consecutiveComplete = tally.consecutiveComplete + snapshots;
  return {
    ...next,
    consecutiveComplete,
    loss: consecutiveComplete >= requiredCompleteSnapshots ? undefined : tally.loss,
  };
}

/**
 * Checks the final snapshot after the job's execution has ended. The number of entries emitted to it is no longer
 * available, so it must have about as many entries as were emitted to the preceding snapshots.
 */
export function addFinalSnapshot(tally: SnapshotTally, storedLast: number): SnapshotTally {
  if (!tally.last) return tally;
  const emitted = Math.round(tally.last.emitted / tally.last.snapshots);
  if (storedLast >= emitted * minFinalSnapshotFraction || emitted - storedLast <= lostEntryCount(tally.loss))
    return tally;
  return { ...tally, consecutiveComplete: 0, loss: { emitted, stored: storedLast, snapshots: 1 } };
}

/** Returns whether the snapshots have been unchecked for so long that waiting will not help. */
export function isLongUnchecked(completeness: SnapshotCompleteness, now: Millis): boolean {
  return completeness.kind === "Unchecked" && now - completeness.since > comparisonTimeoutMillis;
}

function lostEntryCount(loss: SnapshotComparison | undefined): number {
  return loss ? loss.emitted - loss.stored : 0;
}

/** Derives the current completeness from the tally. */
export function completenessFromTally(tally: SnapshotTally, now: Millis): SnapshotCompleteness {
  const { chunks, last, loss, comparedAt, since, consecutiveComplete } = tally;
  if (loss) return { kind: "Incomplete", chunks, emitted: loss.emitted, stored: loss.stored };
  const old = comparedAt === undefined || now - comparedAt > comparisonValidMillis;
  if (last && consecutiveComplete >= requiredCompleteSnapshots && !old) {
    return { kind: "Complete", chunks, emitted: last.emitted, stored: last.stored };
  }
  const why =
    tally.problem ??
    (old
      ? "not compared yet"
      : `${consecutiveComplete} of ${requiredCompleteSnapshots} snapshots compared, all complete`);
  return { kind: "Unchecked", chunks, why, since: old && comparedAt !== undefined ? comparedAt : since };
}
