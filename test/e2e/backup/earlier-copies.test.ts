/** A manifest without `restoreFrom` is applied again after only the bucket has remained. Each test depends on the one before. */

import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { naming } from "../../naming.ts";
import { cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket, type TestedBucket } from "../support/archive/bucket.ts";
import { backUp } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-earlier-copies";
const first = { entries: 1_000, length: 100 };
const second = { ...first, length: 10 };
let operator: Release;
let bucket: TestedBucket;
let cluster: TestedCluster;
let client: EngineClient | undefined;

const plugin = (...args: readonly string[]) => runPlugin(namespace, ...args);
const spec = (): JetClusterSpecInput => ({
  ...jetJobClusterSpec(newestEngine, 1),
  backup: { schedule: "Never", to: { s3: bucket.s3() } },
});

async function connect(): Promise<EngineClient> {
  await cluster.ready(1);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  return client;
}

async function recreateWithoutVolume(): Promise<void> {
  await removeWithVolumes(cluster);
  await cluster.apply(spec());
  await cluster.waitFor("the question", ({ status }) => status?.blockedBy?.[0]?.check === "PrefixHasCopies");
}

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "earlier-copies", version: newestEngine });
  bucket = await startBucket();
  cluster = await cleanCluster(namespace, "orders");
  await createSecrets(cluster);
  await cluster.apply(spec());
  const writer = await connect();
  for (const content of [first, second]) {
    await writer.fill("stock", content);
    await backUp(cluster);
  }
  await plugin("backup", "restore", "orders", "backup-1");
  await cluster.waitFor("the upload", (now) => condition(now, "BackedUp")?.status === "True");
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await operator?.end();
  await bucket?.[Symbol.asyncDispose]();
});

test("the cluster asks, and continues from the copy that the last restore chose", async () => {
  await recreateWithoutVolume();
  await plugin("accept", "orders", "restore-archive");
  expect(await (await connect()).differing("stock", first)).toBe(0);
});

test("it also asks if the earlier pod has not ended yet", async () => {
  await cluster.apply({ ...spec(), deletion: { graceful: false } });
  const finalize = (finalizers: string[]) =>
    cluster.kubectl(
      "patch",
      "pod",
      "orders-0",
      "--type=merge",
      `--patch=${JSON.stringify({ metadata: { finalizers } })}`,
    );
  await finalize(["example.com/slow-end"]);
  await cluster.kubectl("delete", "jetcluster/orders", "pvc/orders-archive");
  await cluster.apply(spec());
  await cluster.waitFor("the question", ({ status }) => status?.blockedBy?.[0]?.check === "PrefixHasCopies");
  await plugin("accept", "orders", "restore-archive");
  await finalize([]);
  expect(await (await connect()).differing("stock", first)).toBe(0);
});

test("the user can list the copies, and start from another one as advised", async () => {
  await recreateWithoutVolume();
  expect(await plugin("backup", "list", "orders")).toEqual(naming("backup-1", "backup-2"));
  await expect(plugin("backup", "restore", "orders", "backup-2")).rejects.toThrow("spec.restoreFrom");
  await cluster.remove();
  await cluster.apply({ ...spec(), restoreFrom: { s3: bucket.s3(), name: "backup-2" } });
  expect(await (await connect()).differing("stock", second)).toBe(0);
});
