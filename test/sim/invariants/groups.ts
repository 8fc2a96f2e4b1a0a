import { resources } from "../../../src/kube/resource-types.ts";
import type { Commit } from "../model/api-server.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";
import type { World } from "../world.ts";
import type { Invariant } from "./invariant.ts";
import { isSettledMember, podsRemovedBy } from "./removed-pods.ts";

/** Returns the pods that this write removes, and those that were removed earlier and are not made up for. */
function removal(world: World, commit: Commit) {
  const pods = podsRemovedBy(world, commit);
  if (!pods.some((pod) => isSettledMember(world, pod))) return undefined;
  const taken = pods.map(({ metadata }) => metadata.uid ?? "").filter((uid) => world.truth.memberIn(uid));
  const isScaleDown = commit.resource === resources.statefulSets;
  const size = specReplicas(isScaleDown ? commit.before : world.statefulSet);
  const earlier = world.truth.notMadeUpFor(size).filter((uid) => !taken.includes(uid));
  const count = taken.length + earlier.length;
  return count > 1 ? { taken, earlier, count, size, isScaleDown } : undefined;
}

const oneGroupAtATime: Invariant = {
  name: "oneGroupAtATime",
  message: "the operator removes one member or one group, and waits until the cluster is complete before the next",
  committed(world, commit) {
    const { truth, engine } = world;
    const removed = removal(world, commit);
    if (!removed) return undefined;
    const { taken, earlier, isScaleDown } = removed;
    const areCapable = engine.options.holdsMembers && taken.every((uid) => truth.memberIn(uid)?.restartsJobsEarly);
    const isOneGroup = isScaleDown && earlier.length === 0;
    if (areCapable && isOneGroup) return undefined;
    return `${taken.length} taken, ${earlier.length} taken before and not made up for`;
  },
};

const stayersAreQuorum: Invariant = {
  name: "stayersAreQuorum",
  message: "a group leaves a majority behind",
  committed(world, commit) {
    const removed = removal(world, commit);
    if (!removed) return undefined;
    const { count, size } = removed;
    return 2 * (size - count) > size ? undefined : `${count} of ${size} members leave together`;
  },
};

const backupsCoverGroup: Invariant = {
  name: "backupsCoverGroup",
  message: "every partition has a copy outside a group, so that the whole group can be killed before its handover",
  committed(world, commit) {
    const { count = 0 } = removal(world, commit) ?? {};
    const { backups } = world.engine.options;
    return count <= backups ? undefined : `${count} members leave together, and there are ${backups} backups`;
  },
};

export const groupInvariants: readonly Invariant[] = [oneGroupAtATime, stayersAreQuorum, backupsCoverGroup];
