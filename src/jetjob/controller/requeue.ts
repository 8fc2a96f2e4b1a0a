/** Decides when the next reconcile of a JetJob runs, and how deeply it observes. */

import { type JobBlockReason, jobBlockReasons } from "../../api/reasons/job-reasons.ts";
import type { Rollout } from "../core/ledger/ledger.ts";
import type { JobObservation } from "../core/model/observation.ts";
import type { JobEffect, JobStep } from "../core/plan/step/step.ts";

/** A change of the cluster's status also triggers a reconcile, so most changes of a job are noticed sooner. */
export const idleMillis = 10_000;

const waitingMillis = 1_000;

/** The time that the engine or the cache gets to show an effect, so that the effect is rarely repeated. */
const afterEffectMillis = 50;

/** A poll interval starts at `minMillis`, and grows so that it prolongs a long wait by at most `share` of it. */
interface Polling {
  readonly minMillis: number;
  readonly share: number;
}

/** While the job is being replaced, every poll interval adds to the pause of its output. */
const pausedPolling: Polling = { minMillis: 20, share: 0.02 };

/** A helper pod takes seconds to start, and more frequent polls would compete with it for the CPU. */
const podPolling: Polling = { minMillis: 50, share: 0.02 };

/** While a job is running, a poll interval adds only to the duration of the rollout. */
const runningPolling: Polling = { minMillis: 100, share: 0.04 };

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
  return Math.min(waitingMillis, Math.max(polling.minMillis, waited * polling.share));
}

function millisAfterEffect({ engine }: JobObservation, effect: JobEffect): number {
  if (effect.kind === "WriteLedger") return 0;
  if (effect.kind === "Suspend") return pausedPolling.minMillis;
  // The engine confirms the cancellation of a suspended job only when that job has ended.
  const canceled = effect.kind === "Cancel" && engine.known && engine.jobs.find(({ id }) => id === effect.jobId);
  return canceled && canceled.status === "SUSPENDED" ? 0 : afterEffectMillis;
}

function pollingFor(observation: JobObservation, step: JobStep, { pollingJobs }: Activity): Polling | undefined {
  if (isReplacingJob(observation)) return pausedPolling;
  if (rolloutOf(observation)?.step === "Copying") return podPolling;
  if (!pollsWithoutLock(observation, step)) return undefined;
  const { ledger } = observation;
  const { minMillis, share } = ledger.kind === "ledger" && ledger.ledger.saved ? podPolling : runningPolling;
  return { minMillis: minMillis * Math.max(1, pollingJobs), share };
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

/** A wait that lasts longer is not about to end, so it must not keep loading the API server and all members. */
const deepWaitMillis = 3_000;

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
