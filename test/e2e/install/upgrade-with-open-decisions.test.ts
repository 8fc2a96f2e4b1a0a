/** Upgrades the operator while a deleted JetJob's state is retained in one cluster, and a loss is unacknowledged in another. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { backUp, forceDeleteMembers, restoredTo } from "../support/archive/total-loss.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, podUids } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import { applyDefinitions, type Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";
import { applyReleasedCrds, switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const release = "c5db8ac5";
const installation = { name: "undecided", namespace: "undecided-system", watches: "jet-e2e-undecided" };
const [orders, lost] = [testedCluster(installation.watches, "orders"), testedCluster(installation.watches, "lost")];
const spec = { ...jetJobClusterSpec(newestEngine, 1), backup: { keep: 2 } };
const job = testedJob(orders, "counter", () => operator);
const jobSpec = { ...versionedSpec(job.name, { version: "v1" }), deletionPolicy: "Retain" } as const;
const stock = { entries: 1_000, length: 100 };

let operator: Release;
let jobId: string | undefined;
let backedUpAt: string | undefined;
let pods: unknown;

const connect = (cluster: TestedCluster) => nextReader(undefined, connectionTarget(cluster, newestEngine));
const isLost = (now: JetCluster) => condition(now, "StateLost")?.status === "True";
const allPods = () => Promise.all([orders, lost].map((cluster) => podUids(cluster)));

async function retainJob(): Promise<void> {
  await orders.apply(spec);
  await uploadVersionedJar(orders, newestEngine);
  await job.apply(jobSpec);
  jobId = (await job.ready()).status?.jobId;
  const reader = await connect(orders);
  await expectExactlyOnce(reader, job.name, ["v1"]);
  await reader.stop();
  await orders.kubectl("delete", "jetjob", job.name);
}

async function loseState(): Promise<void> {
  await lost.apply(spec);
  await lost.ready(1);
  const writer = await connect(lost);
  await writer.fill("stock", stock);
  await writer.stop();
  backedUpAt = (await backUp(lost))?.archive?.copiedSince;
  await forceDeleteMembers(lost);
  await lost.waitFor("the loss", (now) => isLost(now) && now.status?.members?.length === 1);
}

beforeAll(async () => {
  operator = await operatorFor(installation.watches, { name: installation.name, version: newestEngine });
  await applyReleasedCrds(release);
  await switchToRelease(installation, release);
  await operator.leads();
  await retainJob();
  await loseState();
  pods = await allPods();
  await applyDefinitions();
  await switchToCurrent(installation);
  await operator.leads();
});
afterAll(async () => {
  await applyDefinitions();
  await operator?.end();
});

test("the loss is still reported, and no member has restarted", async () => {
  // This edit affects no pod. The status for its generation can only come from the operator that now leads.
  for (const cluster of [orders, lost]) await cluster.apply({ ...spec, splitBrain: { settleSeconds: 3 } });
  await orders.ready(1);
  const now = await lost.waitFor(
    "a status",
    ({ metadata, status }) => status?.observedGeneration === metadata.generation,
  );
  expect([isLost(now), await allPods()]).toEqual([true, pods]);
});

test("the retained job is listed, and continues with its state", async () => {
  expect(await runPlugin(orders.namespace, "retained", "list")).toContain(jobId);
  await job.apply(jobSpec);
  expect((await job.ready()).status?.jobId).toBe(jobId);
  const reader = await connect(orders);
  await expectExactlyOnce(reader, job.name, ["v1"]);
  await reader.stop();
});

test("the release's backup resolves the loss", async () => {
  await runPlugin(lost.namespace, "accept", lost.name, "restore-archive");
  await restoredTo(lost, backedUpAt);
  const reader = await connect(lost);
  expect(await reader.differing("stock", stock)).toBe(0);
  await reader.stop();
});
