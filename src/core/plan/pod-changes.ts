import { type NextWindow, nextWindow } from "../evidence/maintenance-windows.ts";
import type { Observation } from "../evidence/observation.ts";
import { anyStuck, noPodRuns } from "../evidence/seats.ts";
import { needsFullRestart, podSpecChanged } from "../evidence/wishes.ts";
import type { Ledger } from "../ledger.ts";
import { protectionNotRaisedAbove } from "./protection.ts";
import { restart } from "./restart.ts";
import { roll } from "./roll.ts";
import { rollRest } from "./roll-rest.ts";
import { anySidecarFails } from "./sidecars.ts";
import { blocked, type Postponed, type Step } from "./step.ts";

/**
 * Applies a changed pod spec, with either a full restart or a rolling update. If maintenance windows are configured,
 * the change begins only inside one of them. An edit that will be refused is refused immediately, so that the user does
 * not find out at night.
 */
export function changePods(observation: Observation, ledger: Ledger): Step | undefined {
  const change = changeOf(observation, ledger);
  return change && !windowFor(observation, change) ? change.step : undefined;
}

/** Reports that nothing is left to do until the maintenance window opens. */
export function postponeChange(observation: Observation, ledger: Ledger): Step | undefined {
  const change = changeOf(observation, ledger);
  const window = change && windowFor(observation, change);
  return window && { kind: "done", postponed: { change: change.kind, window } };
}

function windowFor(observation: Observation, change: Change): NextWindow | undefined {
  return change.step.kind === "blocked" || !change.restartsMembers ? undefined : nextWindow(observation);
}

interface Change {
  readonly kind: Postponed["change"];
  readonly step: Step;
  readonly restartsMembers: boolean;
}

function changeOf(observation: Observation, ledger: Ledger): Change | undefined {
  const size = observation.statefulSet?.replicas ?? 0;
  const unusable = podSpecChanged(observation) ? protectionNotRaisedAbove(observation, size) : undefined;
  if (unusable) return { kind: "Rollout", step: blocked(unusable), restartsMembers: true };
  if (needsFullRestart(observation)) {
    return { kind: "Restart", step: restart(observation, ledger), restartsMembers: !noPodRuns(observation) };
  }
  const step = podSpecChanged(observation) ? roll(observation, ledger) : finishRollout(observation, ledger);
  return step && { kind: "Rollout", step, restartsMembers: replacesOnlyMembers(observation) };
}

/**
 * Outside a maintenance window, only the pods that could not run received the new template. This updates the others.
 */
function finishRollout(observation: Observation, ledger: Ledger): Step | undefined {
  return observation.cluster.spec.maintenanceWindows?.length ? rollRest(observation, ledger) : undefined;
}

/**
 * Whether the change replaces only working members. Otherwise either no pod changes, or a failing pod gets a template
 * that it may need, which counts as a repair.
 */
export function replacesOnlyMembers(observation: Observation): boolean {
  const replaces = observation.pods.some((pod) => pod.templateHash !== observation.templateHash);
  return replaces && !anyStuck(observation) && !anySidecarFails(observation);
}
