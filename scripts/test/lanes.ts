import process from "node:process";
import { cacheDirectory } from "../../test/cluster/paths.ts";
import { command } from "../stages.ts";

/** Must match the lane selection in test/e2e/support/kubernetes/lane.ts. Three lanes suit an otherwise idle machine. */
const { JET_CLUSTER: onlyCluster, JET_TEST_LANES: laneCount = "2" } = process.env;
const allLanes = onlyCluster === undefined ? ["a", "c", "e"].slice(0, Number(laneCount)) : [onlyCluster];

/** Returns the lane's spare cluster, which is used by tests that damage or stop a cluster. */
const spareClusterFor = (lane: string) => ({ c: "d", d: "d", e: "f", f: "f" })[lane] ?? "b";

/**
 * Runs `work` with an empty Kubernetes cluster for each lane that has a file to run, and stops the clusters afterwards.
 * State from an interrupted run is removed first, so that it cannot affect the tests.
 */
export async function withLanes(fileCount: number, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  const lanes = allLanes.slice(0, fileCount);
  const clusters = [...new Set([...lanes, ...lanes.map(spareClusterFor)])];
  try {
    await forEachCluster(clusters, ["down", "--purge"], signal);
    await forEachCluster(lanes, ["up"], signal);
    await work();
  } catch (error) {
    console.error(`Cluster logs: ${cacheDirectory}/cluster*/*/logs. Audit logs: ${cacheDirectory}/cluster*/audit.log`);
    throw error;
  } finally {
    await forEachCluster(clusters, ["down"], new AbortController().signal);
  }
}

async function forEachCluster(names: readonly string[], argv: readonly string[], signal: AbortSignal): Promise<void> {
  for (const name of names) {
    const env = { JET_CLUSTER: name };
    await command(["node", "test/cluster/main.ts", ...argv], { env, signal, timeoutMillis: 15 * 60_000 });
  }
}
