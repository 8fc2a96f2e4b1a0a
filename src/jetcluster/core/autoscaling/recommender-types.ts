import type { AutoscalingStatus } from "../../../api/jetcluster/autoscaling-status.ts";
import type { AutoscalingReason } from "../../../api/reasons/autoscaling-reasons.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { CpuPoint, LoadHistory } from "../model/load/load-history.ts";

/** Everything that a recommendation depends on. */
export interface RecommenderInputs {
  readonly now: Millis;
  /** The odd size that the cluster has or is changing to. */
  readonly size: number;
  readonly minSize: number;
  readonly maxSize: number;
  /** From 0 to 1. */
  readonly targetUtilization: number;
  readonly windowMillis: Millis;
  readonly scaleDownDelayMillis: Millis;
  /** The last result, which is all that the recommender remembers. */
  readonly previous: AutoscalingStatus | undefined;
  /** True if the previous message may quote settings that have changed since. */
  readonly isSpecNew?: boolean;
  /** True during the pause after a scale-up whose pods could not start. */
  readonly isScaleUpWithdrawn?: boolean;
  /** Why the samples do not describe a steady cluster of this size. */
  readonly unsteady: string | undefined;
  readonly jobs: readonly JobInputs[];
  readonly cpu: readonly CpuPoint[];
  /** Predicts how full the fullest heap is at a size, after the loss of a member. Undefined without a measurement. */
  readonly heapShareAt: ((size: number) => number) | undefined;
  /** Returns why the planner would refuse a scale-down to this size. */
  readonly refusalAt: (size: number) => { readonly check: string; readonly observed: string } | undefined;
  /** Returns why the planner would refuse a scale-up to this size. */
  readonly scaleUpRefusalAt?: (size: number) => string | undefined;
}

export interface JobInputs {
  readonly id: string;
  readonly name: string;
  /** The engine does not say which jobs are batch jobs, but those have no use for snapshots. */
  readonly takesSnapshots: boolean;
  readonly isSuspended?: boolean;
  /** Undefined if the job is suspended or not sampled. */
  readonly history: LoadHistory | undefined;
}

export interface Decision {
  readonly recommendedMembers: number;
  readonly reason: AutoscalingReason;
  readonly message: string;
  /** What the numbers in the message measure. Absent if it has none that change from sample to sample. */
  readonly signal?: string;
  readonly job?: string;
  readonly stage?: string;
}

/** How full a heap may be. The gaps between these shares keep the size from alternating. */
export const heapShares = { beforeScaleUp: 0.7, afterScaleUp: 0.6, afterScaleDown: 0.5 } as const;

export const formatPercent = (share: number) => `${Math.round(100 * share)}%`;
export const formatRate = (itemsPerSecond: number) => `${Number(itemsPerSecond.toPrecision(3))} items/s`;
