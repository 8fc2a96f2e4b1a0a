/** Observes members without the operator, so that every variant is treated alike. */

import { port } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../cluster/run.ts";
import { readMemberHealth } from "../e2e/support/members/health-sampler.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";

/** By default, a member first searches for other clusters after five minutes, and then every two. */
const mergeMillis = 600_000;
const steadyMillis = 6_000;

/** Waits until all members are in one cluster, have their partition backups, and have finished any merge. */
export async function waitForOneCluster(cluster: TestedCluster, size: number): Promise<void> {
  let obstructedAt = Date.now();
  const isSteady = async () => {
    const askedAt = Date.now();
    await assertOneCluster(cluster, size).catch((error: unknown) => {
      obstructedAt = Date.now();
      throw error;
    });
    return askedAt - obstructedAt >= steadyMillis || undefined;
  };
  await until(`one cluster of ${size}`, isSteady, { timeoutMillis: mergeMillis, everyMillis: 3_000 });
}

async function assertOneCluster(cluster: TestedCluster, expectedSize: number): Promise<void> {
  const pods = (await cluster.pods()).map(({ metadata }) => metadata.name);
  if (pods.length !== expectedSize) throw new Error(`there are ${pods.length} pods`);
  for (const pod of pods) {
    const { safe, size } = await readMemberHealth(cluster, pod);
    if (size !== expectedSize) throw new Error(`${pod} sees ${size} members`);
    if (!safe) throw new Error(`${pod} lacks partition backups`);
  }
  for (const pod of pods) {
    // A member is safe before it has merged its data, and only its log shows the difference.
    const log = String(await cluster.api.request("GET", `${cluster.at("pods", pod)}/log?container=engine`));
    if (log.match(/ is MERG\w+/g)?.at(-1) === " is MERGING") throw new Error(`${pod} is merging`);
  }
}

/** Returns the member pods in the order of the engine's member list, which begins with the master. */
export async function podsByAge(cluster: TestedCluster) {
  const pods = await cluster.pods();
  const path = `${cluster.at("pods", `${cluster.name}-0:${port.member}`)}/proxy/hazelcast/rest/cluster`;
  const { members } = (await cluster.api.request("GET", path)) as { members: { address: string }[] };
  const [master, victim, ...younger] = members.flatMap(({ address }) =>
    pods.filter(({ status }) => address.startsWith(`[${status.podIP}]`)),
  );
  if (!master || !victim) throw new Error(`too few members have a pod: ${JSON.stringify(members)}`);
  return { master, victim, younger };
}
