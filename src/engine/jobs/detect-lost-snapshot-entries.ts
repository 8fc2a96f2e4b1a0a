import type { MemberMeasurements } from "../metrics/parse-job-metrics.ts";
import type { SnapshotStats } from "./job-config-and-record-codec.ts";

/**
 * Compares the entries that a job's processors emitted to one or more consecutive snapshots with the entries that were
 * stored. With large state, the engine can silently lose entries before it stores them (observed on 5.2.5 to 5.7.0, and
 * to a lesser extent on 4.5.4). `stored` is then smaller than `emitted`.
 */
export interface SnapshotCheck {
  readonly firstSnapshotId: number;
  readonly lastSnapshotId: number;
  readonly emitted: number;
  readonly stored: number;
}

/** One member's count of the entries emitted to snapshots since the execution began, at one point in time. */
interface EmittedSample {
  readonly at: number;
  readonly emitted: number;
}

/**
 * The minimum distance between a sample and the start or end of a snapshot. It allows for small clock differences
 * between members.
 */
const marginMillis = 100;

/**
 * Collects a job's execution records and its members' metrics over time. The metrics are only usable if every member
 * took a sample during the same pause between two snapshots. Once there are two such pauses, the snapshots between them
 * can be compared.
 */
export class SnapshotWatch {
  readonly #snapshots = new Map<number, SnapshotStats>();
  #counts = new Map<string, EmittedSample[]>();
  #execution: string | undefined;

  /** Records the last snapshot from the execution record. The same snapshot is often reported repeatedly. */
  recordSnapshot(stats: SnapshotStats): void {
    this.#snapshots.set(stats.snapshotId, stats);
  }

  /** Records the metrics of all members. A new execution counts from zero, so earlier samples are then discarded. */
  recordMetrics(members: readonly MemberMeasurements[]): void {
    const counts = members.flatMap((member) => extractSample(member) ?? []);
    const execution = counts[0]?.execution;
    if (execution !== this.#execution) this.#counts = new Map();
    this.#execution = execution;
    for (const { member, at, emitted } of counts) {
      const known = this.#counts.get(member) ?? [];
      if (known.at(-1)?.at !== at) this.#counts.set(member, [...known, { at, emitted }]);
    }
  }

  /**
   * Returns the comparison for the longest run of consecutive snapshots so far, or undefined if none can be compared
   * yet.
   */
  result(): SnapshotCheck | undefined {
    const ids = [...this.#snapshots.keys()].sort((a, b) => a - b);
    const totals = ids.flatMap((id) => {
      const emitted = this.#emittedAfter(id);
      return emitted === undefined ? [] : [{ id, emitted }];
    });
    let longest: SnapshotCheck | undefined;
    for (const [index, later] of totals.entries()) {
      for (const earlier of totals.slice(0, index)) {
        const stored = this.#storedBetween(earlier.id, later.id);
        if (stored === undefined || later.id - earlier.id <= (longest ? comparedSnapshotCount(longest) : 0)) continue;
        const emitted = later.emitted - earlier.emitted;
        longest = { firstSnapshotId: earlier.id + 1, lastSnapshotId: later.id, emitted, stored };
      }
    }
    return longest;
  }

  /**
   * Returns the total that all members had emitted, as sampled between this snapshot and the next. Undefined if a
   * member has no such sample.
   */
  #emittedAfter(id: number): number | undefined {
    const from = this.#snapshots.get(id)?.endedAt;
    const until = this.#snapshots.get(id + 1)?.startedAt;
    if (from === undefined || until === undefined || this.#counts.size === 0) return undefined;
    let total = 0;
    for (const counts of this.#counts.values()) {
      const count = counts.find(({ at }) => at >= from + marginMillis && at <= until - marginMillis);
      if (!count) return undefined;
      total += count.emitted;
    }
    return total;
  }

  /**
   * Sums the keys of all snapshots after `earlier`, up to and including `later`. Undefined if one of them was not
   * observed or failed.
   */
  #storedBetween(earlier: number, later: number): number | undefined {
    let stored = 0;
    for (let id = earlier + 1; id <= later; id++) {
      const stats = this.#snapshots.get(id);
      if (!stats) return undefined;
      stored += stats.keys;
    }
    return stored;
  }
}

/** Returns the number of snapshots that were compared. */
export function comparedSnapshotCount({ firstSnapshotId, lastSnapshotId }: SnapshotCheck): number {
  return lastSnapshotId - firstSnapshotId + 1;
}

function extractSample({ collectedAt, measurements }: MemberMeasurements) {
  const emissions = measurements.filter((m) => m.metric === "emittedCount" && m.tags.get("ordinal") === "snapshot");
  const [first] = emissions;
  const member = first?.tags.get("member");
  if (!first || member === undefined) return undefined;
  const emitted = emissions.reduce((sum, { value }) => sum + value, 0);
  return { member, execution: first.tags.get("exec"), at: collectedAt, emitted };
}
