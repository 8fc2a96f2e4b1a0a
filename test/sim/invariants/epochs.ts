import { resources } from "../../../src/kube/resource-types.ts";

import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** Two writers that start from the same ledger cannot both succeed. */
export const epochGrowsByOne: Invariant = {
  name: "epochGrowsByOne",
  message: "each ledger write increments the epoch by exactly one",
  committed(_, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets || !commit.before) return undefined;
    const before = storedLedger(commit.before);
    const after = storedLedger(commit.object);
    if (!before || !after || after.epoch === before.epoch + 1) return undefined;
    if (JSON.stringify(before) === JSON.stringify(after)) return undefined;
    return `epoch ${before.epoch} was followed by ${after.epoch}`;
  },
};
