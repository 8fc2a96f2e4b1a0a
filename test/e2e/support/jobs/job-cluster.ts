/** Helpers for tests that edit a small cluster while a job is running. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BlockedBy, JetCluster, JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { Forecast } from "../../../../src/jetcluster/core/forecast/predict-operator-steps.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { until } from "../../../cluster/run.ts";
import { userShell } from "../../../integration/cli/user-shell.ts";
import { archiveModeSpec } from "../archive/archived-clusters.ts";
import type { EngineVersion } from "../members/engines.ts";
import { disposableSpec, type TestedCluster } from "../members/jet-clusters.ts";

/** The labels of the client pods that the cluster admits. */

const labels = { "jet-e2e/client": "yes" };

export const smallSpec = (version: EngineVersion) => ({
  ...disposableSpec,
  ...archiveModeSpec(labels),
  replicas: 3,
  version,
});

/** Returns the connection settings for both the sample job and a client. */
export function connectionTarget({ name, namespace }: TestedCluster, version: EngineVersion) {
  const engine = { clusterName: name, address: `${name}.${namespace}.svc.cluster.local:5701` };
  return { ...engine, engine, namespace, version, labels };
}

export const podUids = async (cluster: TestedCluster) => (await cluster.pods()).map(({ metadata }) => metadata.uid);

/** Waits until `status.blockedBy` has an entry whose `observed` field contains this text. */
export async function waitForBlockerContaining(cluster: TestedCluster, text: string): Promise<BlockedBy> {
  const find = ({ status }: JetCluster) => status?.blockedBy?.find(({ observed }) => observed.includes(text));
  return find(await cluster.waitFor(text, (now) => find(now) !== undefined, 240_000))!;
}

/** Waits for the cluster's first Warning event with this reason, and returns the messages of all such events. */
export function waitForWarnings(cluster: TestedCluster, reason: string): Promise<string[]> {
  const selector = `--field-selector=type=Warning,reason=${reason},involvedObject.name=${cluster.name}`;
  const messages = async () => {
    const { items } = JSON.parse(await cluster.kubectl("get", "events", selector, "-o=json"));
    return items.length > 0 ? (items as { message: string }[]).map(({ message }) => message) : undefined;
  };
  return until(`a warning ${reason}`, messages, { timeoutMillis: 60_000 });
}

/** Returns the reason of each step that `kubectl jet plan` predicts for this spec. */
export async function plannedStepReasons(cluster: TestedCluster, spec: JetClusterSpecInput): Promise<string[]> {
  const shell = userShell(clusterHost.kubeconfigPath);
  try {
    const file = join(shell.directory, "cluster.json");
    writeFileSync(file, cluster.manifest(spec));
    const { steps } = JSON.parse(await shell.run(`kubectl jet plan -f ${file} -o json || [ $? = 3 ]`)) as Forecast;
    return steps.map(({ reason }) => reason);
  } finally {
    shell.end();
  }
}

/** Runs the kubectl command at the end of a message, as a user would. */
export async function runSuggestedCommand(message = ""): Promise<void> {
  const shell = userShell(clusterHost.kubeconfigPath);
  await shell.run(message.slice(message.lastIndexOf("kubectl "))).finally(() => shell.end());
}
