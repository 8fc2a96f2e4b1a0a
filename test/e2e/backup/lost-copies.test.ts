/** The copy that the status names is damaged or gone when it is needed. Each test continues with the previous one's cluster. */
import { globSync, truncateSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { up } from "../../cluster/cluster.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { createSecrets, startBucket } from "../support/archive/bucket.ts";
import { backUp, forceDeleteMembers, restoredTo } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { connectionTarget, runSuggestedCommand } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-lost-copies";
const spec = jetJobClusterSpec(newestEngine, 1);
let operator: Release | undefined;
let cluster: TestedCluster;
let client: EngineClient;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "lost-copies", watches: [namespace] });
  await importEngineImage(newestEngine);
  cluster = await cleanCluster(namespace, "orders");
});
afterAll(async () => {
  await operator?.end();
});

async function backUpWith(entries: number) {
  await client.fill("stock", { entries, length: 100 });
  return (await backUp(cluster))?.archive?.copiedSince;
}

async function expectRestored(stateAt: string | undefined, entries: number): Promise<void> {
  await restoredTo(cluster, stateAt);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.size("stock")).toBe(entries);
  expect(await client.differing("stock", { entries, length: 100 })).toBe(0);
}

test("an automatic restore skips a damaged backup, and says so", async () => {
  await cluster.apply({ ...spec, backup: { autoRestore: { maxAgeSeconds: 3_600 } } });
  await cluster.ready(1);
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  const first = await backUpWith(100);
  await backUpWith(200);
  const volume = await cluster.kubectl("get", "pvc", "orders-archive", "-o=jsonpath={.spec.volumeName}");
  const path = await cluster.kubectl("get", "pv", volume, "-o=jsonpath={.spec.local.path}");
  truncateSync(globSync(`${path}/backups/generation-2-*/*.entries`)[0]!, 10);
  await forceDeleteMembers(cluster);
  await expectRestored(first, 100);
  expect(await cluster.kubectl("get", "events")).toContain("backup 2 is skipped");
});

test("a deleted volume is reported and replaced, and an accepted restore uses the bucket", async () => {
  await using bucket = await startBucket();
  await createSecrets(cluster);
  await cluster.apply({ ...spec, backup: { to: { s3: bucket.s3() } } });
  await cluster.ready(1);
  const uploaded = await backUpWith(300);
  await cluster.kubectl("delete", "pvc", "orders-archive", "--wait=false");
  await cluster.waitFor("the warning", (now) => condition(now, "BackedUp")?.reason === "ArchiveVolumeMissing");
  await forceDeleteMembers(cluster);
  const lost = await cluster.waitFor("the loss", (now) => condition(now, "Stalled")?.reason === "StateLost");
  await runSuggestedCommand(lost.status?.blockedBy?.find(({ check }) => check === "StateLost")?.command);
  await expectRestored(uploaded, 300);
  await backUp(cluster);
  await cluster.waitFor("the end of the warning", (now) => condition(now, "BackedUp")?.status === "True");
});

test("a stop starts over on a new volume if its PVC is deleted during the save", async () => {
  await cluster.apply(spec);
  // The save of this map takes some seconds.
  const large = { entries: 100_000, length: 1_000 };
  await client.fill("large", large);
  await cluster.apply({ ...spec, suspend: true });
  await cluster.waitFor("the save", ({ status }) => ["Quiescing", "Saving"].includes(status?.operation?.step ?? ""));
  await cluster.kubectl("delete", "pvc", "orders-archive", "--wait=false");
  await cluster.waitFor("the abort", ({ status }) => status?.lastOperation?.result === "Abandoned");
  await cluster.waitFor("the second stop", (now) => condition(now, "Suspended")?.status === "True");
  await cluster.apply({ ...spec, suspend: false });
  await cluster.ready(1);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.differing("large", large)).toBe(0);
  expect(await client.size("large")).toBe(large.entries);
});
