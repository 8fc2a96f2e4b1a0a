/** The recent load of a cluster's jobs. It exists only in the operator's memory. */

import { defaultLoadWindowSeconds, statusLimit } from "../../../../api/common/validation-limits.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Bottleneck } from "../../../../hazelcast/job-bottleneck.ts";
import type { SourceLag } from "../../../../hazelcast/kafka/kafka-lag.ts";
import type { Millis } from "../../../../lib/millis.ts";

export const loadSampleIntervalMillis: Millis = 15_000;

/** The load of a job at one sample. */
export interface LoadPoint {
  /** When the operator took the sample, on its own clock. */
  readonly at: Millis;
  readonly executionId: string;
  /** Undefined at the first sample of an execution. */
  readonly itemsPerSecond: number | undefined;
  /** The fill of the fullest processor's input queues, from 0 to 1. */
  readonly queueFill: number;
  /** Undefined if the job has no watermark or is idle. */
  readonly lagMillis: Millis | undefined;
  readonly kafkaLag?: readonly SourceLag[] | undefined;
  /** The late events that this execution has dropped. Absent unless a stage counts them. */
  readonly lateEvents?: number | undefined;
  /** Defined exactly if a queue is full. */
  readonly slowStage: string | undefined;
  /** The number of members that reported metrics. This and the next two fields are recorded only for autoscaling. */
  readonly members?: number | undefined;
  /** The rate since the previous sample. `itemsPerSecond` is smoothed, and would understate a capacity just reached. */
  readonly latestRate?: number | undefined;
  readonly bottleneck?: Bottleneck | undefined;
}

/** The CPU use of all members between two samples, as shares of a member's limit. */
export interface CpuPoint {
  readonly at: Millis;
  readonly members: number;
  readonly mean: number;
  readonly busiest: number;
  /** The largest share of the time that any member spent on garbage collection. */
  readonly garbageCollection: number | undefined;
}

/** Returns the window of the load signals, or undefined if they are off. */
export function loadWindowMillis({ monitoring, autoscaling }: JetClusterSpec): Millis | undefined {
  const seconds = monitoring.loadSignals?.windowSeconds ?? (autoscaling && defaultLoadWindowSeconds);
  return seconds && 1_000 * seconds;
}

export interface LoadHistory {
  /** When this process began to sample the job. */
  readonly since: Millis;
  /** The samples of the last two windows, oldest first. A failed sample leaves a gap. */
  readonly points: readonly LoadPoint[];
}

/** The histories by job ID. */
export type LoadFacts = ReadonlyMap<string, LoadHistory>;

/** Two samples in a row may fail before the measurements count as missing. */
export const maxSampleAgeMillis: Millis = 3.5 * loadSampleIntervalMillis;

/** Returns the newest sample, unless it is too old to describe the present. */
export function currentLoad(history: LoadHistory | undefined, now: Millis): LoadPoint | undefined {
  const point = history?.points.at(-1);
  return point && Math.abs(now - point.at) <= maxSampleAgeMillis ? point : undefined;
}

/** A job that is restarting is included, so that it keeps its history. */
export function hasLoad({ status }: { readonly status: string }): boolean {
  return !["SUSPENDED", "SUSPENDED_EXPORTING_SNAPSHOT", "FAILED", "COMPLETED"].includes(status);
}

/** Selects the jobs to sample. The limit also bounds the size of the status and the number of metric series. */
export function jobsToSample<Job extends { readonly id: string; readonly status: string }>(
  jobs: readonly Job[],
): Job[] {
  return jobs
    .filter(hasLoad)
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .slice(0, statusLimit.jobs);
}
