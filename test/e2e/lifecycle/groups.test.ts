/** Counts the restarts of a job while members leave in a group. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { readDepartures } from "../support/members/leaving.ts";
import { masterPod } from "../support/members/user-steps.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-groups", "orders");
const target = connectionTarget(cluster, version);
const stock = { entries: 5_000, length: 1_000 };
let operator: Release;
let job: CountingJob;
let client: EngineClient;

const spec = (replicas: number, more: JetClusterSpecInput = {}): JetClusterSpecInput => ({
  ...disposableSpec,
  replicas,
  version,
  backupCount: 2,
  config: { hazelcast: { map: { default: { "backup-count": 2 } } } },
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "500Mi" } },
  network: { clients: [{ podSelector: { matchLabels: target.labels } }] },
  ...more,
});

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "groups", version });
  await cluster.remove();
  // The master is then among the first three members.
  await cluster.apply(spec(3));
  await cluster.ready(3);
  await growTo(5);
  job = await startCountingJob(target, { name: "counter", protected: true });
  const engine = { clusterName: target.clusterName, address: target.address };
  client = await startClient(clusterHost, {
    namespace: cluster.namespace,
    name: "stock",
    labels: target.labels,
    engine,
  });
  await client.waitConnected(120_000);
  await client.fill("stock", stock);
}, 600_000);
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await Promise.all([job?.stop(), client?.stop()]);
  await operator?.end();
});

async function growTo(replicas: number): Promise<void> {
  await cluster.apply(spec(replicas));
  await cluster.ready(replicas);
  await cluster.waitFor(
    "the agents' reports",
    ({ status }) => status?.members?.every((each) => each.agentVersion) === true,
  );
}

/** Only the master logs the start of an execution. */
async function readExecutions(): Promise<string[]> {
  const log = await cluster.kubectl("logs", (await masterPod(cluster))!);
  return log.match(/(?<=Start executing job 'counter', execution )[-\da-f]+/g) ?? [];
}

/** Applies the spec, checks the data and the job's results, and returns the sizes of the groups and the job's restarts. */
async function change(to: JetClusterSpecInput) {
  const since = Date.now();
  const before = await readExecutions();
  const executions = new Set<string>();
  let hasEnded = false;
  const collect = async () => {
    for (const id of await readExecutions().catch(() => [])) if (!before.includes(id)) executions.add(id);
  };
  const polling = (async () => {
    for (; !hasEnded; await pause(2_000)) await collect();
  })();
  try {
    await cluster.apply(to);
    const hasFinished = (finishedAt = "") => Date.parse(finishedAt) > since;
    await cluster.waitFor("the change", ({ status }) => hasFinished(status?.lastOperation?.finishedAt), 600_000);
    await job.expectProgress();
  } finally {
    hasEnded = true;
    await polling;
  }
  await collect();
  const now = await cluster.ready(to.replicas!);
  expect([now.status?.lastOperation?.result, condition(now, "StateLost")?.status]).toEqual(["Succeeded", "False"]);
  expect(await client.differing("stock", stock)).toBe(0);
  const groups = readDepartures(operator.user, cluster, since).map(({ pods }) => pods.length);
  const result = { groups, restarts: executions.size, quorum: now.status?.jobs?.[0]?.quorum };
  console.log(`${JSON.stringify(result)} in ${Math.round((Date.now() - since) / 1_000)} s`);
  return result;
}

test("scales down from five members to three with one restart, and lowers the job's quorum", async () => {
  expect(await change(spec(3))).toEqual({ groups: [2], restarts: 1, quorum: 2 });
});
