import { resources } from "../../../src/kube/resource-types.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";
import type { World } from "../world.ts";
import type { Invariant } from "./invariant.ts";
import { isSettledMember, podsRemovedBy } from "./removed-pods.ts";

/**
 * A member that has joined may be removed only from a complete and safe cluster. A member that never joined may be
 * removed at any time.
 */
export const disruptOnlyWhenSafe: Invariant = {
  name: "disruptOnlyWhenSafe",
  message: "a joined member is removed only if the cluster was complete and safe",
  committed(world, commit) {
    const { truth } = world;
    const members = podsRemovedBy(world, commit)
      .filter((pod) => isSettledMember(world, pod))
      .map((pod) => pod.metadata.name);
    const size = specReplicas(commit.resource === resources.statefulSets ? commit.before : world.statefulSet);
    if (members.length > 0 && commit.resource === resources.pods && size === 2 && world.cluster?.spec.replicas !== 1)
      return `${members.join(", ")} is replaced, which leaves one member with the only copy of the data`;
    if (members.length === 0 || truth.wasWholeAndReachable(size)) return undefined;
    if (lacksOnlyRefusedNewPods(world) && truth.wasMajorityAlone()) return undefined;
    return `${members.join(", ")} taken from ${size} members that were not whole, safe and reachable`;
  },
};

/** Like an unschedulable pod, one that a quota refuses does not keep its scale-up from being withdrawn. */
function lacksOnlyRefusedNewPods({ pods, engine, ledger, statefulSet, statefulSetController }: World): boolean {
  const { formedSize = 0, quorumBase = 0 } = ledger ?? {};
  const isWithdrawal = specReplicas(statefulSet) >= formedSize && specReplicas(statefulSet) < quorumBase;
  const hasOldMembers = engine.joined.filter(({ ordinal }) => ordinal < formedSize).length === formedSize;
  return isWithdrawal && hasOldMembers && pods.length >= statefulSetController.quota;
}
