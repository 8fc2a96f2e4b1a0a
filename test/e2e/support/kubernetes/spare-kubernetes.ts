import process from "node:process";
import { onTestFinished, vi } from "vitest";

/**
 * Loads the helpers again for this lane's spare cluster, which is removed when the test ends. They must be reloaded
 * because they read the cluster name at import time.
 */
export async function spareKubernetes() {
  const { JET_CLUSTER: lane = "a" } = process.env;
  const spare = { a: "b", c: "d", e: "f" }[lane];
  if (spare === undefined) throw new Error(`JET_CLUSTER is "${lane}", which has no spare one; accepted are a, c, e`);
  vi.stubEnv("JET_CLUSTER", spare);
  vi.resetModules();
  const { down } = await import("../../../cluster/cluster.ts");
  onTestFinished(async () => {
    await down({ purge: true }, console.log);
    vi.unstubAllEnvs();
  }, 600_000);
  const { operatorFor } = await import("../operator/operator-for.ts");
  const { cleanCluster, nextReader } = await import("../archive/archived-clusters.ts");
  const { startBucket } = await import("../archive/bucket.ts");
  return { operatorFor, cleanCluster, nextReader, startBucket };
}
