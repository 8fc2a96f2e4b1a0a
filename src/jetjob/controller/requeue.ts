/** Decides when the next reconcile of a JetJob runs, and how deeply it observes. */

import { type JobBlockReason, jobBlockReasons } from "../../api/reasons/job-reasons.ts";
import { type GrowingInterval, pollInterval } from "../../runtime/poll-interval.ts";
import type { Rollout } from "../core/ledger/rollout-record.ts";
import type { JobObservation } from "../core/model/observation.ts";
import type { JobEffect, JobStep } from "../core/plan/step/step.ts";
import {
  afterEffectMillis,
  deepWaitMillis,
  idleMillis,
  pausedPolling,
  podPolling,
  runningPolling,
  waitingMillis,
} from "./timing.ts";

/** These waits end with a watch event or at a known time, or they are expected to take long. */
const slowWaits: readonly JobBlockReason[] = ["ClusterBusy", "ClusterStopped", "EngineUpgradePending", "HeldByCluster"];

/** What the process knows beyond the observation. */
export interface Activity {
  /** When it last executed an effect for this JetJob, in milliseconds since the epoch. */
  readonly lastEffectAt: number | undefined;
  /** The number of JetJobs for which `pollsWithoutLock` holds. */
  readonly pollingJobs: number;
}

/** Returns how long to wait before the next reconcile, unless a watch event comes first. */
export function requeueMillis(observation: JobObservation, step: JobStep, activity: Activity): number {
  if (step.kind === "done") return idleMillis;
  if (step.kind === "effect") return millisAfterEffect(observation, step.effect);
  const { check } = step.for;
  if (jobBlockReasons[check].resolution === "NeedsUser" || slowWaits.includes(check)) return idleMillis;
  const rollout = rolloutOf(observation);
  const polling = rollout && pollingFor(observation, step, activity);
  if (!rollout || !polling) return waitingMillis;
  const waited = observation.now - Math.max(Date.parse(rollout.stepStartedAt), activity.lastEffectAt ?? 0);
  return pollInterval(polling, waited);
}

function millisAfterEffect({ engine }: JobObservation, effect: JobEffect): number {
  if (effect.kind === "WriteLedger") return 0;
  if (effect.kind === "Suspend") return pausedPolling.minMillis;
  // The engine confirms the cancellation of a suspended job only when that job has ended.
  const canceled = effect.kind === "Cancel" && engine.known && engine.jobs.find(({ id }) => id === effect.jobId);
  return canceled && canceled.status === "SUSPENDED" ? 0 : afterEffectMillis;
}

function pollingFor(
  observation: JobObservation,
  step: JobStep,
  { pollingJobs }: Activity,
): GrowingInterval | undefined {
  if (isReplacingJob(observation)) return pausedPolling;
  if (rolloutOf(observation)?.step === "Copying") return podPolling;
  if (!pollsWithoutLock(observation, step)) return undefined;
  const { ledger } = observation;
  const polling = ledger.kind === "ledger" && ledger.ledger.saved ? podPolling : runningPolling;
  return { ...polling, minMillis: polling.minMillis * Math.max(1, pollingJobs) };
}

const polledWaits: readonly JobBlockReason[] = ["Preparing", "Verifying", "ClusterUnavailable"];

/** Any number of JetJobs can prepare or verify a revision at the same time, so they share one rate of polls. */
export function pollsWithoutLock(observation: JobObservation, step: JobStep): boolean {
  const at = rolloutOf(observation)?.step;
  return (at === "Preparing" || at === "Verifying") && step.kind === "wait" && polledWaits.includes(step.for.check);
}

/** Returns whether the rollout is between the suspension of the old job and the arrival of the new one. */
export function isReplacingJob(observation: JobObservation): boolean {
  const { engine } = observation;
  const at = rolloutOf(observation)?.step;
  return at === "Canceling" || at === "Submitting" || (at === "Copying" && engine.known && engine.copy !== undefined);
}

/** Another effect usually follows these without a wait. */
const leadingEffects: readonly JobEffect["kind"][] = [
  "AddFinalizer",
  "WriteLedger",
  "Cancel",
  "Submit",
  "DeleteHelper",
];

/** Only a deep observation shows that these waits are over. */
const deepWaits: readonly JobBlockReason[] = ["ClusterUnavailable", "Canceling"];

/** If the next step is probably an effect, a routine observation would only delay the deep one that it needs. */
export function expectsEffect(observation: JobObservation, step: JobStep, { lastEffectAt = 0 }: Activity): boolean {
  if (step.kind === "effect") return leadingEffects.includes(step.effect.kind);
  const isAboutToEnd =
    step.kind === "wait" && deepWaits.includes(step.for.check) && observation.now - lastEffectAt < deepWaitMillis;
  return isAboutToEnd && isReplacingJob(observation);
}

function rolloutOf({ ledger }: JobObservation): Rollout | undefined {
  return ledger.kind === "ledger" ? ledger.ledger.rollout : undefined;
}
