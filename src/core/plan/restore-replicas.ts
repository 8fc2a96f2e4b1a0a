import { countText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import { isAtRest, type Ledger } from "../ledger.ts";
import { advanced } from "../ledger-change.ts";
import { adopt, changeMembers } from "../ledger-transitions.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, type Gate, healthy, safe, whole } from "./gates.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { allPodsGone } from "./stop.ts";
import { volumesThere } from "./volumes.ts";

/**
 * Handles a StatefulSet that was scaled manually. The operator owns the size and reverts it, subject to the same gates
 * as any other size change.
 */
export function restoreReplicas(observation: Observation, ledger: Ledger, expected: number): Step {
  const replicas = observation.statefulSet?.replicas ?? 0;
  if (isExact(ledger)) return putBack(observation, ledger, expected);
  if (replicas > expected) return adoptLarger(observation, ledger, replicas);
  if (isGrowthTakenBack(ledger, replicas)) {
    const next = changeMembers(ledger, { replicas, to: replicas }, timeOf(observation));
    const says = `the StatefulSet was scaled by hand to ${replicas}: scaling up ends there`;
    return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
  }
  // With no members left, no view can be split. Otherwise the remaining members must agree first.
  const unmet =
    replicas > 0
      ? firstUnmet(observation, restAgree(ledger))
      : firstUnmet(observation, [allPodsGone, volumesThere(expected)]);
  if (unmet) return waitOrBlocked(unmet);
  if (!isAtRest(ledger)) return putBack(observation, ledger, expected);
  const next = changeMembers(ledger, {}, timeOf(observation));
  return planEffect(
    observation,
    { kind: "Scale", from: replicas, to: expected, ledger: next },
    `the StatefulSet was scaled by hand to ${replicas}: back to ${countText(expected, "member")}`,
  );
}

/**
 * Whether only pods of an unfinished scale-up were removed. Adding them back could mean waiting for members that never
 * join.
 */
function isGrowthTakenBack({ changing, formedSize }: Ledger, replicas: number): boolean {
  return changing !== undefined && formedSize !== undefined && replicas >= formedSize;
}

/** A cluster that is stopping, or returning from an aborted stop, may be PASSIVE because the operator made it so. */
function restAgree({ operation }: Ledger): readonly Gate[] {
  return operation?.kind === "Stop" ? [...whole, safe] : [healthy];
}

/**
 * Whether the cluster is stopped, halting or starting. It must then have exactly the recorded members or none, and no
 * job runs meanwhile.
 */
function isExact({ operation, stopped }: Ledger): boolean {
  return stopped !== undefined || operation?.step === "Halting" || operation?.kind === "Start";
}

function putBack(observation: Observation, ledger: Ledger, expected: number): Step {
  const replicas = observation.statefulSet?.replicas ?? 0;
  const missing = expected > replicas ? firstUnmet(observation, [volumesThere(expected)]) : undefined;
  if (missing) return waitOrBlocked(missing);
  return planEffect(
    observation,
    { kind: "Scale", from: replicas, to: expected, ledger: advanced(ledger) },
    `the StatefulSet was scaled by hand to ${replicas}: back to ${expected}`,
  );
}

/**
 * The new members may join at any moment, so `quorumBase` is raised immediately. Removing them again is a separate
 * scale-down.
 */
function adoptLarger(observation: Observation, ledger: Ledger, replicas: number): Step {
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: adopt(ledger, replicas, timeOf(observation)) },
    `the StatefulSet was scaled by hand to ${replicas}: quorum raised with it`,
  );
}
