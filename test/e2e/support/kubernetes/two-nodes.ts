/** A Kubernetes whose second node a test may lose. The operator runs on the first. */
import { clusterHost, down, up } from "../../../cluster/cluster.ts";
import { nodePlans } from "../../../cluster/paths.ts";
import { importEngineImage, newestEngine } from "../members/engines.ts";
import { installOperator, type ReleaseOptions } from "../operator/operator-release.ts";

const [first, second] = nodePlans;

export async function scheduleOnlyOn(node: { readonly name: string }): Promise<void> {
  for (const { name } of [first, second]) await clusterHost.kubectl([name === node.name ? "uncordon" : "cordon", name]);
}

/** Erases the test cluster, so the caller must have selected its lane's spare one. */
export async function startTwoNodes(operator: ReleaseOptions): Promise<void> {
  await down({ purge: true }, console.log);
  await up({ nodes: 2 }, console.log);
  await scheduleOnlyOn(first);
  await installOperator(operator);
  await importEngineImage(newestEngine);
}
