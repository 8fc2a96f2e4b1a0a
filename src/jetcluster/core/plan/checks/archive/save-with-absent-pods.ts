/** Gates for saving a cluster in which some pods are not members and therefore hold no data. */

import { type ClusterContext, hasLedger, type LedgerContext } from "../../../model/cluster-context.ts";
import { tooManyMissing } from "../../../model/loss/detect-simultaneous-member-loss.ts";
import { currentIdentity } from "../../../model/membership/current-cluster-identity.ts";
import { isIntactHeldMinority } from "../../../model/membership/held-minority.ts";
import type { PodSlot } from "../../../model/pods/pod-state-per-ordinal.ts";
import { stopPolicy } from "../../../model/spec/deletion-waivers.ts";
import {
  allowingAbsentPods,
  checkMajorityActive,
  connectedMemberCount,
  healthy,
  membershipCompleteGates,
  runsNoProcess,
} from "../cluster-health.ts";
import { firstBlocker, type Gate, passes } from "../gates.ts";
import { remainingMembersSafe } from "../members-connected-and-safe.ts";
import { isOnUnreachableNode, surplusPodsGone } from "../pods-ready-or-terminated.ts";

/**
 * Whether a save loses nothing without this pod, because the pod is not a member. That also applies to a pod on an
 * unresponsive node, if earlier members survive and no more members were lost than there are partition backups. Only a
 * deletion skips such a pod, because nothing would be saved after its deadline.
 */
export function isExcludedFromSave(slot: PodSlot, context: ClusterContext): boolean {
  if (runsNoProcess(slot, context)) return true;
  const { pod, membership } = slot;
  if (!pod || !hasLedger(context) || stopPolicy(context).waitsForUnreachableNodes) return false;
  // Unlike a majority, a minority cannot rule out that the unreachable members have continued without it.
  if (isIntactHeldMinority(context)) return false;
  const hasSurvivors = currentIdentity(context).members.some((uuid) => context.ledger.members?.includes(uuid));
  if (!hasSurvivors || tooManyMissing(context) !== undefined) return false;
  return isOnUnreachableNode(pod, context) && membership === "None";
}

/**
 * All members are healthy, as a save requires. If the absent pods hold no data, it is enough that the present members
 * are healthy.
 */
export const readyToSave: Gate = (context) =>
  allowingAbsentPods(context, healthy, { isAbsent: isExcludedFromSave, base: majorityBase(context) });

/** Like `readyToSave`, for a cluster that is quiesced. */
export const readyToSaveQuiesced: Gate = (context) =>
  allowingAbsentPods(context, (seen) => firstBlocker(seen, membershipCompleteGates), {
    isAbsent: isExcludedFromSave,
    base: majorityBase(context),
    gates: [surplusPodsGone, remainingMembersSafe],
  });

function majorityBase(context: ClusterContext): number | undefined {
  return isIntactHeldMinority(context) ? connectedMemberCount(context) : context.ledger?.quorumBase;
}

/** Whether a minority is ready to be saved, and no other member can be running. */
export function savesHeldMinority(context: ClusterContext): boolean {
  return isIntactHeldMinority(context) && passes(context, readyToSave);
}

/** A held minority must be able to end a failed attempt, because the next one is all that can keep its state. */
export const readyToUndoStop: Gate<LedgerContext> = (context) =>
  savesHeldMinority(context) ? undefined : checkMajorityActive(context);
