/** Upgrades from 0.5.0 with what that release recommended: three members, `Ping` and a bucket. Each test depends on the one before. */
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { memberLogs } from "../support/members/outages.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const installation = { name: "recommended", namespace: "recommended-system", watches: "jet-e2e-recommended" };
const cluster = testedCluster(installation.watches, "orders");
const target = connectionTarget(cluster, newestEngine);
const spec = jetJobClusterSpec(newestEngine, 3);
const running = testedJob(cluster, "counter", () => operator);
const suspended = testedJob(cluster, "paused", () => operator);
const stock = { entries: 1_000, length: 100 };

let operator: Release;
let bucket: TestedBucket;
let reader: EngineClient;
const backups: string[] = [];
let settleSeconds = spec.splitBrain.settleSeconds;

const upgrade = () => switchToCurrent(installation).then(() => operator.leads());

/** Each call also makes an edit that affects no pod, so the status that follows is from the operator that now leads. */
async function reach(state: "Running" | "Stopped"): Promise<void> {
  settleSeconds += 1;
  await cluster.apply({
    ...spec,
    network: { ...spec.network, failureDetection: "Ping" },
    backup: { keep: 7, to: { s3: bucket.s3() } },
    splitBrain: { settleSeconds },
    suspend: state === "Stopped",
  });
  if (state === "Running") await cluster.ready(3);
  else
    await cluster.waitFor(
      "the stop",
      (now) =>
        now.status?.observedGeneration === now.metadata.generation && condition(now, "Suspended")?.status === "True",
    );
}

async function backUp(): Promise<void> {
  const output = await runPlugin(cluster.namespace, "backup", "create", cluster.name);
  backups.push(output.match(/(?<![\w-])backup-\d+\b/)?.[0] ?? output);
}

async function expectStateKept(): Promise<void> {
  await suspended.waitForPhase("Suspended");
  await running.ready();
  await expectExactlyOnce(reader, running.name, ["v1"]);
  expect(await reader.differing("stock", stock)).toBe(0);
}

async function countStarts() {
  const pods = await cluster.pods();
  return {
    members: pods.map(({ metadata, status }) => [metadata.uid, status.containerStatuses?.[0]?.containerID]),
    jobs: (await memberLogs(cluster)).match(/Start executing job '(counter|paused)'/g)?.length,
  };
}

async function expectNoRestartBy(replaceOperator: () => Promise<void>): Promise<void> {
  const before = await countStarts();
  expect(before.jobs).toBeGreaterThan(0);
  await replaceOperator();
  await reach("Running");
  await expectStateKept();
  expect(await countStarts()).toEqual(before);
}

async function expectBackupsInBucket(): Promise<void> {
  expect(backups).toHaveLength(2);
  for (const id of backups) {
    const copy = `stock-${id}`;
    await runPlugin(
      cluster.namespace,
      "backup",
      "restore",
      cluster.name,
      id,
      "--from=bucket",
      "--map=stock",
      `--as=${copy}`,
    );
    expect(await reader.size(copy)).toBe(stock.entries);
    expect(await reader.differing(copy, stock)).toBe(0);
  }
}

beforeAll(async () => {
  operator = await operatorFor(installation.watches, { name: installation.name, version: newestEngine });
  await switchToRelease(installation, "8b0364fd");
  await operator.leads();
  bucket = await startBucket();
  await createSecrets(cluster);
  await reach("Running");
  await uploadVersionedJar(cluster, newestEngine);
  for (const job of [running, suspended]) await job.apply(versionedSpec(job.name, { version: "v1" }));
  reader = await nextReader(undefined, target);
  await reader.fill("stock", stock);
  await suspended.ready();
  await expectExactlyOnce(reader, suspended.name, ["v1"]);
  await suspended.apply({ ...versionedSpec(suspended.name, { version: "v1" }), suspend: true });
  await expectStateKept();
  await backUp();
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await operator?.end();
  await bucket?.[Symbol.asyncDispose]();
});

test("an upgrade restarts neither the release's members nor a job", async () => {
  await expectNoRestartBy(upgrade);
  await backUp();
});

test("the cluster stops, and starts with its state", async () => {
  await reach("Stopped");
  await reach("Running");
  reader = await nextReader(reader, target);
  await expectStateKept();
});

test("the new operator restores the backups of both versions from the bucket", () => expectBackupsInBucket());

test("the suspended job continues with its state", async () => {
  await suspended.apply({ ...versionedSpec(suspended.name, { version: "v2" }), suspend: false });
  await suspended.ready();
  await expectExactlyOnce(reader, suspended.name, ["v1", "v2"]);
});
