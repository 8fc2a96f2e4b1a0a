import { findCondition } from "../../../src/api/common/condition-and-blocker-entries.ts";
import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { isMerging } from "../model/split-reports.ts";
import type { World } from "../world.ts";
import { byOperator, type Invariant } from "./invariant.ts";
import { isSettledMember, podsRemovedBy } from "./removed-pods.ts";

export const waitsForMerge: Invariant = {
  name: "waitsForMerge",
  message: "while a member merges, Ready does not become True, and no member is removed without a deadline",
  committed(world, commit) {
    if (!byOperator(commit) || !isMergeKnown(world)) return undefined;
    if (commit.resource === jetClusterResource) {
      const ready = findCondition(commit.object as unknown as JetCluster, "Ready");
      return ready?.status === "True" ? "Ready=True during a merge" : undefined;
    }
    const removed = podsRemovedBy(world, commit).find((pod) => isSettledMember(world, pod));
    return removed && `${removed.metadata.name} is removed during a merge`;
  },
};

function isMergeKnown({ engine, truth, cluster, pods }: World): boolean {
  if (!engine.reportsSplits || [cluster, ...pods].some((each) => each?.metadata.deletionTimestamp)) return false;
  return engine.joined.some(
    (member) => member.claimUid === undefined && isMerging(engine, member) && !truth.recently(member.joinedAt ?? 0),
  );
}
