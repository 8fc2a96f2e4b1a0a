import { formatCount } from "../../../../lib/format.ts";
import { isSizeRecorded, type Ledger, type MembershipChange } from "../../ledger/ledger.ts";
import { finishOperation } from "../../ledger/transitions.ts";
import type { Observation } from "../../model/observation.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import { healthy } from "../checks/gates.ts";
import { refreshNextQuorum, resumeNextJob } from "../jobs/suspend-jobs.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { updateRemainingPods } from "./finish-rolling-update.ts";
import { continueRollingUpdate, isRolloutAbandoned } from "./rolling-update.ts";
import { scaleDown, sizeToKeep } from "./scale-down.ts";
import { revertScaleUp, scaleUp } from "./scale-up.ts";

/**
 * Adds, removes or replaces members, one step per reconcile, based on the current state and the current spec. When
 * nothing is left to change, it resumes the jobs that were suspended for the change. No other operation begins before
 * that.
 */
export function continueMembershipChange(observation: Observation, ledger: Ledger, changing: MembershipChange): Step {
  const step = removeSurplusMember(observation, ledger, changing) ?? continueRollingUpdate(observation, ledger);
  const size = observation.statefulSet?.replicas ?? 0;
  const desiredSize = sizeToKeep(observation, ledger);
  // A scale-up waits for the rolling update, unless the update is blocked, for example by snapshots that need more
  // members.
  if (step?.kind !== "blocked" || desiredSize <= size || !isSizeRecorded(ledger, size)) {
    return step ?? finishMembershipChange(observation, ledger, changing);
  }
  return changing.suspended
    ? finishMembershipChange(observation, ledger, changing)
    : scaleUp(observation, ledger, desiredSize);
}

function removeSurplusMember(observation: Observation, ledger: Ledger, { to }: MembershipChange): Step | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  if (size > (ledger.formedSize ?? size)) return revertScaleUp(observation, ledger);
  const targetSize = Math.max(to, sizeToKeep(observation, ledger));
  return targetSize < size ? scaleDown(observation, ledger, targetSize) : undefined;
}

function finishMembershipChange(
  observation: Observation,
  ledger: Ledger,
  { suspended, rollout }: MembershipChange,
): Step {
  const blocker = healthy(observation);
  if (blocker) return waitOrBlocked(blocker);
  const size = observation.statefulSet?.replicas ?? 0;
  const jobs = suspended && (refreshNextQuorum(observation, ledger, size) ?? resumeNextJob(observation, ledger));
  if (jobs) return jobs;
  // This is the only place where `quorumBase` decreases, because one safe view of exactly these members has been
  // observed.
  const next = finishOperation(ledger, size, observationTime(observation));
  const continuesRollout = rollout && !isRolloutAbandoned(observation) && !nextWindow(observation);
  const others = continuesRollout ? updateRemainingPods(observation, { ...next, epoch: ledger.epoch }) : undefined;
  const isRefreshOnly = suspended !== undefined && !rollout && isSizeRecorded(ledger, size);
  const message = isRefreshOnly ? `jobs have resumed on ${formatCount(size, "member")}` : describeResult(next, size);
  return others ?? planEffect(observation, { kind: "WriteLedger", ledger: next }, message);
}

const resultPhrases = { Grow: "scaled up to", Shrink: "scaled down to", Roll: "rolled out to" } as const;

function describeResult({ lastOperation }: Ledger, size: number): string {
  const { kind, result } = lastOperation ?? {};
  const phrase =
    result === "Succeeded" && kind !== undefined && kind in resultPhrases
      ? resultPhrases[kind as keyof typeof resultPhrases]
      : "back to";
  return `${phrase} ${formatCount(size, "member")}`;
}
