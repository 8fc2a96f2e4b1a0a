/** Gates for saving or scaling down a cluster in which some pods are not members and therefore hold no data. */

import { label } from "../../api/names.ts";
import { countText } from "../evidence/amounts.ts";
import type { Observation } from "../evidence/observation.ts";
import { majorityOf } from "../evidence/quorum.ts";
import { anyCannotJoin, cannotJoin, expectedSeats, type Seat } from "../evidence/seats.ts";
import { membershipViews, undividedView } from "../evidence/views.ts";
import { ledgerOf } from "./evidence.ts";
import {
  clusterActive,
  firstUnmet,
  type Gate,
  healthy,
  isOutOfReach,
  noMemberJoining,
  noMemberLeaving,
  othersHealthy,
  othersWhole,
  surplusGone,
  whole,
} from "./gates.ts";
import { identityNow } from "./members.ts";
import { tooManyMissing } from "./missing-members.ts";

/**
 * Returns the gates for removing the last member. Normally the whole cluster must be healthy. If one of the pods to be
 * removed is not a member, all actual members must be healthy, and they must include every pod that stays.
 */
export function leavingGates(observation: Observation, target: number): readonly Gate[] {
  return anyCannotJoin(observation, target) ? [othersHealthy, noMemberJoining, staysReady(target)] : [healthy];
}

/**
 * Whether a save loses nothing without this pod, because the pod is not a member. That also applies to a pod on an
 * unresponsive node, if earlier members survive and no more members were lost than there are partition backups. Only a
 * deletion skips such a pod, because nothing would be saved after its deadline.
 */
export function isExcludedFromBackup(seat: Seat, observation: Observation): boolean {
  if (cannotJoin(seat)) return true;
  const { pod, membership } = seat;
  const ledger = ledgerOf(observation);
  if (!pod || !ledger || observation.cluster.metadata.deletionTimestamp === undefined) return false;
  const live = identityNow(observation).members.some((uuid) => ledger.members?.includes(uuid));
  if (!live || tooManyMissing(observation, ledger) !== undefined) return false;
  return isOutOfReach(pod, observation) && membership === "None";
}

/**
 * All members are healthy, as a save requires. If the absent pods hold no data, it is enough that the present members
 * are healthy.
 */
export const savable: Gate = (observation) => {
  const others = [surplusGone, othersWhole, clusterActive, noMemberLeaving];
  return withoutAbsent(observation, [healthy], others);
};

/** Like `readyToSave`, for a cluster that is quiesced. */
export const savableStill: Gate = (observation) => withoutAbsent(observation, whole, [surplusGone, othersWhole]);

/**
 * Applies the relaxed gates if some pods are excluded from the save. All other pods must be in one view and make up
 * more than half of the former cluster, because otherwise the other half could have the state too.
 */
function withoutAbsent(observation: Observation, all: readonly Gate[], others: readonly Gate[]) {
  const unmet = firstUnmet(observation, all);
  const replicas = observation.statefulSet?.replicas ?? 0;
  const absent = expectedSeats(observation).filter((seat) => isExcludedFromBackup(seat, observation));
  const base = ledgerOf(observation)?.quorumBase;
  const there = undividedView(membershipViews(observation))?.members.length ?? 0;
  if (!unmet || absent.length === 0 || base === undefined || there < majorityOf(base)) return unmet;
  return there + absent.length === replicas && !firstUnmet(observation, others) ? undefined : unmet;
}

function staysReady(target: number): Gate {
  return ({ pods, cluster }) => {
    const ready = pods.filter((pod) => pod.ordinal < target && pod.ready && !pod.terminating).length;
    if (ready === target) return undefined;
    return {
      check: "PodsNotReady",
      observed: `scaling down to ${countText(target, "pod")}, of which only ${ready} ${ready === 1 ? "is" : "are"} ready`,
      needed: `${countText(target, "pod")} ready before any pod is removed`,
      remedy: "wait; if it lasts, look at the pods' events: kubectl describe pod",
      command: `kubectl describe pod -n ${cluster.metadata.namespace} -l ${label.cluster}=${cluster.metadata.name}`,
    };
  };
}
