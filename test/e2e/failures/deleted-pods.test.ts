/** Deletes member pods while a client writes and an exactly-once job runs. Each test continues with the previous one's cluster. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { run } from "../../cluster/run.ts";
import { findAnomalies } from "../../consistency/checker.ts";
import { startClientPod } from "../../consistency/client-pod.ts";
import { startWorkload, type Workload } from "../../consistency/workload.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { forbidPod } from "../support/kubernetes/forbid-pod.ts";
import { deleteMemberPods } from "../support/members/delete-member-pods.ts";
import { newestEngine } from "../support/members/engines.ts";
import type { TestedCluster } from "../support/members/jet-clusters.ts";
import { condition } from "../support/members/jet-clusters.ts";
import { engineProcesses, signalMembers } from "../support/members/member-processes.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-deleted-pods";
const heap = { resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "1Gi" } } };
const resources = new DisposableStack();
const waitMessage = "waits for the operator to save the cluster";
let stock = { entries: 0, length: 20_000 };
let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;
let workload: Workload;

function apply(replicas: number, more: JetClusterSpecInput = {}) {
  const spec = jetJobClusterSpec(newestEngine, replicas);
  return cluster.apply({ ...spec, ...heap, jvm: { heapPercent: 25 }, ...more });
}

/** Fills 40% of each heap of 256 MiB, of which the engine itself takes about 25 MB. */
async function fillHeaps(replicas: number): Promise<void> {
  await apply(replicas);
  await cluster.ready(replicas);
  stock = { ...stock, entries: (4_200 * replicas) / Math.min(2, replicas) };
  await client.fill("stock", stock);
}

async function expectNothingLost(replicas: number): Promise<void> {
  await cluster.ready(replicas);
  await workload.waitForProgress();
  expect(findAnomalies(await workload.audit())).toEqual([]);
  expect(await client.differing("stock", stock)).toBe(0);
  await expectExactlyOnce(client, "counter", ["v1"]);
  expect(condition(await cluster.read(), "StateLost")?.status).toBe("False");
}

async function logOfDeletion(remove: () => Promise<unknown>): Promise<string> {
  const [log] = await Promise.all([cluster.kubectl("logs", "--follow", "orders-0"), remove()]);
  return log;
}

async function scaleOperator(replicas: number): Promise<void> {
  const kubectl = (...args: string[]) => clusterHost.kubectl(["-n", operator.namespace, ...args]);
  await kubectl("scale", "deployment", "--all", `--replicas=${replicas}`);
  if (replicas === 0) await kubectl("wait", "pod", "--all", "--for=delete", "--timeout=60s");
}

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "deleted-pods", version: newestEngine });
  cluster = await cleanCluster(namespace, "orders");
  await apply(1);
  await uploadVersionedJar(cluster, newestEngine);
  const job = testedJob(cluster, "counter", () => operator);
  await job.apply(versionedSpec(job.name, { version: "v1", rate: 2 }));
  await job.ready();
  const target = connectionTarget(cluster, newestEngine);
  client = await nextReader(undefined, target);
  const pod = await startClientPod(cluster, { name: "workload", labels: { ...target.labels } });
  const writer = resources.use(await pod.startClient({ language: "Node" }));
  workload = resources.use(await startWorkload([writer], { queues: [], operationsPerSecond: 5 }));
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  resources.dispose();
  await operator?.end();
});

test("the only pod is saved", async () => {
  await fillHeaps(1);
  expect(await logOfDeletion(() => deleteMemberPods(cluster))).toContain(waitMessage);
  await expectNothingLost(1);
});

test("a save finishes although the operator is killed during it", async () => {
  const idField = "-o=jsonpath={.status.containerStatuses[0].containerID}";
  const id = await clusterHost.kubectl(["get", "pod", "-n", operator.namespace, await operator.pod(), idField]);
  const container = id.trim().replace("containerd://", "");
  const deletion = deleteMemberPods(cluster);
  await cluster.waitFor("the save", ({ status }) =>
    ["Quiescing", "Saving", "Halting"].includes(status?.operation?.step ?? ""),
  );
  await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "tasks", "kill", "--signal", "SIGKILL", container]));
  await deletion;
  await expectNothingLost(1);
});

test("the last majority is saved when its pods are deleted four seconds apart", async () => {
  // The data fits on one member, so only the majority is a reason to save.
  await apply(3);
  await cluster.ready(3);
  const admitPod = await forbidPod(cluster, 2);
  try {
    await cluster.waitFor("the absence", (now) => /no room/.test(condition(now, "Ready")?.message ?? ""));
    expect(await logOfDeletion(() => deleteMemberPods(cluster, { intervalMillis: 4_000 }))).toContain(waitMessage);
  } finally {
    await admitPod();
  }
  await expectNothingLost(3);
});

test.each([
  { state: "a running", operators: 1 },
  { state: "no", operators: 0 },
])("two of three members on a node that shuts down lose nothing with $state operator", async ({ operators }) => {
  const before = (await cluster.ready(3)).status!.members!.map(({ uuid }) => uuid);
  await scaleOperator(operators);
  const pods = (await cluster.pods()).filter(({ metadata }) => /^orders-[01]$/.test(metadata.name));
  for (const pid of engineProcesses(pods)!) process.kill(pid, "SIGTERM");
  await sleep(15_000);
  for (const pod of pods) signalMembers([pod], "SIGKILL");
  await scaleOperator(1);
  await operator.leads();
  // The operator suspects a loss until it has found every partition on the new members.
  const areReplaced = ({ status }: JetCluster) =>
    status?.members?.filter(({ uuid }) => uuid && !before.includes(uuid)).length === 2;
  await cluster.waitFor("the check", (now) => areReplaced(now) && condition(now, "StateLost")?.status === "False");
  await expectNothingLost(3);
});

test("all pods are saved when the operator's is deleted with them", async () => {
  await clusterHost.kubectl(["delete", "pod", "-n", operator.namespace, await operator.pod(), "--wait=false"]);
  expect(await logOfDeletion(() => deleteMemberPods(cluster))).toContain(waitMessage);
  await expectNothingLost(3);
});

test.each([
  { count: 3, replicas: 3, intervalMillis: 0 },
  { count: 3, replicas: 3, intervalMillis: 2_000 },
  { count: 4, replicas: 5, intervalMillis: 0 },
  { count: 4, replicas: 5, intervalMillis: 2_000 },
])("deleting $count of $replicas pods, $intervalMillis ms apart, loses nothing", async ({ replicas, ...deletion }) => {
  await fillHeaps(replicas);
  await deleteMemberPods(cluster, deletion);
  await expectNothingLost(replicas);
});

test("one of five pods hands its data over without a save", async () => {
  const { status } = await cluster.read();
  await deleteMemberPods(cluster, { count: 1 });
  await expectNothingLost(5);
  expect((await cluster.read()).status?.archive).toEqual(status?.archive);
});

/** Keeps new member pods Pending with the anti-affinity of a pod that bypasses the scheduler. Helper pods still get a node. */
async function withholdRoom(): Promise<() => Promise<unknown>> {
  const { spec } = (await cluster.api.request("GET", cluster.at("pods", "workload"))) as { spec: object };
  const term = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { [label.cluster]: cluster.name } },
  };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "occupant", namespace }, spec: { ...spec, affinity } };
  await clusterHost.kubectl(["create", "-f", "-"], { input: JSON.stringify(pod) });
  return () => cluster.kubectl("delete", "pod", "occupant", "--grace-period=1");
}

test("the last member is backed up after the others have handed their data to it", { timeout: 1_200_000 }, async () => {
  // The data must fit on one member.
  stock = { entries: Math.max(stock.entries, 1_000), length: 100 };
  await client.fill("stock", stock);
  await apply(3);
  await cluster.ready(3);
  await cluster.waitFor("the heaps", ({ status }) => status?.memory?.members.length === 3);
  const makeRoom = await withholdRoom();
  try {
    await scaleOperator(0);
    await deleteMemberPods(cluster, { count: 2 });
    await scaleOperator(1);
    await operator.leads();
    await cluster.kubectl("delete", "pod", "orders-2", "--wait=false");
    const hasSecondBackup = ({ status }: JetCluster) =>
      status?.blockedBy?.some(({ observed }) => /only backup [2-9] of/.test(observed)) === true;
    await cluster.waitFor("two backups", hasSecondBackup);
    await cluster.kubectl("delete", "pod", "orders-2", "--grace-period=1");
  } finally {
    await makeRoom();
  }
  const { status } = await cluster.waitFor("the loss", (now) => condition(now, "StateLost")?.status === "True");
  const offer = status?.acceptances?.find(({ value }) => value.includes("/restore-archive"));
  await cluster.kubectl("annotate", "--overwrite", "jetcluster", "orders", `${annotation.accept}=${offer?.value}`);
  await cluster.waitFor("the restore", (now) => now.status?.lastRestore !== undefined);
  await cluster.ready(3);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.differing("stock", stock)).toBe(0);
  expect(await historyAfterProgress(client, "counter", "v1")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});

test("a save that five seconds of grace cut short is reported as a loss", async () => {
  const { status } = await cluster.read();
  await deleteMemberPods(cluster, { graceSeconds: 5 });
  const lost = await cluster.waitFor("the loss", (now) => condition(now, "StateLost")?.status === "True");
  expect(lost.status?.archive?.generation).toBe(status?.archive?.generation);
});

test("a deletion of the JetCluster that is not graceful holds no member", async () => {
  await apply(5, { deletion: { graceful: false } });
  expect(await logOfDeletion(() => cluster.kubectl("delete", "jetcluster", "orders"))).not.toContain(waitMessage);
});
