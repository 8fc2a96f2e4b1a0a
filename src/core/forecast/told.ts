import { type EventReason, eventOf } from "../event-reason.ts";
import { clientAccess } from "../evidence/client-access.ts";
import { jobById, unfinishedJobs } from "../evidence/jobs.ts";
import type { NextWindow } from "../evidence/maintenance-windows.ts";
import type { JobFacts, Observation, PodFacts } from "../evidence/observation.ts";
import { ledgerOf } from "../plan/evidence.ts";
import type { Effect, Step, Warning } from "../plan/step.ts";

export type OpenWindow = Extract<NextWindow, { readonly name: string }>;

/** One step of the operator, as its event will report it. */
export interface ForecastStep {
  readonly reason: EventReason | Warning;
  readonly action: Effect["kind"];
  /** Pods that are added, removed or replaced. */
  readonly members: readonly string[];
  /** Jobs that the step suspends or resumes, or that stop together with all members. */
  readonly jobs: readonly string[];
  /**
   * Jobs that restart automatically from their last snapshot, because members join or leave, or because all members are
   * back.
   */
  readonly restarts: readonly string[];
  /** Whether clients are blocked during the step. */
  readonly clientsOut: boolean;
  /** Set for a stop that discards the state of jobs, maps and other data. */
  readonly losesState?: true;
  /** The maintenance window that the step waits for. */
  readonly window?: OpenWindow;
}

/** @returns undefined for a step without an event, which is either bookkeeping or already reported by a condition */
export function toldOf(
  step: Extract<Step, { readonly kind: "effect" }>,
  before: Observation,
  next: Observation,
): ForecastStep | undefined {
  const ledger = ledgerOf(before);
  const event = eventOf(step, ledger);
  if (!event) return undefined;
  const { operation, formedSize } = ledgerOf(next) ?? {};
  const { effect } = step;
  const stops = effect.kind === "Scale" && effect.to === 0;
  return {
    ...{ reason: event.reason, action: event.action },
    members: changedPods(before, next),
    jobs: stops ? unfinishedJobs(before).map(titleOf) : jobsOf(effect, before),
    restarts: stops ? [] : restartedJobs(effect, before, next),
    clientsOut: clientAccess(ledgerOf(next)) === "closed",
    ...(stops && formedSize !== undefined && !operation?.lossless && { losesState: true }),
  };
}

/** Returns the removed pods in reverse order, followed by the added pods. */
function changedPods({ pods: before }: Observation, { pods: now }: Observation): string[] {
  const gone = without(before, now).map(({ name }) => name);
  const come = without(now, before).map(({ name }) => name);
  return [...new Set([...gone.reverse(), ...come])];
}

function without(pods: readonly PodFacts[], others: readonly PodFacts[]): PodFacts[] {
  const uids = new Set(others.map(({ uid }) => uid));
  return pods.filter(({ uid }) => !uids.has(uid));
}

function jobsOf(effect: Effect, seen: Observation): string[] {
  const isOf = "job" in effect ? effect.job : undefined;
  return unfinishedJobs(seen)
    .filter(({ id }) => id === isOf)
    .map(titleOf);
}

/** A job without auto-scaling keeps running if members only join. */
function restartedJobs(effect: Effect, before: Observation, next: Observation): string[] {
  const leaves = without(before.pods, next.pods).length > 0;
  const joins = next.pods.length > before.pods.length;
  const isRunning = (seen: Observation, id: string) => jobById(seen, id)?.status === "RUNNING";
  return unfinishedJobs(next)
    .filter(({ id }) => isRunning(next, id) && !("job" in effect))
    .filter(({ id, autoScaling }) => !isRunning(before, id) || leaves || (joins && autoScaling !== false))
    .map(titleOf);
}

const titleOf = ({ id, name }: JobFacts) => name ?? id;
