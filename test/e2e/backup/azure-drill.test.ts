/** Copies examples/kafka through Azurite into another namespace, with its job suspended. Each test depends on the one before. */

import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { ensureImage } from "../../images/images.ts";
import { jarImageRecipe, kafkaExampleJar } from "../../images/job-images.ts";
import type { Azurite } from "../../integration/archive/azurite.ts";
import { azureAccount, startAzurite } from "../../integration/archive/azurite.ts";
import { read } from "../../unit/docs/pages.ts";
import { onFirstNode } from "../support/archive/bucket.ts";
import { backUp } from "../support/archive/total-loss.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { runSuggestedCommand } from "../support/jobs/job-cluster.ts";
import type { Traffic } from "../support/jobs/kafka.ts";
import { accounts, startKafka, startTraffic } from "../support/jobs/kafka.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import type { TestedCluster } from "../support/members/jet-clusters.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { installOperator } from "../support/operator/operator-release.ts";

const exampleJob: JetJobSpecInput = parse(read("examples/kafka/job.yaml")).spec;
const source = testedCluster("jet-e2e-drill-source", exampleJob.cluster);
const copy = testedCluster("jet-e2e-drill-copy", exampleJob.cluster);
const installation = { name: "drill", namespace: "drill-system", watches: `${source.namespace},${copy.namespace}` };
const jarImage = "jet.local/totals:1";

let operator: Release;
let azurite: Azurite;
let traffic: Traffic;

const jobIn = (cluster: TestedCluster) => testedJob(cluster, "totals", () => operator);
const azure = () => ({
  account: azureAccount.name,
  container: "backups",
  prefix: "shop/streams",
  endpoint: azurite.endpoint,
  credentialsSecretRef: { name: "azure" },
});

async function create(cluster: TestedCluster, spec: JetClusterSpecInput): Promise<void> {
  await cluster.kubectl("create", "secret", "generic", "azure", `--from-literal=AZURE_STORAGE_KEY=${azureAccount.key}`);
  await cluster.apply({
    ...jetJobClusterSpec("5.7.0", 1),
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
    ...spec,
  });
  await jobIn(cluster).apply({ ...exampleJob, jar: { ...exampleJob.jar, image: jarImage } });
  await cluster.ready(1);
}

async function expectExactTotals(rounds: number): Promise<void> {
  const haveArrived = async () => (await traffic.totals()).length >= rounds * accounts.length || undefined;
  await until(`the totals of round ${rounds}`, haveArrived, { timeoutMillis: 200_000, everyMillis: 1_000 });
  const totals = await traffic.totals();
  const expected = Array.from({ length: rounds }, (_, index) => ((index + 1) * (index + 2)) / 2);
  for (const account of accounts)
    expect(totals.filter((each) => each.account === account).map(({ total }) => total)).toEqual(expected);
}

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: installation.name, watches: [source.namespace, copy.namespace] });
  const example = await jarImageRecipe(jarImage, await kafkaExampleJar(console.log), exampleJob.jar?.path ?? "");
  await clusterHost.importImage((await cachedImage(example, console.log)).tar);
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  [azurite] = await Promise.all([startAzurite(onFirstNode), startKafka(source.namespace)]);
  await copy.kubectl(
    "create",
    "service",
    "externalname",
    "kafka",
    `--external-name=kafka.${source.namespace}.svc.cluster.local`,
  );
  traffic = await startTraffic(source.namespace, { input: "payments", output: "totals", partitions: 3 });
});
beforeEach(() => onTestFailed(() => printState(copy, operator)));
afterAll(async () => {
  await operator?.end();
  await azurite?.[Symbol.asyncDispose]();
});

test("a cluster with a running job is backed up to Azure", async () => {
  await create(source, { backup: { to: { azure: azure() } } });
  await jobIn(source).ready();
  await traffic.sendUntil(10);
  await expectExactTotals(10);
  expect((await backUp(source))?.backupInBucket?.location).toContain("azure://shop/backups/shop/streams/generation-1-");
  await jobIn(source).remove();
});

test("the copy's job writes nothing, although it has input", async () => {
  await traffic.sendUntil(20);
  await create(copy, { restoreFrom: { azure: azure(), name: "latest", suspendJobs: true } });
  await jobIn(copy).waitFor("the hold", ({ status }) => status?.phase === "Suspended" && status.jobId !== undefined);
  await expectExactTotals(10);
});

test("the printed command resumes the job with its state", async () => {
  const held = await jobIn(copy).waitFor("the hold", ({ status }) => status?.blockedBy?.[0]?.check === "HeldByCluster");
  await expectExactTotals(10);
  await runSuggestedCommand(held.status?.blockedBy?.[0]?.command);
  await expectExactTotals(20);
  await jobIn(copy).ready();
});
