import type { Completeness, Millis } from "../core/evidence/observation.ts";
import {
  compared,
  ended,
  enoughInARow,
  isOf,
  isSmall,
  newTally,
  type Tally,
  verdictOf,
} from "../core/evidence/snapshots.ts";
import type { Answer } from "../engine/answer.ts";
import type { ExecutionRecord } from "../engine/job-data.ts";
import type { JobId } from "../engine/job-id.ts";
import type { Asked, EngineJobs } from "../engine/jobs.ts";
import { spanOf } from "../engine/snapshot-check.ts";

/**
 * Checks in the background whether the large snapshots of running jobs are complete. A reconcile reads the latest
 * results and starts the checks that are due. Most jobs have small snapshots, which need no check (see
 * docs/decisions/0013-snapshot-completeness.md).
 */
export interface SnapshotSource {
  /** Returns the current result for each job without waiting. `jobs` must list all of the cluster's jobs. */
  look(key: string, cluster: SnapshotCluster, jobs: readonly SnapshotQuestion[]): ReadonlyMap<JobId, Completeness>;
  /** Like `look`, for one job whose record has not been reread. Returns undefined if the job is not tracked. */
  latest(key: string, id: string): Completeness | undefined;
  /** Aborts the running checks of this cluster and discards its results. */
  forget(key: string): void;
  /** Aborts all checks, leaving no connection or timer behind. */
  stop(): void;
}

interface SnapshotCluster {
  readonly asked: Asked;
  readonly members: number;
}

export interface SnapshotQuestion {
  readonly id: JobId;
  readonly running: boolean;
  readonly keepsState: boolean | undefined;
  readonly intervalMillis: number | undefined;
  readonly record: Answer<ExecutionRecord | undefined>;
}

interface Watched {
  tally: Tally;
  /** The earliest time of the next check. */
  dueAt: Millis;
  /** Aborts the check that is in progress, if any. */
  going: AbortController | undefined;
}

/**
 * The maximum number of concurrent checks across all clusters. Each holds one connection and sends a few small requests
 * per second.
 */
const atOnce = 8;
/**
 * The slots that a cluster with two running checks must leave to other clusters. A check of slow snapshots takes most
 * of an hour.
 */
const forOthers = 4;
/** The delay before a job with complete snapshots is checked again, since its state changes over time. */
const againMillis: Millis = 300_000;
/** The delay after a check that found missing entries or had no result. */
const soonMillis: Millis = 30_000;
/** Jobs with a longer snapshot interval are not checked. */
const longestInterval: Millis = 600_000;
/** Time to read the members' metrics before and after the snapshots, with a margin for a busy cluster. */
const countsMillis: Millis = 45_000;
const defaultInterval: Millis = 10_000;

/**
 * @param now returns milliseconds since the epoch.
 * @param onChange called when a cluster's verdict changes, so that its status is updated soon.
 */
export function createSnapshotSource(
  jobs: Pick<EngineJobs, "checkSnapshot">,
  now: () => Millis,
  onChange: (key: string) => void,
): SnapshotSource {
  const clusters = new Map<string, Map<string, Watched>>();
  let going = 0;

  const compare = async (key: string, question: SnapshotQuestion, asked: Asked, watched: Watched) => {
    const controller = new AbortController();
    watched.going = controller;
    going += 1;
    const before = verdictOf(watched.tally, now()).kind;
    try {
      await compareUntilKnown(question, asked, watched, controller.signal);
    } finally {
      going -= 1;
      watched.going = undefined;
    }
    if (controller.signal.aborted) return;
    const after = verdictOf(watched.tally, now()).kind;
    watched.dueAt = now() + (after === "Complete" ? againMillis : soonMillis);
    if (after !== before) onChange(key);
  };

  /** Checks consecutive snapshots until there is a verdict or a comparison fails. */
  const compareUntilKnown = async (question: SnapshotQuestion, asked: Asked, watched: Watched, signal: AbortSignal) => {
    const intervals = (enoughInARow + 2) * (question.intervalMillis ?? defaultInterval);
    const watch = { snapshots: enoughInARow, watchMillis: intervals + countsMillis };
    do {
      const answer = await jobs.checkSnapshot(asked, question.id, watch, signal);
      if (signal.aborted) return;
      const trouble = troubleIn(answer);
      if (!answer.known || trouble !== undefined) {
        watched.tally = { ...watched.tally, trouble };
        return;
      }
      const { emitted, stored } = answer.value;
      watched.tally = compared(watched.tally, { emitted, stored, snapshots: spanOf(answer.value) }, now());
    } while (verdictOf(watched.tally, now()).kind === "Unchecked");
  };

  const lookAt = (key: string, { asked, members }: SnapshotCluster, question: SnapshotQuestion): Completeness => {
    const watching = clusters.get(key) ?? new Map<string, Watched>();
    clusters.set(key, watching);
    const found = watching.get(question.id);
    const { record } = question;
    if (!record.known) {
      const watched = found ?? unread(`its record could not be read (${record.reason})`, members);
      watching.set(question.id, watched);
      return verdictOf(watched.tally, now());
    }
    const before = found && isUnread(found) ? undefined : found;
    if (!before) watching.delete(question.id);
    const stats = record.value?.snapshot?.stats;
    if (question.keepsState === false || !stats) return { kind: "Small", chunks: 0 };
    const size = { chunks: stats.chunks, members };
    if (before && !question.running) {
      before.tally = ended(before.tally, stats.keys);
      const verdict = verdictOf(before.tally, now());
      if (verdict.kind !== "Complete" || isOf(before.tally, size)) return verdict;
      return { kind: "Unchecked", chunks: size.chunks, why: "its members have changed", since: now() };
    }
    if (isSmall(size)) {
      drop(watching, question.id);
      return { kind: "Small", chunks: size.chunks };
    }
    const same = before && isOf(before.tally, size);
    if (before && !same) drop(watching, question.id);
    const watched = same ? before : { tally: newTally(size, now()), dueAt: now(), going: undefined };
    watching.set(question.id, watched);
    if (question.running) begin(key, question, asked, watched);
    return verdictOf(watched.tally, now());
  };

  /**
   * Tracks a job whose record could not be read. Its unchecked time starts now, so that the operator does not wait for
   * it forever.
   */
  const unread = (trouble: string, members: number): Watched => ({
    ...{ dueAt: now(), going: undefined },
    tally: { ...newTally({ chunks: 0, members }, now()), trouble },
  });

  const begin = (key: string, question: SnapshotQuestion, asked: Asked, watched: Watched) => {
    const { intervalMillis } = question;
    if (intervalMillis !== undefined && intervalMillis > longestInterval) {
      watched.tally = { ...watched.tally, trouble: `its snapshots are ${intervalMillis / 1_000} s apart` };
      return;
    }
    const own = [...(clusters.get(key)?.values() ?? [])].filter((each) => each.going).length;
    const hasRoom = going < (own < 2 ? atOnce : atOnce - forOthers);
    if (hasRoom && !watched.going && now() >= watched.dueAt) void compare(key, question, asked, watched);
  };

  return {
    look(key, cluster, questions) {
      const ids = new Set<string>(questions.map((question) => question.id));
      const watching = clusters.get(key);
      for (const id of watching?.keys() ?? []) if (watching && !ids.has(id)) drop(watching, id);
      return new Map(questions.map((question) => [question.id, lookAt(key, cluster, question)]));
    },
    latest(key, id) {
      const watched = clusters.get(key)?.get(id);
      return watched && verdictOf(watched.tally, now());
    },
    forget(key) {
      for (const watched of clusters.get(key)?.values() ?? []) watched.going?.abort();
      clusters.delete(key);
    },
    stop() {
      for (const watching of clusters.values()) for (const watched of watching.values()) watched.going?.abort();
      clusters.clear();
    },
  };
}

/** Returns whether nothing has ever been read about the job's state. */
function isUnread({ tally }: Watched): boolean {
  return tally.chunks === 0;
}

function drop(watching: Map<string, Watched>, id: string): void {
  watching.get(id)?.going?.abort();
  watching.delete(id);
}

/**
 * Returns why a comparison is unusable, if it is. More entries stored than emitted means that a member did not count,
 * so the comparison proves nothing.
 */
function troubleIn(answer: Awaited<ReturnType<EngineJobs["checkSnapshot"]>>): string | undefined {
  if (!answer.known) return `nothing could be compared (${answer.reason})`;
  const { emitted, stored } = answer.value;
  return stored > emitted ? "its members' metrics count less than was stored" : undefined;
}
