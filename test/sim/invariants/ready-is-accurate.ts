import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { withAutoscaledSize } from "../../../src/jetcluster/core/model/spec/desired-and-current-replicas.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** The maximum cache lag. The status cannot be more current than the caches. */
const maxCacheLagMillis = 16_000;

export const readyIsAccurate: Invariant = {
  name: "readyIsAccurate",
  message: "Ready=True is written only for a cluster that was complete, safe and of the desired size",
  committed(world, commit) {
    if (!byOperator(commit) || commit.resource !== jetClusterResource) return undefined;
    const cluster = commit.object as unknown as JetCluster;
    const ready = cluster.status?.conditions?.find((c) => c.type === "Ready");
    if (ready?.status !== "True") return undefined;
    const { truth } = world;
    const size = cluster.status?.replicas ?? 0;
    if (!truth.wasWhole(size, maxCacheLagMillis)) return `Ready=True of ${size} members that are not whole and safe`;
    const current = cluster.status?.observedGeneration === cluster.metadata.generation;
    if (!current || size === withAutoscaledSize(cluster.spec, world.ledger?.formedSize)) return undefined;
    return `Ready=True with ${size} members, ${withAutoscaledSize(cluster.spec, world.ledger?.formedSize)} are asked for`;
  },
};
