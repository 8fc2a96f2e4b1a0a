import { up } from "../../../cluster/cluster.ts";
import { type EngineVersion, importEngineImage } from "../members/engines.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";
import { installOperator, type Release } from "./operator-release.ts";
import type { RunningOperator } from "./running-operator.ts";

/**
 * Starts the disposable Kubernetes cluster, imports the image of one engine version, and installs an operator that
 * watches one namespace.
 */
export async function operatorFor(
  namespace: string,
  { name, version }: { readonly name: string; readonly version: EngineVersion },
): Promise<Release> {
  await up({}, console.log);
  await importEngineImage(version);
  return await installOperator({ name, watches: [namespace] });
}

/** Prints the cluster's status and the end of the operator's log, for diagnosing a failed test. */
export async function printState(cluster: TestedCluster, operator: RunningOperator): Promise<void> {
  console.error(JSON.stringify((await cluster.read().catch(() => undefined))?.status, undefined, 1));
  console.error((await operator.log()).split("\n").slice(-80).join("\n"));
}
