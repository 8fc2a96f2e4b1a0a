/** Gates for saving a cluster in which some pods are not members and therefore hold no data. */

import { type ClusterContext, hasLedger } from "../../../model/cluster-context.ts";
import { tooManyMissing } from "../../../model/loss/detect-simultaneous-member-loss.ts";
import { currentIdentity } from "../../../model/membership/current-cluster-identity.ts";
import type { PodSlot } from "../../../model/pods/pod-state-per-ordinal.ts";
import { stopPolicy } from "../../../model/spec/deletion-waivers.ts";
import { allowingAbsentPods, healthy, membershipCompleteGates, runsNoProcess } from "../cluster-health.ts";
import { firstBlocker, type Gate } from "../gates.ts";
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
  const hasSurvivors = currentIdentity(context).members.some((uuid) => context.ledger.members?.includes(uuid));
  if (!hasSurvivors || tooManyMissing(context) !== undefined) return false;
  return isOnUnreachableNode(pod, context) && membership === "None";
}

/**
 * All members are healthy, as a save requires. If the absent pods hold no data, it is enough that the present members
 * are healthy.
 */
export const readyToSave: Gate = (context) => allowingAbsentPods(context, healthy, { isAbsent: isExcludedFromSave });

/** Like `readyToSave`, for a cluster that is quiesced. */
export const readyToSaveQuiesced: Gate = (context) =>
  allowingAbsentPods(context, (seen) => firstBlocker(seen, membershipCompleteGates), {
    isAbsent: isExcludedFromSave,
    gates: [surplusPodsGone, remainingMembersSafe],
  });
