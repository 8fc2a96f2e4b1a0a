import type { Ledger } from "../../ledger/ledger.ts";
import type { Observation } from "../../model/observation.ts";
import { anyPodStuck, noPodRuns } from "../../model/pods/pod-slots.ts";
import { type NextWindow, nextWindow } from "../../model/spec/maintenance-windows.ts";
import { needsFullRestart, podSpecChanged } from "../../model/spec/spec-diff.ts";
import { anySidecarFails } from "../checks/sidecars.ts";
import { protectionNotRaisedAbove } from "../checks/split-brain-protection.ts";
import { updateRemainingPods } from "../scaling/finish-rolling-update.ts";
import { beginRollingUpdate } from "../scaling/rolling-update.ts";
import { blocked, type Postponed, type Step } from "../step/step.ts";
import { fullRestart } from "./restart.ts";

/**
 * Applies a changed pod spec, with either a full restart or a rolling update. If maintenance windows are configured,
 * the change begins only inside one of them. An edit that will be refused is refused immediately, so that the user does
 * not find out at night.
 */
export function changePods(observation: Observation, ledger: Ledger): Step | undefined {
  const change = pendingPodChange(observation, ledger);
  return change && !windowToWaitFor(observation, change) ? change.step : undefined;
}

/** Reports that nothing is left to do until the maintenance window opens. */
export function postponeChange(observation: Observation, ledger: Ledger): Step | undefined {
  const change = pendingPodChange(observation, ledger);
  const window = change && windowToWaitFor(observation, change);
  return window && { kind: "done", postponed: { change: change.kind, window } };
}

function windowToWaitFor(observation: Observation, change: PodChange): NextWindow | undefined {
  return change.step.kind === "blocked" || !change.restartsMembers ? undefined : nextWindow(observation);
}

interface PodChange {
  readonly kind: Postponed["change"];
  readonly step: Step;
  readonly restartsMembers: boolean;
}

function pendingPodChange(observation: Observation, ledger: Ledger): PodChange | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const unusable = podSpecChanged(observation) ? protectionNotRaisedAbove(observation, size) : undefined;
  if (unusable) return { kind: "Rollout", step: blocked(unusable), restartsMembers: true };
  if (needsFullRestart(observation)) {
    return { kind: "Restart", step: fullRestart(observation, ledger), restartsMembers: !noPodRuns(observation) };
  }
  const step = podSpecChanged(observation)
    ? beginRollingUpdate(observation, ledger)
    : finishRollout(observation, ledger);
  return step && { kind: "Rollout", step, restartsMembers: replacesOnlyWorkingMembers(observation) };
}

/**
 * Outside a maintenance window, only the pods that could not run received the new template. This updates the others.
 */
function finishRollout(observation: Observation, ledger: Ledger): Step | undefined {
  return observation.cluster.spec.maintenanceWindows?.length ? updateRemainingPods(observation, ledger) : undefined;
}

/**
 * Whether the change replaces only working members. Otherwise either no pod changes, or a failing pod gets a template
 * that it may need, which counts as a repair.
 */
export function replacesOnlyWorkingMembers(observation: Observation): boolean {
  const replaces = observation.pods.some((pod) => pod.templateHash !== observation.templateHash);
  return replaces && !anyPodStuck(observation) && !anySidecarFails(observation);
}
