import type { Ledger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import { recordMembershipChange } from "../../../../../src/jetcluster/core/ledger/transitions.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import { observedLedger } from "../../../../../src/jetcluster/core/model/observed-ledger.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { type Case, formedLedger, now, observe, uuidAt } from "../observation-fixture.ts";

/** Returns a cluster whose pods after the first `present` have been unschedulable for an hour. */
export function withPendingPods(present: number, size: number): Case {
  const ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);
  const pending = { ready: false, address: undefined, waitingReason: "Unschedulable" };
  return {
    size,
    subclusters: [ordinals.slice(0, present)],
    pod: Object.fromEntries(ordinals.slice(present).map((ordinal) => [ordinal, pending])),
    ledger: formedLedger(size, { members: ordinals.slice(0, present).map(uuidAt) }),
  };
}

/** The third of three members does not respond, and may still be running. */
export const withSilentNode: Case = {
  size: 3,
  subclusters: [[0, 1]],
  pod: { 2: { ready: false, nodeLost: true } },
  member: { 2: "NoAnswer" },
};

/** Returns the ledger of a scale-up from three members that began this many minutes ago. */
export function growingTo(size: number, minutes = 5): Ledger {
  return recordMembershipChange(
    formedLedger(3),
    { replicas: size, to: size },
    new Date(now - minutes * 60_000).toISOString(),
  );
}

export function plannedLedger(observation: Observation): Ledger | undefined {
  const step = plan(observation);
  return step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger : undefined;
}

/** Like `observe`, but after the write that leaves absent pods out of the recorded members, if that is the next step. */
export function observeAfterRecording(scenario: Case): Observation {
  const observation = observe(scenario);
  const ledger = plannedLedger(observation);
  const before = observedLedger(observation)?.members ?? [];
  const leavesOutPods = ledger?.members && ledger.members.length < Math.min(before.length, scenario.size ?? 0);
  return leavesOutPods ? observe({ ...scenario, ledger }) : observation;
}
