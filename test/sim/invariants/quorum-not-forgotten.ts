import { resources } from "../../../src/kube/resource-types.ts";

import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** The ledger of a new StatefulSet, or a rebuilt ledger, counts at least the members that are still alive. */
export const quorumNotForgotten: Invariant = {
  name: "quorumNotForgotten",
  message: "a recovered ledger counts every live member",
  committed(world, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets) return undefined;
    const after = storedLedger(commit.object);
    if (!after || (commit.before && storedLedger(commit.before))) return undefined;
    const live = world.truth.live().length;
    return after.quorumBase >= live ? undefined : `a new ledger says Q ${after.quorumBase}, ${live} members are alive`;
  },
};
