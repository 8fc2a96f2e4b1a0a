import { resources } from "../../../src/kube/resource-types.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";

import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

export const finishOnlyWhenComplete: Invariant = {
  name: "finishOnlyWhenComplete",
  message:
    "an operation that sets the size ends only in one complete, safe view of that size, or a restore or an interrupted scale-up with a majority alone",
  committed(world, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets || !commit.before) return undefined;
    const before = storedLedger(commit.before);
    const after = storedLedger(commit.object);
    if (!before?.operation || !after || after.operation || specReplicas(commit.object) === 0) return undefined;
    if (!["Form", "Grow", "Shrink", "Start"].includes(before.operation.kind)) return undefined;
    // An orphaned pod that was not adopted again has no owner until the replica count includes its ordinal.
    if (world.pods.some((pod) => !pod.metadata.ownerReferences?.length)) return undefined;
    const isInterrupted = after.lastOperation?.result === "Abandoned" && after.quorumBase === before.quorumBase;
    if ((before.operation.archive !== undefined || isInterrupted) && world.truth.wasMajorityAlone()) return undefined;
    if (world.truth.wasWhole(specReplicas(commit.object))) return undefined;
    return `${before.operation.kind} to ${specReplicas(commit.object)} members ended while they were not whole`;
  },
};
