/**
 * Chooses the members that leave together, so that the jobs restart once for all of them. A group is never refused: it
 * shrinks until it is safe, and the gates decide whether a single member may leave (docs/design/scaling.md#groups).
 */

import { majorityOf } from "../../../../hazelcast/majority-arithmetic.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { expendableCopies } from "../../model/membership/expendable-copies.ts";
import { membersByZone } from "../../model/membership/group-members-by-zone.ts";
import { afterMemberLoss, fitsInHeap, relaxedHeapShare } from "../../model/memory/predict-heap-use.ts";
import { agentOf, agentsSupportGroups } from "../../model/pods/member-agents.ts";
import type { PodFacts } from "../../model/pods/pod-facts.ts";
import { needsFullRestart, usesCpSubsystem } from "../../model/spec/stop-or-restart-needed.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker, type Gate } from "../checks/gates.ts";
import { noSuspicion } from "../checks/splits/merges-and-suspicions.ts";

/** Returns how many members the next step of a scale-down removes. Those that stay are a majority of the present ones. */
export function countMembersToRemove(context: LedgerContext, desiredSize: number): number {
  const { usage, pending } = context.memory ?? {};
  if (!usage || pending !== undefined || !allowsGroups(context)) return 1;
  const size = context.replicas;
  const { maxMembersLeaving = size } = context.cluster.spec;
  for (let staying = Math.max(desiredSize, majorityOf(size), size - maxMembersLeaving); staying < size - 1; staying++) {
    const group = context.pods.filter(({ ordinal }) => ordinal >= staying);
    const isCovered = countPartitionGroups(context, group) <= expendableCopies(context);
    // A group cannot be stopped halfway, so its data must still fit if a staying member fails meanwhile.
    const fits = fitsInHeap(context, usage, afterMemberLoss(usage, staying), relaxedHeapShare);
    if (isCovered && fits && agentsSupportGroups(context, group)) return size - staying;
  }
  return 1;
}

function allowsGroups(context: LedgerContext): boolean {
  // The memory check knows neither custom partition groups nor the limits of unpatched snapshots.
  const hasCustomGroups = context.cluster.spec.config?.hazelcast?.["partition-group"] !== undefined;
  const isUnpatched = context.pods.some((pod) => agentOf(context, pod)?.snapshotsPatched === false);
  // Before a full restart, the spec's backup count may not be the members' own.
  if (hasCustomGroups || isUnpatched || usesCpSubsystem(context) || needsFullRestart(context)) return false;
  return !firstBlocker(context, [healthy, noSuspicion]);
}

/** The contents are polled rarely, and again after each edit. Their backups decide how large a group can be. */
export const backupCountsKnown: Gate = ({ stateSize, cluster }) => {
  if (!stateSize?.outdated || cluster.spec.backupCount < 2) return undefined;
  return {
    check: "CatalogUnknown",
    observed: "the operator is checking how many partition backups the data has",
    needed: "the list of the members' data structures",
    remedies: [{ action: "no action is needed: the check takes a few seconds" }],
  };
};

/** Each zone holds at most one copy of a partition. Without several zones, each member may hold one. */
function countPartitionGroups(context: LedgerContext, pods: readonly PodFacts[]): number {
  return membersByZone(context).length > 1 ? membersByZone({ pods }).length : pods.length;
}
