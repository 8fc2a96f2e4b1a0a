/** Takes the manifest of docs/reference/consistency.md through splits, scaling and a stop. The tests run in order, while clients write. */

import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { findAnomalies, formatAnomalies, isAcknowledged } from "../../consistency/checker.ts";
import { type ClientPod, startClientPod } from "../../consistency/client-pod.ts";
import type { WorkloadClient } from "../../consistency/clients.ts";
import { startWorkload, structuresNamed, type Workload } from "../../consistency/workload.ts";
import { recipeClientProperties as properties, recipeSpec } from "../../unit/docs/consistency-recipe.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { fastFailureDetection } from "../support/members/failure-detection.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-consistency";
const cluster = testedCluster(namespace, "bank");
const engine = { clusterName: "bank", address: `bank.${namespace}.svc.cluster.local:${port.member}` };
const job = { name: "totals", map: "totals", keys: 10, rate: 50, protected: true };

const spec = (majority: object = {}) =>
  recipeSpec({
    ...disposableSpec,
    version,
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "500Mi" } },
    network: { policy: "None" },
    splitBrain: { settleSeconds: 10 },
    config: {
      properties: {
        ...fastFailureDetection,
        // The recipe's heartbeat tolerance must lie well between these two. The interval is the default.
        "hazelcast.heartbeat.interval.seconds": 5,
        "hazelcast.max.no.heartbeat.seconds": 35,
        "hazelcast.partition.count": 31,
      },
      hazelcast: {
        "split-brain-protection": { majority },
        map: { "only-protected": { "split-brain-protection-ref": "majority" } },
      },
    },
  });
const specForFive = spec({ "minimum-cluster-size": 3 });

let operator: Release;
/** Its clients reach every member during a split. */
let everywhere: ClientPod;
let withMajority: ClientPod;
let majorityClient: WorkloadClient;
let clients: WorkloadClient[] = [];
let workload: Workload;
let reader: EngineClient;
let progress: JobProgress;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "consistency", version });
  await healNetwork();
  await cluster.remove();
  await cluster.apply(spec());
  everywhere = await startClientPod(cluster, { name: "everywhere" });
  withMajority = await startClientPod(cluster, { name: "with-majority" });
  await cluster.ready(3);
  await submitSampleJob(clusterHost, { namespace, version, ...engine }, job, console.log);
  reader = await startClient(clusterHost, { namespace, name: "reader", engine });
  progress = await waitForCount(reader, { ...job, count: 100, timeoutMillis: 120_000 });
  majorityClient = await withMajority.startClient({ language: "Node", properties });
  clients = [
    majorityClient,
    await everywhere.startClient({ language: "Java", properties }),
    await everywhere.startClient({ language: "Node", properties }),
    await everywhere.startClient({ language: "Node", properties, name: "one-connection", routing: "one" }),
  ];
  workload = await startWorkload(clients, { ...structuresNamed("consistent.whole"), operationsPerSecond: 4 });
});
afterEach(async ({ task }) => {
  await healNetwork();
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  workload?.stop();
  for (const client of clients) client[Symbol.dispose]();
  await reader?.stop();
  await cluster.remove();
  await operator?.end();
});

/** The master comes first. */
async function memberAddresses(): Promise<string[]> {
  const { members = [] } = (await cluster.read()).status ?? {};
  return members.toSorted((a, b) => Number(b.master) - Number(a.master)).map(({ address }) => address!);
}

/** Keeps the sides apart until each has run as a cluster of its own for a while. */
async function splitAndMerge(sides: readonly (readonly string[])[]): Promise<void> {
  await splitNetwork(sides, port.member);
  await cluster.waitFor(
    "a cluster on each side",
    ({ status: { views = [] } = {} }) =>
      views.length === sides.length && views.every(({ members, heldBy }) => members.length === heldBy.length),
  );
  await sleep(10_000);
  await healNetwork();
}

async function findUndone(name: string, { audit }: Workload): Promise<string> {
  const found = await audit();
  const anomalies = findAnomalies(found);
  const undone = formatAnomalies(anomalies);
  const acknowledged = found.operations.filter(isAcknowledged).length;
  console.log(
    `${name}: ${acknowledged} of ${found.operations.length} operations acknowledged, ${undone} undone`,
    anomalies.slice(0, 3),
  );
  return undone;
}

async function expectExactData(members: number): Promise<void> {
  await cluster.ready(members);
  await workload.waitForProgress();
  progress = await waitForNewProgress(reader, progress, job.map);
  expect(await findUndone("the recipe", workload)).toBe("nothing");
  expect(condition(await cluster.read(), "StateLost")?.status).not.toBe("True");
}

test("a split undoes nothing with the whole recipe, but does with parts of it", async () => {
  using plainClient = await everywhere.startClient({ language: "Node", name: "plain" });
  using onlyProtected = await startWorkload([majorityClient], { map: "only-protected", queues: [] });
  using withoutProperty = await startWorkload([plainClient], { map: "consistent.half", queues: [] });
  const [master = "", ...others] = await memberAddresses();
  await splitAndMerge([[master], [...others, withMajority.address]]);
  await expectExactData(3);
  expect(await findUndone("only split-brain protection", onlyProtected)).toContain("delete");
  expect(await findUndone("without the client's property", withoutProperty)).toContain("insert");
});

test("keeps the data in a scale-up to five", async () => {
  await cluster.apply({ ...spec(), replicas: 5 });
  await expectExactData(5);
});

test("keeps the data in a stop, and in a start with a higher minimum", async () => {
  await cluster.apply({ ...spec(), replicas: 5, suspend: true });
  await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
  await cluster.apply({ ...specForFive, replicas: 5 });
  await expectExactData(5);
});

test("keeps the data when five members split into sides without a majority", async () => {
  const members = await memberAddresses();
  await splitAndMerge([members.slice(0, 1), members.slice(1, 3), members.slice(3)]);
  await expectExactData(5);
});

test("keeps the data in a scale-down to three", async () => {
  await cluster.apply(specForFive);
  await expectExactData(3);
});
