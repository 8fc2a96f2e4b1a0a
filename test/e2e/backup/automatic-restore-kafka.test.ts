/**
 * Takes examples/kafka through the loss of all members and of its namespace, with the same manifests throughout. Each
 * test depends on the one before.
 */
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { ensureImage } from "../../images/images.ts";
import { jarImageRecipe, kafkaExampleJar } from "../../images/job-images.ts";
import { read } from "../../unit/docs/pages.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { accounts, startKafka, startTraffic, type Traffic } from "../support/jobs/kafka.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const exampleCluster: JetClusterSpecInput = parse(read("examples/kafka/cluster.yaml")).spec;
const exampleJob: JetJobSpecInput = parse(read("examples/kafka/job.yaml")).spec;
const namespaces = { broker: "jet-e2e-broker", first: "jet-e2e-first-site", second: "jet-e2e-second-site" };
const jarImage = "jet.local/totals:1";

let operator: Release;
let bucket: TestedBucket;
let traffic: Traffic;
let cluster = testedCluster(namespaces.first, exampleJob.cluster);
let jobId: string | undefined;
const job = () => testedJob(cluster, "totals", () => operator);

async function applyManifests(): Promise<void> {
  const broker = `kafka.${namespaces.broker}.svc.cluster.local`;
  await cluster.kubectl("create", "service", "externalname", "kafka", `--external-name=${broker}`);
  await createSecrets(cluster);
  const s3 = { ...bucket.s3(), prefix: "shop/streams" };
  await cluster.apply({
    ...jetJobClusterSpec("5.7.0", 3),
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
    jobs: { ...exampleCluster.jobs },
    backup: { schedule: "* * * * *", autoRestore: { maxAgeSeconds: 3_600 }, to: { s3 } },
    restoreFrom: { ifNoBackup: "StartEmpty", s3 },
  });
  await job().apply({ ...exampleJob, jar: { ...exampleJob.jar, image: jarImage } });
}

/** A restore repeats results, but none may be wrong or missing. A job without its state would repeat the first one. */
async function expectNewTotals(): Promise<void> {
  const round = (await traffic.sendUntil(Number.MAX_SAFE_INTEGER)) + 10;
  const probe = async () => {
    const totals = await traffic.totals();
    const arrived = (account: string) => totals.some((each) => each.account === account && each.count >= round);
    return accounts.every(arrived) ? totals : undefined;
  };
  const totals = await until(`the totals of round ${round}`, probe, { timeoutMillis: 200_000, everyMillis: 1_000 });
  expect(totals.filter(({ count, total }) => total !== (count * (count + 1)) / 2)).toEqual([]);
  for (const account of accounts) {
    const counts = totals.filter((each) => each.account === account).map(({ count }) => count);
    expect(new Set(counts).size).toBe(Math.max(...counts));
    expect(counts.lastIndexOf(1)).toBe(0);
  }
}

async function nextUpload(): Promise<void> {
  const began = Date.now();
  await cluster.waitFor("an upload", ({ status }) => Date.parse(status?.backupInBucket?.copiedSince ?? "") > began);
}

async function expectRestore(expected: { readonly automatic: boolean }): Promise<void> {
  await cluster.waitFor("the restore", ({ status }) => status?.lastRestore !== undefined);
  expect((await cluster.ready(3)).status?.lastRestore).toMatchObject(expected);
}

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "sites", watches: Object.values(namespaces) });
  const example = await jarImageRecipe(jarImage, await kafkaExampleJar(console.log), exampleJob.jar?.path ?? "");
  await clusterHost.importImage((await cachedImage(example, console.log)).tar);
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  [bucket] = await Promise.all([startBucket(), startKafka(namespaces.broker)]);
  traffic = await startTraffic(namespaces.broker, { input: "payments", output: "totals", partitions: 3 });
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await operator?.end();
  await bucket?.[Symbol.asyncDispose]();
});

test("the manifests start an empty cluster while the bucket is empty", async () => {
  await applyManifests();
  expect((await cluster.ready(3)).status?.lastRestore).toBeUndefined();
  jobId = (await job().ready()).status?.jobId;
  await expectNewTotals();
});

test("the job runs again without a command after all members are killed", async () => {
  await nextUpload();
  await expectNewTotals();
  expect(signalMembers(await cluster.pods(), "SIGKILL")).toBe(true);
  await expectRestore({ automatic: true });
  await expectNewTotals();
  expect((await job().ready()).status?.jobId).toBe(jobId);
});

test("the same manifests bring the job back in a new namespace", async () => {
  await cluster.remove();
  cluster = testedCluster(namespaces.second, exampleJob.cluster);
  await applyManifests();
  await expectRestore({ automatic: false });
  await expectNewTotals();
  expect((await job().ready()).status?.jobId).toBe(jobId);
});

test("the new cluster uploads its backups to the same prefix", async () => {
  await nextUpload();
  expect(Buffer.from(await bucket.get("shop/streams/volume.json")).toString()).toContain(namespaces.second);
});
