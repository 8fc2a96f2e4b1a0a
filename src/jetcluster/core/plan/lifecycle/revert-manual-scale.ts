import { formatCount } from "../../../../lib/format-numbers.ts";
import { expectedReplicas, isLedgerIdle, type Ledger } from "../../ledger/ledger.ts";
import { withNextEpoch } from "../../ledger/transition-helpers.ts";
import { adoptReplicas, recordMembershipChange } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { observationTime } from "../../model/observation.ts";
import { heldPods } from "../../model/pods/held-pods.ts";
import { healthy, membershipCompleteGates } from "../checks/cluster-health.ts";
import { firstBlocker, type Gate } from "../checks/gates.ts";
import { memberVolumesExist } from "../checks/member-pvcs-exist-and-owned.ts";
import { allPartitionsSafe } from "../checks/members-connected-and-safe.ts";
import { allPodsGone } from "../checks/pods-ready-or-terminated.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";

export function enforceReplicas(context: LedgerContext): Step | undefined {
  const { replicas } = context;
  const expected = expectedReplicas(context.ledger) ?? replicas;
  if (replicas === expected) return undefined;
  return revertManualScale(context, expected);
}

/**
 * Handles a StatefulSet that was scaled manually. The operator owns the size and reverts it, subject to the same gates
 * as any other size change.
 */
function revertManualScale(context: LedgerContext, expected: number): Step {
  const { ledger, replicas } = context;
  if (requiresExactSize(ledger)) return scaleToExpected(context, expected);
  if (replicas > expected) return adoptLargerSize(context, replicas);
  if (heldPods(context).length > 0) return scaleToExpected(context, expected);
  if (isScaleUpReverted(ledger, replicas)) {
    const next = recordMembershipChange(ledger, { replicas, to: replicas }, observationTime(context));
    const message = `the StatefulSet was scaled manually to ${replicas}: the scale-up ends at that size`;
    return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
  }
  // With no members left, no view can be split. Otherwise the remaining members must first agree on one view.
  const blocker =
    replicas > 0
      ? firstBlocker(context, remainingMembersGates(ledger))
      : firstBlocker(context, [allPodsGone, memberVolumesExist(expected)]);
  if (blocker) return waitOrBlocked(blocker);
  if (!isLedgerIdle(ledger)) return scaleToExpected(context, expected);
  const next = recordMembershipChange(ledger, {}, observationTime(context));
  return planEffect(
    context,
    { kind: "Scale", from: replicas, to: expected, ledger: next },
    `the StatefulSet was scaled manually to ${replicas}: reverting to ${formatCount(expected, "member")}`,
  );
}

/**
 * Whether only pods of an unfinished scale-up were removed. Adding them back could mean waiting for members that never
 * join.
 */
function isScaleUpReverted({ changing, formedSize }: Ledger, replicas: number): boolean {
  return changing !== undefined && formedSize !== undefined && replicas >= formedSize;
}

/**
 * Returns the checks that the remaining members must pass before the size is reverted. They do not require ACTIVE
 * during a stop or its rollback, because the operator itself may have made the cluster PASSIVE.
 */
function remainingMembersGates({ operation }: Ledger): readonly Gate[] {
  return operation?.kind === "Stop" ? [...membershipCompleteGates, allPartitionsSafe] : [healthy];
}

/**
 * Whether the cluster is stopped, halting or starting. It must then have exactly the recorded members or none, and no
 * job runs meanwhile.
 */
function requiresExactSize({ operation, stopped }: Ledger): boolean {
  return stopped !== undefined || operation?.step === "Halting" || operation?.kind === "Start";
}

function scaleToExpected(context: LedgerContext, expected: number): Step {
  const { replicas } = context;
  const missing = expected > replicas ? firstBlocker(context, [memberVolumesExist(expected)]) : undefined;
  if (missing) return waitOrBlocked(missing);
  return planEffect(
    context,
    { kind: "Scale", from: replicas, to: expected, ledger: withNextEpoch(context.ledger) },
    `the StatefulSet was scaled manually to ${replicas}: reverting to ${expected}`,
  );
}

/**
 * Records a manual scale-up in the ledger. The new members may join at any moment, so `quorumBase`, the size from which
 * majorities are computed, is raised immediately. Removing the new members again is a separate scale-down.
 */
function adoptLargerSize(context: LedgerContext, replicas: number): Step {
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: adoptReplicas(context.ledger, replicas, observationTime(context)) },
    `the StatefulSet was scaled manually to ${replicas}: raising the quorum to match`,
  );
}
