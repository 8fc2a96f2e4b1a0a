/** Stops and starts the installed operator, and reads the settings from which it builds pods. */

import type { V1Deployment } from "@kubernetes/client-node";
import { loadConfig } from "../../../src/config.ts";
import { settingsFrom } from "../../../src/jetcluster/controller/operator-settings.ts";
import type { OperatorSettings } from "../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { clusterHost } from "../../../test/cluster/cluster.ts";
import { until } from "../../../test/cluster/run.ts";
import type { Release } from "../../../test/e2e/support/operator/operator-release.ts";

export const releaseName = "bench-downtime";

const deployment = `deployment/${releaseName}`;

const kubectl = ({ namespace }: Release, ...args: readonly string[]) => clusterHost.kubectl(["-n", namespace, ...args]);

/** Does nothing if the operator is running. */
export async function startOperator(operator: Release): Promise<void> {
  await kubectl(operator, "scale", deployment, "--replicas=1");
  await operator.leads();
}

/** A paused operator would still poll the members and delete the baseline's helper pods, so it is stopped instead. */
export async function stopOperator(operator: Release): Promise<void> {
  await kubectl(operator, "scale", deployment, "--replicas=0");
  const isGone = async () => (await kubectl(operator, "get", "pods", "-o=name")).trim() === "" || undefined;
  await until("the operator's pod to be gone", isGone, { timeoutMillis: 120_000 });
}

export async function readOperatorSettings(operator: Release): Promise<OperatorSettings> {
  const { spec } = JSON.parse(await kubectl(operator, "get", deployment, "-o=json")) as V1Deployment;
  const args = spec?.template.spec?.containers[0]?.args ?? [];
  return settingsFrom(loadConfig([...args, `--pod-name=${releaseName}`, `--pod-namespace=${operator.namespace}`], {}));
}
