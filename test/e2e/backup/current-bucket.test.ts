/** The bucket follows restores and stops, and is all that remains of the namespace. Each test depends on the one before. */

import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import type { KubeObject } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { naming } from "../../naming.ts";
import { cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import { backUp, forceDeleteMembers, restoredTo } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, isGone, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-current-bucket";
const content = { entries: 1_000, length: 100 };
let operator: Release;
let bucket: TestedBucket;
let cluster: TestedCluster;
let client: EngineClient | undefined;

const plugin = (...args: readonly string[]) => runPlugin(namespace, ...args);
const isBackedUp = (now: JetCluster) => condition(now, "BackedUp")?.status === "True";
const isPvcGone = () => isGone(cluster.api, cluster.at("persistentvolumeclaims", "orders-archive"));
const uploaded = async () => (await cluster.waitFor("the upload", isBackedUp)).status?.backupInBucket?.location;

async function connect(): Promise<EngineClient> {
  await cluster.ready(1);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  return client;
}

const specWithoutRestore = (): JetClusterSpecInput => ({
  ...jetJobClusterSpec(newestEngine, 1),
  deletion: { graceful: true },
  persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
  backup: { keep: 2, to: { s3: bucket.s3() } },
});

async function applyManifest(name?: string): Promise<EngineClient> {
  await cluster.apply({
    ...specWithoutRestore(),
    restoreFrom: { s3: bucket.s3(), ...(name ? { name } : { ifNoBackup: "StartEmpty" }) },
  });
  return connect();
}

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "current-bucket", version: newestEngine });
  bucket = await startBucket();
  cluster = await cleanCluster(namespace, "orders");
  await createSecrets(cluster);
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await operator?.end();
  await bucket?.[Symbol.asyncDispose]();
});

test("after a restore, the bucket returns the chosen backup and keeps the abandoned one", async () => {
  const writer = await applyManifest();
  await writer.fill("stock", content);
  await backUp(cluster);
  await writer.fill("stock", { ...content, length: 10 });
  await backUp(cluster);
  await plugin("backup", "restore", "orders", "backup-1");
  expect(await uploaded()).toContain("/orders/generation-1-");
  expect((await bucket.keys()).filter((key) => key.endsWith("manifest.json"))).toHaveLength(2);
}, 900_000);

test("a recovery from the bucket alone returns every entry that the stop saved", async () => {
  await (await connect()).fill("later", content);
  await plugin("stop", "orders", "--wait");
  expect(await uploaded()).toContain("/_stops/generation-2-");
  await removeWithVolumes(cluster);
  const reader = await applyManifest();
  for (const map of ["stock", "later"]) expect(await reader.differing(map, content)).toBe(0);
  expect((await cluster.read()).status?.lastRestore?.from).toBe("archive-2");
}, 900_000);

test("a stop and a start succeed while the bucket is down, and it catches up afterwards", async () => {
  await bucket.stopServing();
  await plugin("stop", "orders", "--wait");
  await plugin("start", "orders", "--wait");
  const failed = await cluster.waitFor(
    "the failure",
    (now) => condition(now, "BackedUp")?.reason === "LastBackupFailed",
  );
  expect(condition(failed, "BackedUp")?.message).toEqual(
    naming("would return", `${failed.status?.backupInBucket?.copiedSince}`),
  );
  await bucket.resumeServing();
  expect(await uploaded()).toContain("/_stops/generation-3-");
}, 900_000);

test("a deletion uploads its archive, from which one map can be restored too", async () => {
  await (await connect()).fill("last", content);
  await cluster.remove();
  await until("the PVC to be deleted with the JetCluster", async () => (await isPvcGone()) || undefined, {
    timeoutMillis: 120_000,
  });
  const reader = await applyManifest();
  await plugin("backup", "restore", "orders", "archive-4", "--from=bucket", "--map=last", "--as=again");
  for (const map of ["stock", "later", "last", "again"]) expect(await reader.differing(map, content)).toBe(0);
}, 900_000);

test("a recovery from a named backup says that the bucket returns another copy, until the advised backup", async () => {
  await removeWithVolumes(cluster);
  await applyManifest("backup-1");
  const recovered = await cluster.read();
  expect(recovered.status?.backupInBucket?.location).toContain("/_stops/");
  expect(condition(recovered, "BackedUp")).toMatchObject({
    reason: "PrefixShared",
    message: naming("would return", "backup create orders", "would start from backup-1"),
  });
  await backUp(cluster);
  expect(await uploaded()).toContain("/orders/generation-2-");
}, 900_000);

test("a deletion whose upload fails keeps the PVC despite whenDeleted: Delete, and the next cluster uploads its archive", async () => {
  await (await connect()).fill("unsent", content);
  await bucket.stopServing();
  await cluster.remove();
  expect(await cluster.kubectl("get", "events")).toContain("orders-archive is kept");
  await bucket.resumeServing();
  await cluster.apply(specWithoutRestore());
  expect(await (await connect()).differing("unsent", content)).toBe(0);
  expect(await uploaded()).toContain("/_stops/");
  await removeWithVolumes(cluster);
  expect(await (await applyManifest()).differing("unsent", content)).toBe(0);
}, 900_000);

test("a deletion after a recovery from a backup keeps the PVC, because the bucket still returns that backup", async () => {
  await removeWithVolumes(cluster);
  await (await applyManifest("backup-1")).fill("recovered", content);
  await cluster.remove();
  await cluster.apply({ ...specWithoutRestore(), restoreFrom: { s3: bucket.s3() } });
  await cluster.waitFor("the conflict", ({ status }) => status?.blockedBy?.[0]?.check === "ForeignVolumes");
  await cluster.apply(specWithoutRestore());
  expect(await (await connect()).differing("recovered", content)).toBe(0);
}, 900_000);

test("the cluster on that PVC asks for a backup, and keeps the PVC too", async () => {
  await plugin("stop", "orders", "--wait");
  await cluster.waitFor(
    "the upload",
    (now) => condition(now, "BackedUp")?.message.includes("until this cluster makes") === true,
  );
  await cluster.remove();
  await cluster.apply(specWithoutRestore());
  expect(await (await connect()).differing("recovered", content)).toBe(0);
  expect(condition(await cluster.read(), "BackedUp")).toMatchObject({
    reason: "PrefixShared",
    message: naming("would return", "backup create orders"),
  });
  await backUp(cluster);
  expect(await uploaded()).toContain("/orders/generation-");
}, 900_000);

test("a deletion after a total loss keeps the PVC, if the last backup did not reach the bucket", async () => {
  await (await connect()).fill("local", content);
  await bucket.stopServing();
  const backup = await backUp(cluster);
  await forceDeleteMembers(cluster);
  const isLost = (now: JetCluster) => condition(now, "StateLost")?.status === "True";
  await cluster.waitFor("the loss", isLost);
  await bucket.resumeServing();
  await cluster.remove();
  await cluster.apply(specWithoutRestore());
  await cluster.waitFor("the inherited loss", isLost);
  await plugin("accept", "orders", "restore-archive");
  await restoredTo(cluster, backup?.archive?.copiedSince);
  expect(await (await connect()).differing("local", content)).toBe(0);
}, 900_000);

test("a cluster on a kept PVC starts although the bucket stays down, and its next backup is uploaded", async () => {
  await (await connect()).fill("offline", content);
  await bucket.stopServing();
  await cluster.remove();
  await cluster.apply(specWithoutRestore());
  expect(await (await connect()).differing("offline", content)).toBe(0);
  expect(isBackedUp(await cluster.read())).toBe(false);
  await bucket.resumeServing();
  await backUp(cluster);
  expect(await uploaded()).toContain("/orders/generation-");
}, 1_200_000);

test("a cluster whose prefix belongs to another namespace keeps its PVC, and fills the bucket after the hand-over", async () => {
  await removeWithVolumes(cluster);
  const ownerFile = `${namespace}/orders/volume.json`;
  const owner = Buffer.from(await bucket.get(ownerFile)).toString();
  await bucket.put(ownerFile, Buffer.from(owner.replace(namespace, "elsewhere")));
  await (await applyManifest()).fill("moved", content);
  await cluster.remove();
  expect(await isPvcGone()).toBe(false);
  await bucket.delete(ownerFile);
  await cluster.apply(specWithoutRestore());
  await connect();
  await backUp(cluster);
  expect(await uploaded()).toContain("/orders/generation-");
  await removeWithVolumes(cluster);
  const reader = await applyManifest();
  expect([await reader.differing("offline", content), await reader.differing("moved", content)]).toEqual([0, 0]);
}, 900_000);

test("a stop clears the failure of a backup whose key has since been corrected", async () => {
  const useSecret = (name: string) => {
    const patch = JSON.stringify({ spec: { backup: { to: { s3: bucket.s3(name) } } } });
    return cluster.kubectl("patch", "jetcluster/orders", "--type=merge", `--patch=${patch}`);
  };
  await (await connect()).fill("rekeyed", content);
  await useSecret("wrong");
  await cluster.ready(1);
  await backUp(cluster);
  await cluster.waitFor("the failure", (now) => condition(now, "BackedUp")?.reason === "LastBackupFailed");
  await useSecret("store");
  await plugin("stop", "orders", "--wait");
  await cluster.kubectl("wait", "jetcluster/orders", "--for=condition=BackedUp", "--timeout=3m");
  await removeWithVolumes(cluster);
  expect(await (await applyManifest()).differing("rekeyed", content)).toBe(0);
}, 900_000);

test("a bucket that is added after a stop has every entry once BackedUp is True", async () => {
  await removeWithVolumes(cluster);
  const s3 = { ...bucket.s3(), prefix: "added-later" };
  const { backup: _, ...withoutBucket } = specWithoutRestore();
  await cluster.apply(withoutBucket);
  await (await connect()).fill("early", content);
  await plugin("stop", "orders", "--wait");
  const patch = JSON.stringify({ spec: { backup: { to: { s3 } } } });
  await cluster.kubectl("patch", "jetcluster/orders", "--type=merge", `--patch=${patch}`);
  await cluster.kubectl("wait", "jetcluster/orders", "--for=condition=BackedUp", "--timeout=3m");
  expect(await bucket.keys()).toContainEqual(expect.stringMatching(/^added-later\/_stops\/.*manifest\.json$/));
  await removeWithVolumes(cluster);
  await cluster.apply({ ...withoutBucket, restoreFrom: { s3 } });
  expect(await (await connect()).differing("early", content)).toBe(0);
}, 900_000);

/** A copy cannot be dated before its JetCluster, but the check is also due if the clock has been set back by a day. */
async function makeCheckDue(): Promise<void> {
  const { metadata } = JSON.parse(await cluster.kubectl("get", "statefulset/orders", "--output=json")) as KubeObject;
  const ledger = JSON.parse(metadata.annotations?.[annotation.ledger] ?? "") as Ledger;
  const archive = { ...ledger.archive, at: new Date(Date.now() + 26 * 3_600_000).toISOString() };
  const text = JSON.stringify({ ...ledger, epoch: ledger.epoch + 1, archive });
  await cluster.kubectl("annotate", "--overwrite", "statefulset/orders", `${annotation.ledger}=${text}`);
}

test("the daily check uploads a stopped cluster's archive again after a lifecycle rule has deleted it", async () => {
  await removeWithVolumes(cluster);
  const s3 = { ...bucket.s3(), prefix: "expired" };
  const spec = { ...specWithoutRestore(), backup: { to: { s3 } } };
  const keys = async () => (await bucket.keys()).filter((key) => key.startsWith("expired/"));
  await cluster.apply(spec);
  await (await connect()).fill("expired", content);
  await plugin("stop", "orders", "--wait");
  expect(await uploaded()).toContain("/_stops/");
  for (const key of await keys()) await bucket.delete(key);
  await makeCheckDue();
  const manifest = async () => (await keys()).find((key) => key.endsWith("manifest.json"));
  await until("the archive to be in the bucket again", manifest, { timeoutMillis: 120_000 });
  await removeWithVolumes(cluster);
  await cluster.apply({ ...spec, restoreFrom: { s3 } });
  expect(await (await connect()).differing("expired", content)).toBe(0);
}, 900_000);
