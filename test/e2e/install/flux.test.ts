/** Manages one member and its JetJob only through Flux's own apply code, so each test depends on the one before. */

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { kustomization } from "../../cluster/flux.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { editingCommandsWithMembers } from "../../unit/cli/edited-objects.ts";
import { cleanCluster, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-flux";
const cluster = testedCluster(namespace, "orders");
const job = testedJob(cluster, "counter", () => operator);
const flux = kustomization(clusterHost.kubeconfigPath, "shop");

const { apiVersion } = jetJobKind;
const { deletion: _, persistentVolumeClaimRetentionPolicy: __, ...clusterSpec } = jetJobClusterSpec(newestEngine, 1);
const jetCluster = { apiVersion, kind: "JetCluster", metadata: { namespace, name: cluster.name }, spec: clusterSpec };
const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace, name: "login" }, stringData: { value: "a" } };
const jetJob = (version: string) => ({
  ...{ apiVersion, kind: "JetJob", metadata: { namespace, name: job.name } },
  spec: {
    cluster: cluster.name,
    ...versionedSpec(job.name, { version }),
    pod: { env: [{ name: "VERSION_SUFFIX", valueFrom: { secretKeyRef: { name: "login", key: "value" } } }] },
    // It stays in Git, and must not apply again after a revert or a prune.
    startFrom: { empty: true, token: "1" },
  },
});

let operator: Release | undefined;
let shell: UserShell;

const plugin = (command: string) => shell.run(`kubectl jet ${command} -n ${namespace}`);
const gone = (...objects: string[]) => cluster.kubectl("wait", ...objects, "--for=delete", "--timeout=5m");

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "flux", version: newestEngine });
  shell = userShell(clusterHost.kubeconfigPath);
  await cleanCluster(namespace, cluster.name);
  await cluster.kubectl(
    "delete",
    "jetjob/counter",
    "configmap/counter-job-ledger",
    "secret/login",
    "--ignore-not-found",
  );
  await uploadVersionedJar(cluster, newestEngine);
});
afterEach(async () => expect(await flux.correctDrift()).toEqual([]));
afterAll(async () => {
  shell?.end();
  await removeWithVolumes(cluster);
  await operator?.end();
});

test("runs a JetJob that arrives before its cluster and its Secret", async () => {
  await flux.commit(jetJob("v1"));
  await job.waitForReason("ClusterNotFound");
  await flux.commit(jetJob("v1"), jetCluster);
  await job.waitFor("the missing Secret", ({ status }) => status?.blockedBy?.[0]?.observed.includes("login") === true);
  await flux.commit(jetJob("v1"), jetCluster, secret);
  expect((await job.ready()).status?.revision).toBe(1);
});

test("keeps the job's state through a commit and its revert", async () => {
  for (const [index, version] of ["v2", "v1"].entries()) {
    await flux.commit(jetJob(version), jetCluster, secret);
    const revision = index + 2;
    expect((await job.ready()).status?.revisions?.[0]).toMatchObject({ revision, startedFrom: `counter.r${revision}` });
  }
});

test("continues the same job when a prune of everything is reverted", async () => {
  const { jobId } = (await job.read()).status ?? {};
  expect(Object.values(await flux.commit())).toEqual(["deleted", "deleted", "deleted"]);
  await gone("jetjob/counter", "jetcluster/orders");
  expect(await plugin("retained list")).toContain("OnVolume");
  await flux.commit(jetJob("v1"), jetCluster, secret);
  expect((await job.ready()).status).toMatchObject({ jobId, revision: 3 });
});

const commandCases: Record<(typeof editingCommandsWithMembers)[number], () => Promise<void>> = {
  async "backup restore"() {
    const restore = plugin("backup restore orders archive-1");
    await cluster.waitFor("the stop", ({ spec }) => spec.suspend);
    expect(await flux.correctDrift()).toEqual([]);
    expect(await restore).toContain("restored archive-1");
    await job.ready();
  },
  async "retained delete"() {
    await flux.commit(jetCluster, secret);
    await gone("jetjob/counter");
    expect(await plugin("retained list")).toContain("InCluster");
    await plugin("retained delete counter");
    expect(await flux.correctDrift()).toEqual([]);
    await gone("jetjob/counter");
    await cluster.waitFor("the cancellation", ({ status }) => (status?.jobs ?? []).length === 0);
  },
};

test.each(editingCommandsWithMembers)("Flux does not disturb %s", (command) => commandCases[command]());
