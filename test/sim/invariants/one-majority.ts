import { majorityOf } from "../../../src/hazelcast/majority-arithmetic.ts";
import { isInCluster } from "../model/member.ts";
import type { Invariant } from "./invariant.ts";

/** At most one side of a split has a majority. This is the purpose of all rules about the quorum base Q. */
export const oneMajority: Invariant = {
  name: "oneMajority",
  message: "two sides of a split never both have more than half of the quorum base",
  holds(world) {
    const base = Math.max(world.ledger?.quorumBase ?? 0, world.scaledByHand);
    if (base === 0) return undefined;
    const sizes = world.engine.subclusters.map((subcluster) => subcluster.members.filter(isInCluster).length);
    const able = sizes.filter((size) => size >= majorityOf(base));
    return able.length <= 1 ? undefined : `subclusters of ${able.join(" and ")} members, Q is ${base}`;
  },
};
