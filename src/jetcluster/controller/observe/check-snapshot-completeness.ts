import type { EngineJobs, MemberTarget } from "../../../engine/jobs/client.ts";
import { comparedSnapshotCount } from "../../../engine/jobs/detect-lost-snapshot-entries.ts";
import type { ExecutionRecord } from "../../../engine/jobs/job-config-and-record-codec.ts";
import type { JobId } from "../../../engine/jobs/job-id.ts";
import type { Answer } from "../../../engine/known-or-unknown.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { SnapshotCompleteness } from "../../core/model/jobs/engine-job-facts.ts";
import {
  addComparison,
  addFinalSnapshot,
  completenessFromTally,
  isSmallSnapshot,
  newTally,
  requiredCompleteSnapshots,
  type SnapshotTally,
  tallyApplies,
} from "../../core/model/jobs/snapshot-completeness.ts";
import { snapshotCheckTiming } from "../timing.ts";
import { type BackgroundWork, beginBackgroundWork, type WorkOwner } from "./background-work-abort-signal.ts";

/**
 * Checks in the background whether the large snapshots of running jobs are complete. A reconcile reads the latest
 * results and starts the checks that are due. Most jobs have small snapshots, which need no check (see
 * docs/design/results.md#snapshot-check).
 */
export interface SnapshotSource {
  /** Returns the current result for each job without waiting. `jobs` must list all of the cluster's jobs. */
  observe(
    state: SnapshotState,
    cluster: SnapshotCluster,
    jobs: readonly SnapshotCheckRequest[],
  ): ReadonlyMap<JobId, SnapshotCompleteness>;
  /** Like `observe`, for one job whose record has not been reread. Returns undefined if the job is not tracked. */
  latest(state: SnapshotState, id: string): SnapshotCompleteness | undefined;
}

export interface SnapshotState extends WorkOwner {
  /** The jobs whose snapshots are checked, by job ID. */
  snapshotChecks?: Map<string, TrackedJob>;
}

export interface SnapshotCluster {
  readonly target: MemberTarget;
  readonly members: number;
}

export interface SnapshotCheckRequest {
  readonly id: JobId;
  readonly running: boolean;
  readonly keepsState: boolean | undefined;
  readonly intervalMillis: number | undefined;
  readonly record: Answer<ExecutionRecord | undefined>;
}

interface TrackedJob {
  tally: SnapshotTally;
  /** The earliest time of the next check. */
  dueAt: Millis;
  runningCheck: BackgroundWork | undefined;
}

/**
 * The maximum number of concurrent checks across all clusters. Each holds one connection and sends a few small requests
 * per second.
 */
const maxConcurrentChecks = 8;
/**
 * How many of the concurrent checks are reserved for other clusters once a cluster has two checks running. A check of
 * slow snapshots takes most of an hour.
 */
const slotsReservedForOthers = 4;

/**
 * @param now returns milliseconds since the epoch.
 * @param onChange called when a cluster's verdict changes, so that its status is updated soon.
 */
export function createSnapshotSource(
  jobs: Pick<EngineJobs, "checkSnapshot">,
  now: () => Millis,
  onChange: (key: string) => void,
): SnapshotSource {
  let runningChecks = 0;

  const runCheck = async (
    state: SnapshotState,
    request: SnapshotCheckRequest,
    target: MemberTarget,
    tracked: TrackedJob,
  ) => {
    const work = beginBackgroundWork(state);
    tracked.runningCheck = work;
    runningChecks += 1;
    const before = completenessFromTally(tracked.tally, now()).kind;
    try {
      await compareUntilKnown(request, target, tracked, work.signal);
    } finally {
      work.finish();
      runningChecks -= 1;
      tracked.runningCheck = undefined;
    }
    if (work.signal.aborted) return;
    const after = completenessFromTally(tracked.tally, now()).kind;
    tracked.dueAt =
      now() +
      (after === "Complete" ? snapshotCheckTiming.recheckCompleteMillis : snapshotCheckTiming.recheckIncompleteMillis);
    if (after !== before) onChange(state.key);
  };

  /** Checks consecutive snapshots until there is a verdict or a comparison fails. */
  const compareUntilKnown = async (
    request: SnapshotCheckRequest,
    target: MemberTarget,
    tracked: TrackedJob,
    signal: AbortSignal,
  ) => {
    const intervals =
      (requiredCompleteSnapshots + 2) * (request.intervalMillis ?? snapshotCheckTiming.defaultSnapshotIntervalMillis);
    const watch = {
      snapshots: requiredCompleteSnapshots,
      watchMillis: intervals + snapshotCheckTiming.metricsReadMillis,
    };
    do {
      const response = await jobs.checkSnapshot(target, request.id, watch, signal);
      if (signal.aborted) return;
      const problem = comparisonProblem(response);
      if (!response.known || problem !== undefined) {
        tracked.tally = { ...tracked.tally, problem };
        return;
      }
      const { emitted, stored } = response.value;
      tracked.tally = addComparison(
        tracked.tally,
        { emitted, stored, snapshots: comparedSnapshotCount(response.value) },
        now(),
      );
    } while (completenessFromTally(tracked.tally, now()).kind === "Unchecked");
  };

  const evaluateJob = (
    state: SnapshotState,
    { target, members }: SnapshotCluster,
    request: SnapshotCheckRequest,
  ): SnapshotCompleteness => {
    state.snapshotChecks ??= new Map();
    const trackedJobs = state.snapshotChecks;
    const found = trackedJobs.get(request.id);
    const { record } = request;
    if (!record.known) {
      const tracked = found ?? trackUnreadableJob(`its record could not be read (${record.reason})`, members);
      trackedJobs.set(request.id, tracked);
      return completenessFromTally(tracked.tally, now());
    }
    const before = found && isUnread(found) ? undefined : found;
    if (!before) trackedJobs.delete(request.id);
    const stats = record.value?.snapshot?.stats;
    if (request.keepsState === false || !stats) return { kind: "Small", chunks: 0 };
    const size = { chunks: stats.chunks, members };
    if (before && !request.running) return evaluateFinalSnapshot(before, { ...size, keys: stats.keys }, now());
    if (isSmallSnapshot(size)) {
      stopTracking(trackedJobs, request.id);
      return { kind: "Small", chunks: size.chunks };
    }
    const tracked = trackAtSize(trackedJobs, request.id, size, now());
    if (request.running) startCheckIfDue(state, request, target, tracked);
    return completenessFromTally(tracked.tally, now());
  };

  /**
   * Tracks a job whose execution record could not be read. The job counts as unchecked from now, so that the operator
   * does not wait forever for a result.
   */
  const trackUnreadableJob = (problem: string, members: number): TrackedJob => ({
    dueAt: now(),
    runningCheck: undefined,
    tally: { ...newTally({ chunks: 0, members }, now()), problem },
  });

  const startCheckIfDue = (
    state: SnapshotState,
    request: SnapshotCheckRequest,
    target: MemberTarget,
    tracked: TrackedJob,
  ) => {
    const { intervalMillis } = request;
    if (intervalMillis !== undefined && intervalMillis > snapshotCheckTiming.maxSnapshotIntervalMillis) {
      tracked.tally = { ...tracked.tally, problem: `its snapshots are ${intervalMillis / 1_000} s apart` };
      return;
    }
    const clusterChecks = [...(state.snapshotChecks?.values() ?? [])].filter((each) => each.runningCheck).length;
    const hasFreeSlot =
      runningChecks < (clusterChecks < 2 ? maxConcurrentChecks : maxConcurrentChecks - slotsReservedForOthers);
    if (hasFreeSlot && !tracked.runningCheck && now() >= tracked.dueAt) void runCheck(state, request, target, tracked);
  };

  return {
    observe(state, cluster, requests) {
      const ids = new Set<string>(requests.map((request) => request.id));
      const trackedJobs = state.snapshotChecks;
      for (const id of trackedJobs?.keys() ?? []) if (trackedJobs && !ids.has(id)) stopTracking(trackedJobs, id);
      return new Map(requests.map((request) => [request.id, evaluateJob(state, cluster, request)]));
    },
    latest(state, id) {
      const tracked = state.snapshotChecks?.get(id);
      return tracked && completenessFromTally(tracked.tally, now());
    },
  };
}

/** Continues the job's tally if it still applies to a snapshot of this size, and otherwise begins a new one. */
function trackAtSize(
  trackedJobs: Map<string, TrackedJob>,
  id: string,
  size: Readonly<Record<"chunks" | "members", number>>,
  now: Millis,
): TrackedJob {
  const before = trackedJobs.get(id);
  if (before && tallyApplies(before.tally, size)) return before;
  stopTracking(trackedJobs, id);
  const tracked = { tally: newTally(size, now), dueAt: now, runningCheck: undefined };
  trackedJobs.set(id, tracked);
  return tracked;
}

/** A job that is not running takes no more snapshots, so its verdict rests on the comparisons made while it ran. */
function evaluateFinalSnapshot(
  tracked: TrackedJob,
  { keys, ...size }: Readonly<Record<"chunks" | "members" | "keys", number>>,
  now: Millis,
): SnapshotCompleteness {
  // No further snapshot can be compared, and a save would take the check's connection for a client's.
  tracked.runningCheck?.abort();
  tracked.tally = addFinalSnapshot(tracked.tally, keys);
  const verdict = completenessFromTally(tracked.tally, now);
  if (verdict.kind !== "Complete" || tallyApplies(tracked.tally, size)) return verdict;
  return { kind: "Unchecked", chunks: size.chunks, why: "its members have changed", since: now };
}

/** Returns whether nothing has ever been read about the job's state. */
function isUnread({ tally }: TrackedJob): boolean {
  return tally.chunks === 0;
}

function stopTracking(trackedJobs: Map<string, TrackedJob>, id: string): void {
  trackedJobs.get(id)?.runningCheck?.abort();
  trackedJobs.delete(id);
}

/**
 * Returns why a comparison of a snapshot's emitted and stored entry counts is unusable, or undefined if it is usable.
 * If more entries were stored than emitted, a member did not count what it emitted, so the comparison proves nothing.
 */
function comparisonProblem(response: Awaited<ReturnType<EngineJobs["checkSnapshot"]>>): string | undefined {
  if (!response.known) return `its entry counts could not be compared (${response.reason})`;
  const { emitted, stored } = response.value;
  return stored > emitted ? "the members' metrics report fewer entries than were stored" : undefined;
}
