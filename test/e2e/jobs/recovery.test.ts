/** Loses and recreates one JetJob and its single member in several ways, so each test depends on the one before. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { jobChildNames } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { cachedImage } from "../../images/image-cache.ts";
import { jarImageRecipe } from "../../images/job-images.ts";
import { jarWithPadding } from "../../images/padded-jar.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { expectRefusedUpgrade } from "../support/archive/refused-upgrade.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { jobCondition, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { isGone, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = testedEngines[0]!;
const cluster = testedCluster("jet-e2e-job-recovery", "orders");
const name = "counter";
const job = testedJob(cluster, name, () => operator);
const { deletion: _, persistentVolumeClaimRetentionPolicy: __, ...keepingVolumes } = jetJobClusterSpec(version, 1);
const clusterSpec = { ...keepingVolumes, backup: { keep: 2 } };
/** With Cancel, the ledger is deleted with the JetJob, so the next one has to recognize the job by its stamp. */
const spec = {
  ...versionedSpec(name, { version: "v1" }),
  startFrom: { empty: true, token: "long ago" },
  deletionPolicy: "Cancel" as const,
};

let operator: Release | undefined;
let reader: EngineClient | undefined;
let jar: string;
let jobId: string | undefined;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "job-recovery", version });
  await cleanCluster(cluster.namespace, cluster.name);
  await cluster.apply(clusterSpec);
  jar = await uploadVersionedJar(cluster, version);
  await job.apply(spec);
  jobId = (await job.ready()).status?.jobId;
});
afterAll(() => operator?.end());

async function expectStateKept(label: string): Promise<void> {
  reader = await nextReader(reader, connectionTarget(cluster, version));
  expect(await historyAfterProgress(reader, name, label)).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
}

const runCommand = (command = "") => cluster.kubectl(...command.replaceAll("'", "").split(" ").slice(1));

test("continues the job when both resources are deleted, the JetJob first, and applied again", async () => {
  await cluster.kubectl("delete", `jetjob/${name}`, `jetcluster/${cluster.name}`, "--wait=false");
  await Promise.all([job.remove(), cluster.remove()]);
  await job.apply(spec);
  await cluster.apply(clusterSpec);
  expect((await job.ready()).status).toMatchObject({ jobId, revision: 1 });
  await expectStateKept("v1");
});

test("advises the cluster's restore after a total loss, and then names the backup", async () => {
  await cluster.kubectl("create", "job", `--from=cronjob/${cluster.name}-backup`, "first");
  await cluster.waitFor("the backup", ({ status }) => status?.archive?.copiedSince !== undefined);
  await cluster.kubectl("delete", "pod", `${cluster.name}-0`, "--grace-period=0", "--force");
  const command = (await job.waitForReason("StateLost")).status?.blockedBy?.[0]?.command;
  await cluster.waitFor("the same advice", ({ status }) => status?.blockedBy?.[0]?.command === command);
  await runCommand(command);
  const restored = await job.waitFor("the restore", (now) =>
    /was restored from backup 1 of 20/.test(jobCondition(now, "Ready")?.message ?? ""),
  );
  expect(restored.status).toMatchObject({ jobId, phase: "Stable" });
  expect(await cluster.kubectl("events", `--for=jetjob/${name}`, "--types=Warning")).toMatch(/JobRestored.*backup 1/);
  await expectStateKept("v1");
});

test("refuses a jar that does not fit, and deploys it with the suggested memory limit", async () => {
  const large = { image: `jet.local/large-job:${version}`, path: "/job.jar" };
  const recipe = await jarImageRecipe(large.image, await jarWithPadding(jar, 100), large.path);
  await clusterHost.importImage((await cachedImage(recipe, console.log)).tar);
  await cluster.waitFor("the heap use", ({ status }) => status?.memory !== undefined);
  const next = { ...spec, jar: { ...large, arguments: versionedSpec(name, { version: "v2" }).jar.arguments } };
  const mentions = /needs about 2\d\d MB.*orders-0/;
  const { status } = await expectRefusedUpgrade(job, next, { reason: "PreparationFailed", mentions });
  expect(status?.acceptance).toBe("exceed-memory:2");
  await runCommand(status?.blockedBy?.[0]?.command);
  expect((await job.ready()).status?.revision).toBe(2);
  await expectStateKept("v2");
});

test("adopts ConfigMaps that a backup tool has left without an owner, so that they are deleted with it", async () => {
  const { ledger, launcher } = jobChildNames(name);
  const { uid } = (await job.read()).metadata;
  const timeout = { timeoutMillis: 60_000, everyMillis: 500 };
  for (const child of [ledger, launcher]) {
    await cluster.kubectl("patch", "configmap", child, "--type=merge", '--patch={"metadata":{"ownerReferences":null}}');
    const owner = () => cluster.kubectl("get", "configmap", child, "-o=jsonpath={.metadata.ownerReferences[0].uid}");
    await until(`the owner of ${child}`, async () => (await owner()) === uid || undefined, timeout);
  }
  await job.remove();
  const path = cluster.at("configmaps", launcher);
  expect(await until("the deletion", async () => (await isGone(cluster.api, path)) || undefined, timeout)).toBe(true);
});
