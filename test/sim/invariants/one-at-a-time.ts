import { resources } from "../../../src/kube/resource-types.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";
import type { Invariant } from "./invariant.ts";
import { isSettledMember, podsRemovedBy } from "./removed-pods.ts";

export const oneAtATime: Invariant = {
  name: "oneAtATime",
  message:
    "the operator removes one member at a time, and waits until the cluster is complete before it removes the next",
  committed(world, commit) {
    const { truth } = world;
    const taken = podsRemovedBy(world, commit).filter((pod) => isSettledMember(world, pod));
    if (taken.length === 0) return undefined;
    const size = specReplicas(commit.resource === resources.statefulSets ? commit.before : world.statefulSet);
    const uids = new Set([...taken.map((pod) => pod.metadata.uid ?? ""), ...truth.notMadeUpFor(size)]);
    if (uids.size <= 1) return undefined;
    return `${taken.map((pod) => pod.metadata.name).join(" and ")} taken, ${uids.size - taken.length} taken before it and not made up for`;
  },
};
