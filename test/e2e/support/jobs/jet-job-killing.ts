/** Kills the operator at the steps of a JetJob's rollouts, by following the JetJob's ledger. */

import { setTimeout as sleep } from "node:timers/promises";
import { jobChildNames } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { type KubeObject, watch } from "../../../cluster/kube-watch.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** Returns the rollout's kind and step, such as `Upgrade/Copying`, or undefined if there is no rollout. */
function stepOf(ledger: ConfigMap | undefined): string | undefined {
  const { rollout } = JSON.parse(ledger?.data?.["ledger"] ?? "{}") as { rollout?: { kind: string; step: string } };
  return rollout && `${rollout.kind}/${rollout.step}`;
}

export interface KillPlan {
  readonly job: string;
  /** Returns the time between the start of a step and the kill. */
  delayMillis(): number;
  /** Kills the operator, calls `whileDown`, and starts the next operator without waiting for it to lead. */
  restartOperator(whileDown: () => Promise<void>): Promise<void>;
}

/**
 * Runs `action`, and kills the operator once at each step that the ledger reaches in the meantime.
 * @returns the steps at which the ledger stood while the operator was down.
 */
export async function killAtEachStep(
  cluster: TestedCluster,
  plan: KillPlan,
  action: () => Promise<unknown>,
): Promise<string[]> {
  const { ledger: name } = jobChildNames(plan.job);
  const seen = new Set<string>();
  const interrupted: string[] = [];
  let kills = Promise.resolve();
  const recordStep = async () => {
    const step = stepOf((await cluster.api.request("GET", cluster.at("configmaps", name))) as ConfigMap);
    if (step !== undefined) interrupted.push(step);
  };
  const configMaps = watch<ConfigMap>(cluster.api, `/api/v1/namespaces/${cluster.namespace}/configmaps`, () => {
    const step = stepOf(configMaps.items().find(({ metadata }) => metadata.name === name));
    if (step === undefined || seen.has(step)) return;
    seen.add(step);
    kills = kills.then(() => sleep(plan.delayMillis())).then(() => plan.restartOperator(recordStep));
  });
  try {
    await action();
  } finally {
    configMaps.stop();
    await kills;
  }
  return interrupted;
}
