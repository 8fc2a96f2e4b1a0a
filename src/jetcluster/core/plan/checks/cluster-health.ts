/**
 * The levels of health that steps require, from the highest to the lowest. A step takes the lowest one that makes it safe.
 * - `healthy`: every member is present. Adding a member, or removing one that holds data, needs this.
 * - `majorityAlone`: the absent pods run no process. This is enough to save and to restore.
 * - `majorityAloneForNow`: a pod may also be in a crash loop. It returns without jobs, so this is enough to change them.
 * - `membersAccountedFor`: the same, without counting the pods of an unfinished scale-up. This is enough to record facts.
 * - `checkMajorityActive`: the absent members may still run. This is enough to undo a stop.
 */

import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import { remainingMemberCount } from "../../ledger/ledger.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { dataMemberCount, undividedView } from "../../model/membership/group-members-by-view.ts";
import { anyCannotJoin, cannotJoin, expectedPodSlots } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import type { PodSlot } from "../../model/pods/pod-state-per-ordinal.ts";
import type { Blocker } from "../step/step.ts";
import { firstBlocker, type Gate, passes } from "./gates.ts";
import {
  allMembersRespond,
  allPartitionsSafe,
  clusterActive,
  noMemberLeaving,
  notPassive,
  oneCompleteView,
  remainingMembersSafe,
} from "./members-connected-and-safe.ts";
import {
  allNodesReachable,
  noMemberJoining,
  podsPresent,
  podsReady,
  podsReadyOrJoined,
  remainingPodsReady,
  surplusPodsGone,
} from "./pods-ready-or-terminated.ts";

/** Every expected member is present and sees the same members. */
export const membershipCompleteGates: readonly Gate[] = [
  podsPresent,
  surplusPodsGone,
  allMembersRespond,
  oneCompleteView,
];

export const steadyStateGates: readonly Gate[] = [
  notPassive,
  podsReady,
  surplusPodsGone,
  allMembersRespond,
  oneCompleteView,
  clusterActive,
  noMemberLeaving,
];

/**
 * Every member is present, agrees with the others, is active, and can be lost without data loss. The Ready condition
 * reports this.
 */
export const healthy: Gate = (context) => firstBlocker(context, [...steadyStateGates, allPartitionsSafe]);

/** Like `healthy`, but does not wait for the kubelet to confirm what the members report themselves. */
export const healthyBeforeProbes: Gate = (context) =>
  firstBlocker(context, [
    ...steadyStateGates.map((gate) => (gate === podsReady ? podsReadyOrJoined : gate)),
    allPartitionsSafe,
  ]);

export function isHealthy(context: ClusterContext): boolean {
  return passes(context, healthy);
}

/**
 * Passes if the cluster is healthy, or if one undivided view holds more than half of the former members. Lost members
 * may not come back soon, and jobs that the operator suspended need not wait for them.
 */
export function checkMajorityActive(context: LedgerContext): Blocker | undefined {
  const { quorumBase } = context.ledger;
  const blocker = healthy(context);
  if (!blocker || firstBlocker(context, presentMembersGates)) return blocker;
  const present = dataMemberCount(undividedView(context.views));
  return present >= majorityOf(quorumBase) ? undefined : blocker;
}

/**
 * All actual members are active, form one view and are safe. Pods that are not members are ignored, because they hold
 * no data.
 */
export const remainingMembersHealthy: Gate = (context) =>
  firstBlocker(context, [allNodesReachable, ...presentMembersGates]);

/**
 * Returns the gates for removing the last member. Normally the whole cluster must be healthy. If one of the pods to be
 * removed is not a member, all actual members must be healthy, and they must include every pod that stays.
 */
export function scaleDownGates(context: ClusterContext, target: number): readonly Gate[] {
  return anyCannotJoin(context, target)
    ? [remainingMembersHealthy, noMemberJoining, remainingPodsReady(target)]
    : [healthy];
}

const presentMembersGates: readonly Gate[] = [surplusPodsGone, remainingMembersSafe, clusterActive, noMemberLeaving];

/** A majority is healthy, and no other member can be running. */
export const majorityAlone: Gate = (context) => allowingAbsentPods(context, healthy);

/** Like `majorityAlone`, but an empty member may start at any moment. */
export const majorityAloneForNow: Gate = (context) =>
  allowingAbsentPods(context, healthy, { isAbsent: runsNoProcessNow });

/** Like `majorityAloneForNow`, but pods that a scale-up has added do not raise the majority. No job may start on this basis. */
export const membersAccountedFor: Gate = (context) =>
  allowingAbsentPods(context, healthy, {
    isAbsent: runsNoProcessNow,
    base: context.ledger && remainingMemberCount(context.ledger),
  });

interface Absence {
  readonly isAbsent?: (slot: PodSlot, context: ClusterContext) => boolean;
  /** What the members that are present must pass. */
  readonly gates?: readonly Gate[];
  /** The size of which they must be a majority. */
  readonly base?: number | undefined;
}

/**
 * Passes if `complete` does, or if each pod is either absent or part of one view that holds a majority. With less, the
 * absent pods could form a larger cluster. Members with volumes are never absent, because their data outlives them.
 */
export function allowingAbsentPods(
  context: ClusterContext,
  complete: Gate,
  { isAbsent = runsNoProcess, gates = presentMembersGates, base = context.ledger?.quorumBase }: Absence = {},
): Blocker | undefined {
  const blocker = complete(context);
  if (!blocker || base === undefined || keepsStateOnMemberVolumes(context)) return blocker;
  const absent = expectedPodSlots(context).filter((slot) => isAbsent(slot, context)).length;
  const present = connectedMemberCount(context);
  const isMajority = absent > 0 && present >= majorityOf(base) && present + absent === context.replicas;
  return isMajority && !firstBlocker(context, gates) ? undefined : blocker;
}

/** A pod of an earlier StatefulSet keeps its successor from being created, and its member may still run. */
export function runsNoProcess(slot: PodSlot, { earlierPods }: ClusterContext): boolean {
  const waitsBehindRejectedPod = !slot.pod && slot.phase === "Pending";
  return (cannotJoin(slot) || waitsBehindRejectedPod) && !earlierPods.some(({ ordinal }) => ordinal === slot.ordinal);
}

export function runsNoProcessNow(slot: PodSlot, context: ClusterContext): boolean {
  return (slot.pod?.awaitsRestart === true && slot.membership === "None") || runsNoProcess(slot, context);
}

export function connectedMemberCount({ views }: ClusterContext): number {
  return dataMemberCount(undividedView(views));
}

/** Whether members are missing, and one more would leave a minority. The deletion of a member then saves and restarts the whole cluster. */
export function isLastMajority(context: ClusterContext, members = connectedMemberCount(context)): boolean {
  return members === majorityOf(context.ledger?.quorumBase ?? context.replicas) && members < context.replicas;
}
