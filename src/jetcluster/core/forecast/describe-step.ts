/** Describes a simulated step for the user: which members, jobs and clients it affects. */

import type { EventReason } from "../../../api/reasons/cluster-events.ts";
import type { JobFacts } from "../model/jobs/engine-job-facts.ts";
import { unfinishedJobs } from "../model/jobs/job-status-queries.ts";
import { clientAccess } from "../model/membership/when-clients-may-connect.ts";
import type { Observation } from "../model/observation.ts";
import { observedLedger } from "../model/observed-ledger.ts";
import type { PodFacts } from "../model/pods/pod-facts.ts";
import type { NextWindow } from "../model/spec/maintenance-windows.ts";
import { type Effect, type Step, targetJobIds, type Warning } from "../plan/step/step.ts";
import { eventForEffect } from "../status/events-for-effects.ts";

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
export function describeStep(
  step: Extract<Step, { readonly kind: "effect" }>,
  before: Observation,
  next: Observation,
): ForecastStep | undefined {
  const ledger = observedLedger(before);
  const event = eventForEffect(step, ledger);
  if (!event) return undefined;
  const { operation, formedSize } = observedLedger(next) ?? {};
  const { effect } = step;
  const stops = effect.kind === "Scale" && effect.to === 0;
  return {
    reason: event.reason,
    action: event.action,
    members: changedPods(before, next),
    jobs: stops ? unfinishedJobs(before).map(displayName) : targetedJobs(effect, before),
    restarts: stops ? [] : restartedJobs(effect, before, next),
    clientsOut: clientAccess(observedLedger(next)) === "closed",
    ...(stops && formedSize !== undefined && !operation?.lossless && { losesState: true }),
  };
}

/** Returns the removed pods in reverse order, followed by the added pods. */
function changedPods({ pods: before }: Observation, { pods: now }: Observation): string[] {
  const removed = without(before, now).map(({ name }) => name);
  const added = without(now, before).map(({ name }) => name);
  return [...new Set([...removed.reverse(), ...added])];
}

function without(pods: readonly PodFacts[], others: readonly PodFacts[]): PodFacts[] {
  const uids = new Set(others.map(({ uid }) => uid));
  return pods.filter(({ uid }) => !uids.has(uid));
}

function targetedJobs(effect: Effect, observation: Observation): string[] {
  return unfinishedJobs(observation)
    .filter(({ id }) => targetJobIds(effect).includes(id))
    .map(displayName);
}

/** A job without auto-scaling keeps running if members only join. */
function restartedJobs(effect: Effect, before: Observation, next: Observation): string[] {
  const leaves = without(before.pods, next.pods).length > 0;
  const joins = next.pods.length > before.pods.length;
  const wasRunning = new Set(unfinishedJobs(before).flatMap(({ id, status }) => (status === "RUNNING" ? [id] : [])));
  return unfinishedJobs(next)
    .filter(({ status }) => status === "RUNNING" && !("job" in effect))
    .filter(({ id, autoScaling }) => !wasRunning.has(id) || leaves || (joins && autoScaling !== false))
    .map(displayName);
}

const displayName = ({ id, name }: JobFacts) => name ?? id;
