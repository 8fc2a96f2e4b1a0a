import type { JobObservation } from "../core/model/observation.ts";
import { type JobBlockReason, jobBlockReasons } from "../core/plan/step/block-reasons.ts";
import type { JobStep } from "../core/plan/step/step.ts";

/** A change of the cluster's status also triggers a reconcile, so most changes of a job are noticed sooner. */
export const idleMillis = 10_000;

const waitingMillis = 1_000;

/** While the job's output is paused, every poll interval adds to the pause. */
const pausedMillis = 50;

/** These waits end with a watch event or at a known time, or they are expected to take long. */
const slowWaits: readonly JobBlockReason[] = ["ClusterBusy", "ClusterStopped", "EngineUpgradePending", "HeldByCluster"];

/** Returns how long to wait before the next reconcile, unless a watch event comes first. */
export function requeueMillis({ ledger, now }: JobObservation, step: JobStep): number {
  if (step.kind === "done") return idleMillis;
  if (step.kind === "effect") return step.effect.kind === "WriteLedger" ? 0 : pausedMillis;
  const { check } = step.for;
  if (jobBlockReasons[check] === "NeedsUser" || slowWaits.includes(check)) return idleMillis;
  const rollout = ledger.kind === "ledger" ? ledger.ledger.rollout : undefined;
  const isReplacingJob = rollout !== undefined && rollout.step !== "Preparing" && rollout.step !== "Verifying";
  if (!isReplacingJob) return waitingMillis;
  // The interval grows with the time in this step, so polling prolongs a long step by at most 2 percent.
  return Math.min(waitingMillis, Math.max(pausedMillis, (now - Date.parse(rollout.stepStartedAt)) / 50));
}
