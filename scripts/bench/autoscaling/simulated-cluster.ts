/** A model of a cluster with one streaming job. Load is measured in members: a load of 3 saturates three members. */

import {
  type CpuPoint,
  type LoadPoint,
  loadSampleIntervalMillis,
} from "../../../src/jetcluster/core/model/load/load-history.ts";
import { windowMillis } from "./settings.ts";

export interface Scenario {
  readonly minutes: number;
  readonly job: keyof typeof cpuCurves;
  readonly loadAt: (minute: number) => number;
  /** The most load that the job can process at any size, as with a shared service. */
  readonly ceiling?: number;
  readonly faultAt?: (minute: number) => "MissingSample" | "OperatorDown" | undefined;
  /** Returns the factor by which a measurement is wrong. */
  readonly noise?: () => number;
}

interface Signals {
  readonly now: number;
  readonly size: number;
  readonly isChanging: boolean;
  /** The CPU use that the metrics server reports, which has no gaps. */
  readonly cpuNow: number;
  /** Undefined while the operator is down. */
  readonly samples: { readonly job: readonly LoadPoint[]; readonly cpu: readonly CpuPoint[] } | undefined;
}

/** Returns the size that the cluster should have. */
export type Policy = (signals: Signals) => number;

export interface Outcome {
  readonly memberHours: number;
  readonly changes: readonly { readonly minute: number; readonly to: number }[];
  readonly lagSeconds: readonly number[];
}

/** The CPU use that a 5.7.0 member with half a core had at 0, 10, 50, 90 and 100% of a job's capacity. */
const cpuCurves = { computing: [0.13, 0.36, 0.72, 1, 1], blocking: [0.14, 0.14, 0.2, 0.24, 0.18] } as const;
const curveUtilizations = [0, 0.1, 0.5, 0.9, 1];

export const stepsPerMinute = 60_000 / loadSampleIntervalMillis;
const itemsPerMember = 1_000;

/** A change takes 90 seconds, and the job stands still for the last 30 of them. */
const changeSteps = { total: 6, paused: 2 } as const;

export function simulate(scenario: Scenario, policy: Policy, initialSize = 3): Outcome {
  const backlog = createBacklog();
  const sample = createSampler(scenario);
  const outcome = { memberHours: 0, changes: [] as Outcome["changes"][number][], lagSeconds: [] as number[] };
  let size = initialSize;
  let running = initialSize;
  let stepsLeft = 0;
  for (let step = 0; step < scenario.minutes * stepsPerMinute; step++) {
    const minute = step / stepsPerMinute;
    const now = step * loadSampleIntervalMillis;
    const isChanging = stepsLeft > 0;
    const isPaused = isChanging && stepsLeft <= changeSteps.paused;
    const { processed, lagMillis } = backlog(
      scenario.loadAt(minute),
      isPaused ? 0 : Math.min(running, scenario.ceiling ?? running),
    );
    const cpuNow = cpuAt(scenario.job, processed / running);
    const samples = sample(
      now,
      isChanging ? undefined : { size, processed, lagMillis, cpuNow, execution: outcome.changes.length },
    );
    outcome.memberHours += Math.max(size, running) / stepsPerMinute / 60;
    outcome.lagSeconds.push(lagMillis / 1_000);
    const to = policy({ now, size, isChanging, cpuNow, samples });
    if (isChanging && --stepsLeft === 0) running = size;
    if (!isChanging && to !== size) {
      outcome.changes.push({ minute, to });
      size = to;
      stepsLeft = changeSteps.total;
    }
  }
  return outcome;
}

/** Input is processed in order, so the lag is the age of the oldest input that is left. */
function createBacklog() {
  const input: number[] = [];
  let oldest = 0;
  let done = 0;
  return (load: number, capacity: number) => {
    input.push(load);
    done += capacity;
    while (done >= (input[oldest] ?? Number.POSITIVE_INFINITY)) done -= input[oldest++] ?? 0;
    const unused = oldest === input.length ? done : 0;
    done -= unused;
    return {
      processed: capacity - unused,
      lagMillis: (input.length - oldest - done / (input[oldest] ?? 1)) * loadSampleIntervalMillis,
    };
  };
}

type Truth = Readonly<Record<"size" | "processed" | "lagMillis" | "cpuNow" | "execution", number>>;

function createSampler({ faultAt, noise = () => 1 }: Scenario) {
  let samples: Signals["samples"];
  return (at: number, truth: Truth | undefined) => {
    const fault = faultAt?.(at / 60_000);
    samples = fault === "OperatorDown" ? undefined : (samples ?? { job: [], cpu: [] });
    if (!samples || fault || !truth) return samples;
    const isFull = truth.lagMillis > 1_000;
    const point = {
      at,
      members: truth.size,
      executionId: String(truth.execution),
      itemsPerSecond: truth.processed * itemsPerMember * noise(),
      queueFill: isFull ? 1 : 0,
      lagMillis: truth.lagMillis + 2_000 * noise(),
      slowStage: isFull ? "enrich" : undefined,
    };
    const mean = Math.min(1, truth.cpuNow * noise());
    const cpu = { at, members: truth.size, mean, busiest: Math.min(1, 1.05 * mean), garbageCollection: 0 };
    const isKept = (each: { readonly at: number }) => at - each.at <= 2 * windowMillis;
    samples = { job: [...samples.job.filter(isKept), point], cpu: [...samples.cpu.filter(isKept), cpu] };
    return samples;
  };
}

function cpuAt(job: Scenario["job"], utilization: number): number {
  const index = Math.max(
    0,
    curveUtilizations.slice(0, -1).findLastIndex((each) => each <= utilization),
  );
  const [from = 0, to = 1] = curveUtilizations.slice(index);
  const [low = 0, high = 1] = cpuCurves[job].slice(index);
  return low + ((high - low) * (utilization - from)) / (to - from);
}
