/**
 * A cluster with `spec.backup.autoRestore` loses its only member twice, is copied, and is lost again with the default backups.
 * Each test depends on the one before.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { up } from "../../cluster/cluster.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { backUp, forceDeleteMembers, restoredTo } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, runSuggestedCommand } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

const namespace = "jet-e2e-auto-restore";
let operator: Release | undefined;
let cluster: TestedCluster;
let client: EngineClient;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "auto-restore", watches: [namespace] });
  await importEngineImage(newestEngine);
  cluster = await cleanCluster(namespace, "orders");
});
afterAll(async () => {
  await operator?.end();
});

test("restores the newest backup and its JetJob without a command after the pod is force-deleted", async () => {
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 1), backup: { autoRestore: { maxAgeSeconds: 3_600 } } });
  const job = testedJob(cluster, "counter", () => operator);
  await uploadVersionedJar(cluster, newestEngine);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  await cluster.ready(1);
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  const { jobId } = (await job.ready()).status ?? {};
  await expectExactlyOnce(client, job.name, ["v1"]);
  await client.set("stock", "apples", "before the backup");
  const backedUp = await backUp(cluster);
  await client.set("stock", "apples", "after the backup");
  await forceDeleteMembers(cluster);
  const status = await restoredTo(cluster, backedUp?.archive?.copiedSince);
  expect(status?.lastRestore).toMatchObject({ from: "backup-1", automatic: true });
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.get("stock", "apples")).toBe("before the backup");
  expect(await cluster.kubectl("get", "events", "--field-selector=reason=RestoreCompleted")).toContain("Backup 1 of");
  // The backup copies the job's snapshot before its results, so the job may write some results again.
  expect(await historyAfterProgress(client, job.name, "v1")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
  expect((await job.ready()).status).toMatchObject({ jobId, revision: 1 });
});

test("asks the user and keeps clients out when the restored cluster is lost again", async () => {
  await forceDeleteMembers(cluster);
  const lost = await cluster.waitFor("the refusal", (now) => condition(now, "Stalled")?.reason === "StateLost");
  expect(condition(lost, "StateLost")?.message).toContain("backup 1 was already restored automatically");
  expect(lost.status?.acceptances?.map(({ action }) => action)).toContain("restore-archive");
  const [pod] = await cluster.pods();
  for (const host of [cluster.name, pod!.status.podIP!]) expect(await client.canConnect(host, 5701)).toBe(false);
});

test("restores the backup by name, and runs its JetJob only when the user accepts that", async () => {
  const job = testedJob(cluster, "counter", () => operator);
  await runPlugin(namespace, "backup", "restore", cluster.name, "backup-1", "--suspend-jobs");
  await job.waitFor("the hold", ({ status }) => status?.blockedBy?.[0]?.check === "HeldByCluster");
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.get("stock", "apples")).toBe("before the backup");
  expect(await cluster.kubectl("logs", "orders-0")).not.toContain("Start executing job");
  await runPlugin(namespace, "accept", cluster.name, "resume-jobs");
  expect(await historyAfterProgress(client, job.name, "v1")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});

test("restores one map while the cluster runs", async () => {
  await client.set("stock", "apples", "damaged");
  await runPlugin(namespace, "backup", "restore", cluster.name, "backup-1", "--map=stock", "--replace");
  expect(await client.get("stock", "apples")).toBe("before the backup");
});

test("copies the running cluster for a new one with restoreFrom.cluster", async () => {
  const copy = testedCluster(namespace, "copy");
  const network = { clients: [{ podSelector: { matchLabels: { [label.archiveOf]: copy.name } } }] };
  await cluster.api.request("PATCH", cluster.path, { spec: { network } }, "application/merge-patch+json");
  const restoreFrom = { cluster: { address: cluster.name, clusterName: cluster.name } };
  await copy.apply({ ...jetJobClusterSpec(newestEngine, 1), suspend: true, restoreFrom });
  const { status } = await copy.waitFor("the copy", (now) => now.status?.migration !== undefined);
  expect(status).toMatchObject({ migration: { version: newestEngine, runningJobs: 1 } });
  await runPlugin(namespace, "start", copy.name);
  const started = await copy.ready(1);
  expect(started.status?.jobs).toMatchObject([{ name: "counter", status: "SUSPENDED" }]);
  expect(condition(started, "Ready")?.reason).toBe("JobsWaiting");
  client = await nextReader(client, connectionTarget(copy, newestEngine));
  expect(await client.get("stock", "apples")).toBe("before the backup");
});

test("without spec.backup, the command in the status restores the hourly backup and its JetJob", async () => {
  await testedCluster(namespace, cluster.name, "Default").apply(jetJobClusterSpec(newestEngine, 1));
  const schedule = (await cluster.ready(1)).status?.inEffect?.backupSchedule;
  expect(schedule).toMatch(/^\d+ \* \* \* \*$/);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  await client.set("stock", "apples", "in the hourly backup");
  const began = Date.now();
  // Kubernetes makes up for a missed run at once. The Job of an earlier run in this hour would have the same name.
  await cluster.kubectl("delete", "jobs", "-l", `${label.cluster}=${cluster.name}`);
  const missed = JSON.stringify({ status: { lastScheduleTime: new Date(began - 2 * 3_600_000) } });
  await cluster.kubectl("patch", "cronjob/orders-backup", "--subresource=status", "--type=merge", `--patch=${missed}`);
  const { status } = await cluster.waitFor(
    "the backup",
    (now) => Date.parse(now.status?.archive?.copiedSince ?? "") > began,
  );
  await forceDeleteMembers(cluster);
  const lost = await cluster.waitFor("the loss", (now) => now.status?.blockedBy?.[0]?.check === "StateLost");
  await runSuggestedCommand(lost.status?.blockedBy?.[0]?.command);
  await restoredTo(cluster, status?.archive?.copiedSince);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.get("stock", "apples")).toBe("in the hourly backup");
  await testedJob(cluster, "counter", () => operator).ready();
  expect(await historyAfterProgress(client, "counter", "v1")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});

test("a deletion that cannot save waits, until the user runs the command in the status", async () => {
  const { deletion: _, ...spec } = jetJobClusterSpec(newestEngine, 1);
  const resources = { requests: { cpu: "1000" }, limits: { cpu: "1000" } };
  const losslessRestart = { mode: "Archive", archive: { ...spec.losslessRestart.archive, resources } } as const;
  await testedCluster(namespace, cluster.name, "Default").apply({ ...spec, losslessRestart });
  await cluster.waitFor("the finalizer", ({ metadata }) => metadata.finalizers !== undefined);
  await cluster.kubectl("delete", "jetcluster", cluster.name, "--wait=false");
  const { spec: stored, status } = await cluster.waitFor("the wait", (now) =>
    /Insufficient cpu/.test(now.status?.blockedBy?.[0]?.observed ?? ""),
  );
  expect(stored.deletion).toEqual({ graceful: true });
  const { remedy = "" } = status?.blockedBy?.find(({ check }) => check === "DeletionWaits") ?? {};
  await runSuggestedCommand(remedy);
  await cluster.remove();
});
