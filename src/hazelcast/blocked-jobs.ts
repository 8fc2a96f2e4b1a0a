/** What both planners know about jobs that cannot take a final snapshot (docs/design/jet-jobs.md#blocked-jobs). */

/**
 * A `Late` job should have completed a snapshot by now, but may only be slow. A `Blocked` job has also stored no
 * snapshot entry for a long time.
 */
export type SnapshotDelay = "Late" | "Blocked";

/** An exception that a sink keeps retrying. The texts are masked. */
export interface SinkRetry {
  readonly stage: string;
  readonly error: string;
  /** Set if the database rejects the values of one row. It identifies that row in this execution. */
  readonly row?: string | undefined;
}

/** A job is blocked after it has stored nothing for at least this long. */
export const minBlockedMillis = 60_000;

/** Compares two counts of snapshot entries. A failed snapshot stores one entry for a moment, which is no progress. */
export function showsProgress(before: number | undefined, now: number): boolean {
  return before === undefined || Math.abs(now - before) > 1;
}

/** Before 5.3, a forceful termination can replace the last snapshot with an incomplete one. */
export function canSuspendForcefully(version: string | undefined): boolean {
  return version !== undefined && !/^(4\.|5\.[012]\.)/.test(version);
}

/** @param snapshotAt when the job's last snapshot began, in milliseconds since the epoch */
export function describeForcedSuspension(job: string, snapshotAt: number | undefined): string {
  const point = snapshotAt === undefined ? "its start" : `its snapshot of ${new Date(snapshotAt).toISOString()}`;
  return (
    `job ${job} cannot take a final snapshot and is suspended without one; ` +
    `input since ${point} is read again if the source still has it, ` +
    "and sinks without transactions may repeat that output"
  );
}
