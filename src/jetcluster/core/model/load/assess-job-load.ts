/** Decides from a window of samples whether a job keeps up with its input. */

import { backlogThreshold, silentSource, totalLag } from "../../../../hazelcast/kafka/kafka-lag.ts";
import type { Millis } from "../../../../lib/millis.ts";
import {
  currentLoad,
  type LoadHistory,
  type LoadPoint,
  loadSampleIntervalMillis,
  maxSampleAgeMillis,
} from "./load-history.ts";

/**
 * `BackPressured` means full queues without a watermark lag. Only the lag distinguishes overload from a batch job or
 * from a job that works through a backlog, because those run as fast as their slowest stage too.
 */
const loadStates = ["KeepingUp", "CatchingUp", "FallingBehind", "BackPressured", "Unknown"] as const;
export type LoadState = (typeof loadStates)[number];

export interface LoadVerdict {
  readonly state: LoadState;
  readonly slowStage?: string;
}

export interface LoadInputs {
  /** Undefined if sampling has not begun. */
  readonly history: LoadHistory | undefined;
  /** What the status says now. It provides hysteresis, and bridges a restart of the operator or the job. */
  readonly previous: { readonly state: string; readonly slowStage?: string } | undefined;
  readonly windowMillis: Millis;
  readonly now: Millis;
}

const unknown: LoadVerdict = { state: "Unknown" };

/** The share of the expected samples that a window must have. */
export const minCoverage = 2 / 3;

/**
 * The share of samples with a full queue above which a job is overloaded, and the speeds at which the lag must fall for
 * it to be catching up or grow for it to be falling behind, in seconds per second. Clearing takes more evidence, so that
 * a borderline job does not flap.
 */
const thresholds = {
  toRaise: { fullShare: 0.5, lagDecline: 0.01, lagGrowth: 0.02 },
  toClear: { fullShare: 0.25, lagDecline: 0.05, lagGrowth: 0.005 },
} as const;

/** A steady lag is high above the first limit. If the queues are never seen to drain, it is high above the second. */
const highLagMillis = { mostlyFull: 60_000, alwaysFull: 5_000 } as const;

/** A lag that grows almost as fast as time passes belongs to a watermark that stands still, as it does without input. */
const standstillGrowth = 0.8;

/** A healthy job's lag varies by this much. */
export const lagNoiseMillis: Millis = 2_000;

/** A slow source fills no queue, so a job that has input counts as keeping up only if it has a lag to show that. */
export function assessJobLoad(inputs: LoadInputs): LoadVerdict {
  const verdict = assessByAvailableSignals(inputs);
  const points = inputs.history?.points ?? [];
  const hasLag = points.some(({ lagMillis, kafkaLag }) => lagMillis !== undefined || kafkaLag);
  const hasInput = points.some(({ itemsPerSecond = 0 }) => itemsPerSecond > 0);
  return verdict.state === "KeepingUp" && hasInput && !hasLag ? unknown : verdict;
}

/** Without a lag, this takes empty queues for keeping up. Autoscaling needs that, or it could never shrink such a job's cluster. */
export function assessByAvailableSignals(inputs: LoadInputs): LoadVerdict {
  const { history, windowMillis, now } = inputs;
  const latest = currentLoad(history, now);
  if (!history || !latest) {
    return !history || now - history.since <= maxSampleAgeMillis ? previousVerdict(inputs) : unknown;
  }
  if (silentSource(latest.kafkaLag) !== undefined) return unknown;
  // A restart interrupts the lag's trend, so samples of earlier executions say nothing about this one.
  const execution = history.points.filter(({ executionId }) => executionId === latest.executionId);
  const points = execution.filter(({ at }) => latest.at - at <= windowMillis);
  if (latest.at - (execution[0]?.at ?? latest.at) < windowMillis) return beforeFullWindow(inputs, points);
  const hasGaps = points.length < (minCoverage * windowMillis) / loadSampleIntervalMillis;
  return hasGaps ? unknown : assessWindow(points, inputs.previous);
}

function previousVerdict({ previous }: LoadInputs): LoadVerdict {
  const state = loadStates.find((each) => each === previous?.state) ?? "Unknown";
  return { state, ...(previous?.slowStage !== undefined && { slowStage: previous.slowStage }) };
}

/**
 * Keeps the previous verdict until a whole window has been sampled. A job that keeps restarting never completes a
 * window, so its verdict would otherwise stay forever.
 */
function beforeFullWindow(inputs: LoadInputs, points: readonly LoadPoint[]): LoadVerdict {
  const executions = new Set(inputs.history?.points.map(({ executionId }) => executionId));
  const previous = executions.size > 2 ? unknown : previousVerdict(inputs);
  if (previous.state !== "Unknown") return previous;
  // The first sample may precede the engine's first measurement of the queues.
  return points.length >= 2 && !points.some(isFull) && !hasBacklog(points) ? { state: "KeepingUp" } : unknown;
}

const isFull = ({ slowStage }: LoadPoint) => slowStage !== undefined;

function assessWindow(points: readonly LoadPoint[], previous: LoadInputs["previous"]): LoadVerdict {
  const wasFull = previous?.slowStage !== undefined;
  const wasBehind = previous?.state === "FallingBehind";
  const limits = thresholds[wasBehind ? "toClear" : "toRaise"];
  const full = points.filter(isFull);
  const isMostlyFull = full.length > points.length * thresholds[wasFull ? "toClear" : "toRaise"].fullShare;
  if (hasBacklog(points)) {
    const state = (lagDecline(points) ?? 0) > limits.lagDecline ? "CatchingUp" : "FallingBehind";
    return { state, ...(isMostlyFull && { slowStage: usualSlowStage(full, previous?.slowStage) }) };
  }
  if (isMostlyFull) return assessFullQueues(points, previous);
  // The job may have other sources than Kafka.
  return { state: lagGrowsSteadily(points, limits.lagGrowth) ? "FallingBehind" : "KeepingUp" };
}

function assessFullQueues(points: readonly LoadPoint[], previous: LoadInputs["previous"]): LoadVerdict {
  const wasBehind = previous?.state === "FallingBehind";
  const limits = thresholds[wasBehind ? "toClear" : "toRaise"];
  const full = points.filter(isFull);
  const slowStage = usualSlowStage(full, previous?.slowStage);
  const decline = lagDecline(points);
  if (decline === undefined) return { state: "BackPressured", slowStage };
  if (decline > limits.lagDecline) return { state: "CatchingUp", slowStage };
  // A job that has caught up has a steady lag while its last full samples leave the window.
  const isOverloaded = wasBehind || (full.length > points.length * thresholds.toRaise.fullShare && endsFull(points));
  // A fast job takes its input in bursts, so its queues are often full although it keeps up.
  const highLag = highLagMillis[wasBehind || points.every(isFull) ? "alwaysFull" : "mostlyFull"];
  const isLate = -decline > limits.lagGrowth || full.every(({ lagMillis = highLag }) => lagMillis >= highLag);
  return (isOverloaded && isLate) || lagGrowsSteadily(points, limits.lagGrowth)
    ? { state: "FallingBehind", slowStage }
    : { state: "KeepingUp" };
}

/**
 * Detects overload that fills no queue, such as a slow source. The lag of a windowed job is a sawtooth, so the lowest
 * lag must rise in each third of the window, and end above the highest lag of the first.
 */
function lagGrowsSteadily(points: readonly LoadPoint[], minGrowth: number): boolean {
  const lags = points.flatMap(({ lagMillis, itemsPerSecond }) => (itemsPerSecond === 0 ? [] : (lagMillis ?? [])));
  const third = Math.floor(lags.length / 3);
  if (lags.length < points.length || third === 0) return false;
  const early = lags.slice(0, third);
  const middle = lags.slice(third, -third);
  const late = lags.slice(-third);
  const spanMillis = (points.at(-third)?.at ?? 0) - (points[0]?.at ?? 0);
  const rises = [Math.min(...middle) - Math.min(...early), Math.min(...late) - Math.min(...middle)] as const;
  return (
    Math.min(...rises) > (minGrowth * spanMillis) / 2 &&
    rises[0] + rises[1] < standstillGrowth * spanMillis &&
    Math.min(...late) > Math.max(...early) + lagNoiseMillis
  );
}

const endsFull = (points: readonly LoadPoint[]) => points.slice(-1).some(isFull);

/** Returns the stage that was slow most often. The previous one stays unless another was slow twice as often. */
function usualSlowStage(full: readonly LoadPoint[], previous: string | undefined): string {
  const scores = [...Map.groupBy(full, ({ slowStage = "" }) => slowStage)].map(([stage, { length }]) => ({
    stage,
    score: stage === previous ? 2 * length : length,
  }));
  return scores.sort((a, b) => b.score - a.score)[0]?.stage ?? "";
}

/** Whether Kafka has had more than five seconds of input waiting in most of the later half of the window. */
export function hasBacklog(points: readonly LoadPoint[]): boolean {
  const late = points.slice(Math.floor(points.length / 2)).filter(({ kafkaLag }) => totalLag(kafkaLag) !== undefined);
  const high = late.filter(
    ({ kafkaLag, itemsPerSecond = 0 }) => (totalLag(kafkaLag) ?? 0) > backlogThreshold(itemsPerSecond),
  );
  return high.length > 0.75 * late.length;
}

/**
 * Returns by how many seconds the lag falls per second, or undefined if most samples have no lag. A backlog in Kafka takes
 * precedence, because a watermark stands still while one partition waits for its turn.
 */
export function lagDecline(points: readonly LoadPoint[]): number | undefined {
  const records = backlogDecline(points);
  if (records === undefined) return medianDecline(points, ({ lagMillis }) => lagMillis);
  const rates = points.flatMap(({ itemsPerSecond }) => itemsPerSecond ?? []);
  const input = rates.reduce((a, b) => a + b, 0) / Math.max(1, rates.length) - records;
  // A replay may have no new input at all.
  return records === 0 ? 0 : records / Math.max(input, records / 100);
}

/** In records per second. */
function backlogDecline(points: readonly LoadPoint[]): number | undefined {
  const perMilli = hasBacklog(points) ? medianDecline(points, ({ kafkaLag }) => totalLag(kafkaLag)) : undefined;
  return perMilli && 1_000 * perMilli;
}

/** @returns undefined unless a backlog in Kafka is shrinking */
export function secondsToCatchUp({ points }: LoadHistory, windowMillis: Millis): number | undefined {
  const latest = points.at(-1);
  const decline = backlogDecline(points.filter(({ at }) => (latest?.at ?? 0) - at <= windowMillis)) ?? 0;
  return decline > 0 ? Math.round((totalLag(latest?.kafkaLag) ?? 0) / decline) : undefined;
}

/** Takes the slopes between samples that are half a window apart, because the lag of a windowed job is a sawtooth. */
function medianDecline(
  points: readonly LoadPoint[],
  lagOf: (point: LoadPoint) => number | undefined,
): number | undefined {
  const lags = points.flatMap((point) => {
    const lag = lagOf(point);
    return lag === undefined ? [] : [{ at: point.at, lag }];
  });
  if (2 * lags.length <= points.length) return undefined;
  const distance = Math.ceil(lags.length / 2);
  const declines = lags.flatMap((early, index) => {
    const late = lags[index + distance];
    return late && late.at > early.at ? [(early.lag - late.lag) / (late.at - early.at)] : [];
  });
  return declines.sort((a, b) => a - b)[Math.floor(declines.length / 2)];
}
