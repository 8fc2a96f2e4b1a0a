/** Reduces the last window of samples to the few numbers that decisions use. A window with gaps yields none. */

import type { Bottleneck } from "../../../hazelcast/job-bottleneck.ts";
import {
  assessByAvailableSignals,
  hasBacklog,
  lagDecline,
  lagNoiseMillis,
  minCoverage,
} from "../model/load/assess-job-load.ts";
import {
  type CpuPoint,
  type LoadPoint,
  loadSampleIntervalMillis,
  maxSampleAgeMillis,
} from "../model/load/load-history.ts";
import type { JobInputs, RecommenderInputs } from "./recommender-types.ts";

export interface JobSummary extends Pick<JobInputs, "id" | "name"> {
  /** `Busy` is anything between keeping up and a lasting overload, such as catching up. */
  readonly state: "KeepingUp" | "Busy" | "Overloaded" | "Stalled";
  /** Whether the job runs as fast as it can, so that its throughput is its capacity. */
  readonly isSaturated: boolean;
  /** The seconds of lag gained per second. Undefined without watermarks. */
  readonly lagGrowth: number | undefined;
  /** Items per second in the later half of the window, because a change of load may lie in the earlier one. */
  readonly rate: number;
  readonly peakRate: number;
  readonly bottleneck: Bottleneck | undefined;
}

export interface WindowSummary {
  /** Only the jobs that have a complete window. */
  readonly jobs: readonly JobSummary[];
  readonly cpu:
    | (Pick<CpuPoint, "mean" | "busiest" | "garbageCollection"> & { readonly isSaturated: boolean })
    | undefined;
}

const lagGrowthLimits = { overload: 0.02, standstill: 0.95 } as const;
const saturatedCpu = 0.95;

/**
 * Returns a saturated job's input as a multiple of its capacity. While it gains s seconds of lag per second, it
 * processes 1 - s seconds of input.
 */
export const demandAt = (lagGrowth: number) => 1 / (1 - Math.min(lagGrowthLimits.standstill, lagGrowth));

export function summarizeWindow(inputs: RecommenderInputs): WindowSummary {
  const points = completeWindow(inputs, inputs.cpu);
  const pauses = points?.flatMap(({ garbageCollection }) => garbageCollection ?? []) ?? [];
  return {
    jobs: inputs.jobs.flatMap((job) => summarizeJob(inputs, job) ?? []),
    cpu: points && {
      mean: average(points.map(({ mean }) => mean)),
      busiest: average(points.map(({ busiest }) => busiest)),
      garbageCollection: pauses.length > 0 ? average(pauses) : undefined,
      isSaturated: points.every(({ mean }) => mean > saturatedCpu),
    },
  };
}

/** A sample that lacks a member counts as missing, because its totals would look like a drop in load. */
function completeWindow<Point extends Pick<LoadPoint, "at" | "members">>(
  { now, size, windowMillis }: RecommenderInputs,
  history: readonly Point[],
): Point[] | undefined {
  const points = history.filter(({ members }) => members === size);
  const latest = points.at(-1);
  if (!latest || Math.abs(now - latest.at) > maxSampleAgeMillis) return undefined;
  // The margin keeps the number of samples in a window from depending on the jitter of their times.
  const margin = loadSampleIntervalMillis / 2;
  const recent = points.filter(({ at }) => latest.at - at <= windowMillis + margin);
  const isLongEnough = points.some(({ at }) => latest.at - at >= windowMillis - margin);
  const needed = Math.max(3, (minCoverage * windowMillis) / loadSampleIntervalMillis);
  return isLongEnough && recent.length >= needed ? recent : undefined;
}

function summarizeJob(inputs: RecommenderInputs, job: JobInputs): JobSummary | undefined {
  const { id, name, history } = job;
  const execution = history?.points.at(-1)?.executionId;
  const measured = history?.points.filter(
    (each) => each.executionId === execution && each.itemsPerSecond !== undefined,
  );
  const points = completeWindow(inputs, measured ?? []);
  if (!points) return undefined;
  const [, late] = halves(points);
  const state = classify(inputs, job, points);
  return {
    id,
    name,
    state,
    isSaturated: state === "Overloaded" || (state === "Busy" && points.every(isFull)),
    lagGrowth: lagGrowth(points),
    rate: average(late.slice(1).map(({ itemsPerSecond = 0, latestRate = itemsPerSecond }) => latestRate)),
    peakRate: Math.max(...points.map(({ itemsPerSecond = 0 }) => itemsPerSecond)),
    bottleneck: usualBottleneck(late),
  };
}

function classify(
  { now, windowMillis, targetUtilization }: RecommenderInputs,
  job: JobInputs,
  points: readonly LoadPoint[],
): JobSummary["state"] {
  const { state } = assessByAvailableSignals({ history: job.history, previous: undefined, windowMillis, now });
  // An overload that has only just begun is no reason to add members, but it must prevent a scale-down.
  const [earlier] = halves(points);
  const usualLag = Math.max(...earlier.map(({ lagMillis = 0 }) => lagMillis));
  const isSlipping = points
    .slice(-2)
    .every((point) => isFull(point) && (point.lagMillis ?? Number.POSITIVE_INFINITY) > usualLag + lagNoiseMillis);
  if (state === "KeepingUp") return isSlipping ? "Busy" : "KeepingUp";
  const [early = 0, late = 0] = halves(points).map(lagGrowth);
  // The speed of catching up shows the utilization, which corrects a scale-up that was too small.
  const isAboveTarget = points.every(isFull) && demandAt(Math.min(early, late)) > 1.1 * targetUtilization;
  if (state === "CatchingUp" && isAboveTarget) return "Overloaded";
  if (state !== "FallingBehind" && !(state === "BackPressured" && job.takesSnapshots)) return "Busy";
  const hasWatermarkStopped = late >= lagGrowthLimits.standstill && !hasBacklog(points);
  if (hasWatermarkStopped || points.at(-1)?.itemsPerSecond === 0) return "Stalled";
  return isAboveTarget || Math.min(early, late) > lagGrowthLimits.overload ? "Overloaded" : "Busy";
}

function usualBottleneck(points: readonly LoadPoint[]): Bottleneck | undefined {
  const groups = Map.groupBy(points, ({ bottleneck }) => `${bottleneck?.limit?.kind} ${bottleneck?.stage}`);
  return [...groups.values()]
    .sort((a, b) => a.length - b.length)
    .at(-1)
    ?.at(-1)?.bottleneck;
}

function lagGrowth(points: readonly LoadPoint[]): number | undefined {
  const decline = lagDecline(points);
  return decline === undefined ? undefined : -decline;
}

/** The middle sample belongs to both halves. */
function halves<Point>(points: readonly Point[]): [Point[], Point[]] {
  const middle = Math.floor((points.length - 1) / 2);
  return [points.slice(0, middle + 1), points.slice(middle)];
}

const isFull = ({ slowStage }: LoadPoint) => slowStage !== undefined;
const average = (values: readonly number[]) => values.reduce((a, b) => a + b, 0) / values.length;
