/** Decides whether fewer members would be enough. Whatever is unknown counts against a scale-down. */

import { roundUpToOdd } from "../../../hazelcast/majority-arithmetic.ts";
import { capacityAt, type Evidence, hasState } from "./job-capacities.ts";
import { type Decision, formatPercent, formatRate, heapShares } from "./recommender-types.ts";
import type { JobSummary } from "./summarize-window.ts";

const maxCpuShare = 0.8;

/**
 * Returns the smallest size that has been enough since the delay began. A step removes at most half of the members, and
 * only two in a trial.
 */
export function decideScaleDown(evidence: Evidence): Decision {
  const { size, previous } = evidence;
  const lowest = Math.max(roundUpToOdd(Math.ceil(size / 2)), previous?.sufficientMembers ?? 0);
  for (let smaller = lowest; smaller < size - 2; smaller += 2) {
    const decision = judgeSize(evidence, smaller);
    if (decision.reason === "Underused" && isProven(evidence, smaller)) return decision;
  }
  return judgeSize(evidence, size - 2);
}

function judgeSize(evidence: Evidence, smaller: number): Decision {
  const { minSize, window } = evidence;
  const veto =
    missingSamples(evidence) ??
    (smaller < minSize ? keep(evidence, "The cluster has its minimum size, and no lasting overload.") : undefined) ??
    jobVeto(evidence, window.jobs, smaller) ??
    cpuVeto(evidence, smaller) ??
    safetyVeto(evidence, smaller, heapShares.afterScaleDown);
  if (veto) return veto;
  const use = (job: JobSummary) => utilization(evidence, job, smaller) ?? 0;
  const unproven = unprovenJob(evidence, smaller);
  const job = unproven ?? window.jobs.toSorted((a, b) => use(b) - use(a))[0];
  const findings = [
    ...(job && !unproven ? [describeUse(job, use(job), smaller)] : []),
    describeCpu(window.cpu?.busiest ?? 0),
    ...(unproven ? [`The capacity of the job ${unproven.name} is unknown, so ${smaller} members are a trial.`] : []),
  ];
  return {
    recommendedMembers: smaller,
    reason: "Underused",
    signal: job && !unproven ? "Capacity" : "Cpu",
    message: findings.join(" "),
    ...(job && { job: job.name }),
  };
}

/** Returns the size before the last scale-up, if that was ineffective and nothing else has come to need its members. */
export function sizeBeforeIneffectiveScaleUp(evidence: Evidence): number | undefined {
  const { previous, capacities, window, size, minSize } = evidence;
  const change = previous?.lastChange;
  if (!change) return undefined;
  const others = window.jobs.filter(({ id }) => {
    const capacity = capacities.get(id);
    return !(capacity && hasState(capacity, "ScaleUpIneffective") && capacity.time > change.time);
  });
  const smaller = Math.max(minSize, change.from);
  if (smaller >= size || others.length === window.jobs.length) return undefined;
  const veto =
    missingSamples(evidence) ??
    jobVeto(evidence, others, smaller) ??
    safetyVeto(evidence, smaller, heapShares.beforeScaleUp);
  return veto ? undefined : smaller;
}

function missingSamples(evidence: Evidence): Decision | undefined {
  const job = evidence.jobs.find(({ id }) => !evidence.window.jobs.some((each) => each.id === id));
  if (!job) return undefined;
  const message = `The job ${job.name} has not been seen running on all ${evidence.size} members for a whole window.`;
  return { ...observe(evidence, message), job: job.name };
}

function jobVeto(evidence: Evidence, jobs: readonly JobSummary[], size: number): Decision | undefined {
  for (const job of jobs) {
    if (job.state !== "KeepingUp")
      return { ...keep(evidence, `The job ${job.name} is working through a backlog.`), job: job.name };
    const use = utilization(evidence, job, size) ?? 0;
    if (use > evidence.targetUtilization)
      return { ...keep(evidence, describeUse(job, use, size), "Capacity"), job: job.name };
  }
  return undefined;
}

/** Returns the share of its capacity that the job would use, if known. A lower bound can only show that it fits. */
function utilization({ capacities, targetUtilization }: Evidence, job: JobSummary, size: number): number | undefined {
  if (job.peakRate === 0) return 0;
  const capacity = capacities.get(job.id);
  if (!capacity) return undefined;
  const use = job.peakRate / capacityAt(capacity, size);
  return hasState(capacity, "LowerBound") && use > targetUtilization ? undefined : use;
}

function unprovenJob(evidence: Evidence, size: number): JobSummary | undefined {
  return evidence.window.jobs.find((job) => utilization(evidence, job, size) === undefined);
}

function isProven(evidence: Evidence, size: number): boolean {
  return evidence.window.jobs.some(({ peakRate }) => peakRate > 0) && !unprovenJob(evidence, size);
}

/** Idle workers spin, so CPU use overstates the load. It is extrapolated only where no capacity is a better guide. */
function cpuVeto(evidence: Evidence, size: number): Decision | undefined {
  const { cpu } = evidence.window;
  if (!cpu) return observe(evidence, "The members have not all reported their CPU time for a whole window.");
  const expected = isProven(evidence, size) ? cpu.busiest : (cpu.busiest * evidence.size) / size;
  return expected > maxCpuShare
    ? keep(evidence, `${describeCpu(cpu.busiest)} That is too much for ${size} members.`, "Cpu")
    : undefined;
}

function safetyVeto(evidence: Evidence, size: number, maxHeapShare: number): Decision | undefined {
  const share = evidence.heapShareAt?.(size);
  if (share === undefined) return observe(evidence, "The members' heaps have not been measured.");
  if (share > maxHeapShare) {
    return keep(
      evidence,
      `After the loss of one of ${size} members, the data would fill ${formatPercent(share)} of a heap.`,
      "Heap",
    );
  }
  const refusal = evidence.refusalAt(size);
  return refusal === undefined
    ? undefined
    : keep(evidence, `A scale-down is not possible: ${refusal.observed}.`, refusal.check);
}

function describeUse({ name, peakRate }: JobSummary, use: number, size: number): string {
  return `The job ${name} peaks at ${formatRate(peakRate)}, which is ${formatPercent(use)} of its capacity with ${size} members.`;
}

const describeCpu = (busiest: number) => `The busiest member uses ${formatPercent(busiest)} of its CPU.`;
const keep = ({ size }: Evidence, message: string, signal?: string): Decision => ({
  recommendedMembers: size,
  reason: "RightSize",
  message,
  ...(signal && { signal }),
});
const observe = (evidence: Evidence, message: string): Decision => ({
  ...keep(evidence, message),
  reason: "Observing",
});
