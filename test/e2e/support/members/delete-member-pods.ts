import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../../cluster/run.ts";
import type { TestedCluster } from "./jet-clusters.ts";

export interface PodDeletion {
  /** Defaults to all member pods. */
  readonly count?: number;
  readonly intervalMillis?: number;
  readonly graceSeconds?: number;
}

/** Deletes member pods as a user would, and waits until they are gone. */
export async function deleteMemberPods(
  cluster: TestedCluster,
  { count, intervalMillis = 0, graceSeconds }: PodDeletion = {},
): Promise<void> {
  const all = (await cluster.pods()).map(({ metadata }) => metadata);
  const pods = all.filter(({ name }) => new RegExp(`^${cluster.name}-\\d+$`).test(name)).slice(0, count);
  const query = graceSeconds === undefined ? "" : `?gracePeriodSeconds=${graceSeconds}`;
  for (const { name } of pods) {
    await cluster.api.request("DELETE", cluster.at("pods", name) + query);
    await sleep(intervalMillis);
  }
  const areGone = async () =>
    (await cluster.pods()).every(({ metadata }) => pods.every(({ uid }) => uid !== metadata.uid)) || undefined;
  await until("the end of the deleted pods", areGone, { timeoutMillis: 700_000, everyMillis: 500 });
}
