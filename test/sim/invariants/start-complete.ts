import { resources } from "../../../src/kube/resource-types.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";

import { clusterName, storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** The maximum cache lag. The operator cannot see that a PVC was deleted just now. */
const maxCacheLagMillis = 16_000;

/** All members must be present after a lossless restart. */
export const startsWithAllMembers: Invariant = {
  name: "startsWithAllMembers",
  message: "a cluster that was stopped losslessly starts with exactly its members and their volumes",
  committed(world, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets) return undefined;
    const before = specReplicas(commit.before);
    const after = specReplicas(commit.object);
    const operation = storedLedger(commit.object)?.operation;
    const { atStop } = world.truth;
    if (before > 0 || after === 0 || !operation?.lossless || operation.kind !== "Start" || !atStop) return undefined;
    // A start from an archive may use any number of members; see `restoreIsComplete`.
    if (operation.archive !== undefined) return undefined;
    if (after !== atStop.size) return `${after} members started, ${atStop.size} were stopped`;
    const changed = atStop.claims.flatMap((uid, ordinal) => {
      const claim = world.api.get(resources.persistentVolumeClaims, `data-${clusterName}-${ordinal}`);
      const there = claim?.metadata.uid === uid && claim?.metadata.deletionTimestamp === undefined;
      const late = world.truth.recently((world.truth.claimGoneAt ?? Number.NEGATIVE_INFINITY) + maxCacheLagMillis);
      return there || late ? [] : [`data-${clusterName}-${ordinal}`];
    });
    return changed.length === 0 ? undefined : `started without ${changed.join(", ")}`;
  },
};
