/** Takes a Kafka job whose keys and state are plain records through restarts of each kind. Each test depends on the one before. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { ensureImage } from "../../images/images.ts";
import { operations } from "../../matrix/operations.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { accounts, findWrongTotals, startKafka, startTraffic, type Traffic } from "../support/jobs/kafka.ts";
import { recordsJobJar, recordsJobSpec } from "../support/jobs/records-job.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-kafka-records", "orders");
const job = testedJob(cluster, "totals", () => operator);
let operator: Release | undefined;
let traffic: Traffic;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "kafka-records", watches: [cluster.namespace] });
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  await cluster.kubectl("create", "configmap", "records", `--from-file=job.jar=${await recordsJobJar()}`);
  await startKafka(cluster.namespace);
  await cluster.apply({
    ...jetJobClusterSpec("5.7.0", 3),
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
  });
  traffic = await startTraffic(cluster.namespace, { input: "payments", output: "totals", partitions: 3 });
  await cluster.ready(3);
});
afterAll(() => operator?.end());

/** Waits for the results of input that is sent from now on, and checks the whole output topic. */
async function expectExactTotals(label: string): Promise<void> {
  await job.ready();
  const results = ((await traffic.sendUntil(Number.MAX_SAFE_INTEGER)) + 10) * accounts.length;
  const count = async () => (await traffic.totals()).length;
  await expect.poll(count, { timeout: 200_000, interval: 1_000 }).toBeGreaterThan(results);
  const totals = await traffic.totals();
  expect(findWrongTotals(totals)).toEqual([]);
  expect(totals.at(-1)?.label).toBe(label);
}

test.each(["v1", "v2", "v3"])("the results are exact after the rollout of %s", async (label) => {
  await job.apply(recordsJobSpec(label, "kafka:9092"));
  await expectExactTotals(label);
});

test("the results are exact after a member is killed", async () => {
  const { pod, uuid } = (await cluster.ready(3)).status!.members![1]!;
  const victims = (await cluster.pods()).filter(({ metadata }) => metadata.name === pod);
  signalMembers(victims, "SIGKILL");
  await cluster.waitFor("its replacement", ({ status }) => (status?.members?.[1]?.uuid ?? uuid) !== uuid);
  await cluster.ready(3);
  await expectExactTotals("v3");
});

test.each(["rolling-update", "stop-and-start"])("the results are exact after a %s", async (operation) => {
  await operations.find(({ name }) => name === operation)!.run(cluster);
  await expectExactTotals("v3");
});
