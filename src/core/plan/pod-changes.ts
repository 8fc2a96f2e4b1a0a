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
 * The spec asks for other pods: all members restart together, or one after the other. With maintenance windows that begins only in one of
 * them. What is refused is refused at once, so that nobody finds out at night.
 */
export function changePods(observation: Observation, ledger: Ledger): Step | undefined {
  const change = changeOf(observation, ledger);
  return change && !windowFor(observation, change) ? change.step : undefined;
}

/** Nothing else is to be done before the window opens. */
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

/** Outside of all windows only those pods got the template that could not run without it. */
function finishRollout(observation: Observation, ledger: Ledger): Step | undefined {
  return observation.cluster.spec.maintenanceWindows?.length ? rollRest(observation, ledger) : undefined;
}

/** Else no pod changes, or one that does not run gets what it may need: that is a repair. */
export function replacesOnlyMembers(observation: Observation): boolean {
  const replaces = observation.pods.some((pod) => pod.templateHash !== observation.templateHash);
  return replaces && !anyStuck(observation) && !anySidecarFails(observation);
}
