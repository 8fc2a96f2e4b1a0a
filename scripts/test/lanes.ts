import process from "node:process";
import { cacheDirectory } from "../../test/cluster/paths.ts";
import { command } from "../stages.ts";

/** The same choice as in test/e2e/lane.ts. Three lanes suit a machine that has nothing else to do. */
const { JET_CLUSTER: onlyCluster, JET_TEST_LANES: laneCount = "2" } = process.env;
const allLanes = onlyCluster === undefined ? ["a", "c", "e"].slice(0, Number(laneCount)) : [onlyCluster];

/** Tests that damage or end a cluster use their lane's spare one. */
const spareOf = (lane: string) => ({ c: "d", d: "d", e: "f", f: "f" })[lane] ?? "b";

/**
 * Runs `work` with an empty Kubernetes for each lane that has a file to run, and stops them all afterwards.
 * State from an interrupted run is removed first, because it is not what the tests are about.
 */
export async function withLanes(fileCount: number, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  const lanes = allLanes.slice(0, fileCount);
  const clusters = [...new Set([...lanes, ...lanes.map(spareOf)])];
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
