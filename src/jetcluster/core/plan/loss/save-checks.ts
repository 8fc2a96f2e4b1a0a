/** Gates for saving or scaling down a cluster in which some pods are not members and therefore hold no data. */

import { label } from "../../../../api/jetcluster/names.ts";
import { formatCount } from "../../../../lib/format.ts";
import { type ClusterContext, hasLedger } from "../../model/cluster-context.ts";
import { majorityOf } from "../../model/membership/quorum.ts";
import { undividedView } from "../../model/membership/views.ts";
import type { PodSlot } from "../../model/pods/pod-slots.ts";
import { anyCannotJoin, cannotJoin, expectedPodSlots } from "../../model/pods/slot-queries.ts";
import { stopPolicy } from "../../model/spec/stop-policy.ts";
import {
  clusterActive,
  firstBlocker,
  type Gate,
  healthy,
  isOnUnreachableNode,
  membershipCompleteGates,
  noMemberJoining,
  noMemberLeaving,
  remainingMembersHealthy,
  remainingMembersSafe,
  surplusPodsGone,
} from "../checks/gates.ts";
import { tooManyMissing } from "./missing-members.ts";
import { currentIdentity } from "./total-loss.ts";

/**
 * Returns the gates for removing the last member. Normally the whole cluster must be healthy. If one of the pods to be
 * removed is not a member, all actual members must be healthy, and they must include every pod that stays.
 */
export function scaleDownGates(context: ClusterContext, target: number): readonly Gate[] {
  return anyCannotJoin(context, target)
    ? [remainingMembersHealthy, noMemberJoining, remainingPodsReady(target)]
    : [healthy];
}

/**
 * Whether a save loses nothing without this pod, because the pod is not a member. That also applies to a pod on an
 * unresponsive node, if earlier members survive and no more members were lost than there are partition backups. Only a
 * deletion skips such a pod, because nothing would be saved after its deadline.
 */
export function isExcludedFromSave(seat: PodSlot, context: ClusterContext): boolean {
  if (cannotJoin(seat)) return true;
  const { pod, membership } = seat;
  if (!pod || !hasLedger(context) || stopPolicy(context).waitsForUnreachableNodes) return false;
  const hasSurvivors = currentIdentity(context).members.some((uuid) => context.ledger.members?.includes(uuid));
  if (!hasSurvivors || tooManyMissing(context) !== undefined) return false;
  return isOnUnreachableNode(pod, context) && membership === "None";
}

/**
 * All members are healthy, as a save requires. If the absent pods hold no data, it is enough that the present members
 * are healthy.
 */
export const readyToSave: Gate = (context) => {
  const others = [surplusPodsGone, remainingMembersSafe, clusterActive, noMemberLeaving];
  return checkIgnoringAbsentPods(context, [healthy], others);
};

/** Like `readyToSave`, for a cluster that is quiesced. */
export const readyToSaveQuiesced: Gate = (context) =>
  checkIgnoringAbsentPods(context, membershipCompleteGates, [surplusPodsGone, remainingMembersSafe]);

/**
 * Applies the relaxed gates if some pods are excluded from the save. All other pods must be in one view and make up
 * more than half of the former cluster, because otherwise the other half could have the state too.
 */
function checkIgnoringAbsentPods(context: ClusterContext, all: readonly Gate[], others: readonly Gate[]) {
  const blocker = firstBlocker(context, all);
  const { replicas } = context;
  const absent = expectedPodSlots(context).filter((seat) => isExcludedFromSave(seat, context));
  const base = context.ledger?.quorumBase;
  const viewSize = undividedView(context.views)?.members.length ?? 0;
  if (!blocker || absent.length === 0 || base === undefined || viewSize < majorityOf(base)) return blocker;
  return viewSize + absent.length === replicas && !firstBlocker(context, others) ? undefined : blocker;
}

function remainingPodsReady(target: number): Gate {
  return ({ pods, cluster }) => {
    const ready = pods.filter((pod) => pod.ordinal < target && pod.ready && !pod.terminating).length;
    if (ready === target) return undefined;
    return {
      check: "PodsNotReady",
      observed: `scaling down to ${formatCount(target, "pod")}, of which only ${ready} ${ready === 1 ? "is" : "are"} ready`,
      needed: `${formatCount(target, "pod")} ready before any pod is removed`,
      remedy: "wait; if this persists, check the pods' events: kubectl describe pod",
      command: `kubectl describe pod -n ${cluster.metadata.namespace} -l ${label.cluster}=${cluster.metadata.name}`,
    };
  };
}
