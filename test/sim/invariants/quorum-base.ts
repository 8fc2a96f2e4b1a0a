import { resources } from "../../../src/kube/resource-types.ts";

import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** This rule for the quorum base Q prevents two sides of a split from both counting as a majority. */
export const quorumBaseCoversMembers: Invariant = {
  name: "quorumBaseCoversMembers",
  message:
    "the quorum base is never below the number of live members, and is lowered only in a complete and safe view of exactly that size",
  holds(world) {
    const { ledger } = world;
    const live = world.truth.live().length;
    if (!ledger || live <= Math.max(ledger.quorumBase, world.scaledByHand)) return undefined;
    return `${live} members are alive, Q is ${ledger.quorumBase}`;
  },
  committed(world, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets || !commit.before) return undefined;
    const before = storedLedger(commit.before);
    const after = storedLedger(commit.object);
    if (after && after.quorumBase >= world.scaledByHand) world.scaledByHand = 0;
    if (!before || !after || after.quorumBase >= before.quorumBase) return undefined;
    const { truth } = world;
    if (truth.wasWhole(after.quorumBase) && truth.live().length <= after.quorumBase) return undefined;
    return `Q fell from ${before.quorumBase} to ${after.quorumBase} with ${truth.live().length} members alive`;
  },
};
