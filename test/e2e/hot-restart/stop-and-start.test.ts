import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { restartComponent } from "../../cluster/components.ts";
import { watch } from "../../cluster/kube-watch.ts";
import { until } from "../../cluster/run.ts";
import type { Job } from "../../fake-enterprise/facts.ts";
import { fakeEnterpriseImage, fakeMembers } from "../support/members/fake-enterprise.ts";
import { isGone, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { type OperatorProcess, startOperatorProcess } from "../support/operator/operator-process.ts";
import { applyDefinitions, removeWithClusters, restrictedNamespace } from "../support/operator/operator-release.ts";

/**
 * Stops and starts one cluster of fake Enterprise members (test/fake-enterprise), which keep their state on volumes.
 * This tests only the operator's behavior. The licensed engine itself has not been run here.
 */
const namespace = "jet-e2e-lossless";
const name = "vault";
const size = 3;
const spec: JetClusterSpecInput = {
  replicas: size,
  version: "5.7.0",
  losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } },
  licenseKeySecretRef: { name: "license", key: "key" },
  // The operator runs as a local process here, so a NetworkPolicy could not admit it.
  network: { policy: "None" },
  persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
  resources: { requests: { cpu: "20m", memory: "64Mi" }, limits: { memory: "200Mi" } },
};
const minutes = (count: number) => count * 60_000;
const waitOptions = { timeoutMillis: minutes(2), everyMillis: 300 };

let cluster: TestedCluster;
let operator: OperatorProcess | undefined;
/** The identity of the cluster. Every stop and start must restore it exactly. */
let identity: { readonly members: readonly string[]; readonly clusterId: string; readonly claims: readonly string[] };

beforeAll(async () => {
  await up({}, console.log);
  await fakeEnterpriseImage();
  await applyDefinitions();
  await restrictedNamespace(namespace);
  cluster = testedCluster(namespace, name);
  await cluster.kubectl("delete", "secret", "license", "--ignore-not-found");
  await cluster.kubectl("create", "secret", "generic", "license", "--from-literal=key=of-a-fake");
  operator = await startOperatorProcess("lossless", namespace);
});
afterEach(({ task }) => {
  if (task.result?.state === "fail") console.log(`the operator:\n${operator?.log()}`);
});
afterAll(async () => {
  await operator?.kill();
  await removeWithClusters(namespace);
});

const fake = () => fakeMembers(cluster);
const podName = (ordinal: number) => `${name}-${ordinal}`;
const ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);

async function ledger(): Promise<Ledger | undefined> {
  const set = (await cluster.api.request("GET", cluster.at("apps/statefulsets", name)).catch(() => undefined)) as
    | { metadata: { annotations?: Record<string, string> } }
    | undefined;
  const reading = readLedger(set?.metadata.annotations?.[annotation.ledger]);
  return reading.kind === "ledger" ? reading.ledger : undefined;
}

/** Returns a sorted list with `name uid volume` for every PVC. */
async function listPvcs(): Promise<string[]> {
  const columns = "custom-columns=NAME:.metadata.name,UID:.metadata.uid,VOLUME:.spec.volumeName";
  const lines = await cluster.kubectl("get", "persistentvolumeclaims", "--no-headers", "-o", columns);
  return lines.split("\n").filter(Boolean).sort();
}

async function readIdentity() {
  const views = await Promise.all(ordinals.map((ordinal) => cluster.view(podName(ordinal))));
  const { clusterId } = await fake().facts(podName(0));
  return { members: views[0]!.uuids, clusterId, claims: await listPvcs() };
}

async function readJob(): Promise<Job> {
  const [job] = await fake().jobs(podName(0));
  return job!;
}

/** Waits until the job is running and has then saved a snapshot with a higher count. */
async function waitForJobProgress(): Promise<Job> {
  const running = await until(
    "the job to run",
    async () => ((await readJob()).status === "RUNNING" ? readJob() : undefined),
    waitOptions,
  );
  const before = running.snapshot?.value ?? 0;
  return until(
    "the job to make progress",
    async () => {
      const now = await readJob();
      return now.status === "RUNNING" && (now.snapshot?.value ?? 0) > before ? now : undefined;
    },
    waitOptions,
  );
}

/**
 * Expects that nothing was lost or repeated: there is one execution for each start, and each one resumed where the
 * previous one ended.
 */
function expectExactlyOnce(job: Job, executions: number): void {
  expect(job.executions.map(({ id }) => id)).toEqual(Array.from({ length: executions }, (_, index) => index + 1));
  for (const [index, execution] of job.executions.entries()) {
    expect(execution.from).toBe(index === 0 ? 0 : job.executions[index - 1]!.to);
  }
  expect(job.resumes).toBe(0);
}

async function expectStopped(): Promise<void> {
  await cluster.waitFor(
    "the stop to end",
    ({ status }) => status?.replicas === 0 && status.operation === undefined && status.lastOperation?.kind === "Stop",
  );
  expect(await cluster.pods()).toEqual([]);
  expect(await ledger()).toMatchObject({ formedSize: size, stopped: { lossless: true } });
  expect(await listPvcs()).toEqual(identity.claims);
}

async function expectRestarted(): Promise<void> {
  await cluster.ready(size, minutes(3));
  expect(await readIdentity()).toEqual(identity);
  expect((await ledger())?.lastOperation).toMatchObject({ kind: "Start", result: "Succeeded" });
}

/**
 * Kills the operator as soon as the ledger reaches this step, then starts a new one.
 * @param meanwhile runs before the new operator is started.
 * @returns the step at which the operator actually died.
 */
async function killOperatorAt(step: string, meanwhile?: () => Promise<void>): Promise<string | undefined> {
  const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  const parseStep = (text: string | undefined) => {
    const reading = readLedger(text);
    return reading.kind === "ledger" ? reading.ledger.operation?.step : undefined;
  };
  let reached = false;
  const sets = watch(cluster.api, path, () => {
    if (reached) return;
    reached = sets.items().some((set) => parseStep(set.metadata.annotations?.[annotation.ledger]) === step);
    if (reached) void operator?.kill();
  });
  const probe = () => Promise.resolve(reached ? true : undefined);
  await until(`step ${step}`, probe, waitOptions).finally(() => sets.stop());
  await operator?.kill();
  const died = (await ledger())?.operation?.step;
  await meanwhile?.();
  operator = await startOperatorProcess("lossless", namespace);
  return died;
}

test("forms a cluster of three members, each with its own volume, and runs a job", async () => {
  await cluster.apply(spec);
  await cluster.ready(size, minutes(3));
  await fake().submit({ name: "counter", protection: true });
  await waitForJobProgress();
  identity = await readIdentity();
  expect(identity.members).toHaveLength(size);
  expect(identity.claims).toHaveLength(size);
});

test("restores the same cluster when the operator is killed at each step of a stop and a start", async () => {
  await cluster.apply({ ...spec, suspend: true });
  const deaths = [await killOperatorAt("Quiescing"), await killOperatorAt("Halting")];
  await expectStopped();
  await cluster.apply(spec);
  deaths.push(await killOperatorAt("Joining"), await killOperatorAt("Activating"));
  await expectRestarted();
  expectExactlyOnce(await waitForJobProgress(), 2);
  expect(deaths).toEqual(["Quiescing", "Halting", "Joining", "Activating"]);
});

test("restores the same members after replicas 0, despite a kubelet restart, a cleared status and a deleted StatefulSet", async () => {
  await cluster.apply({ ...spec, replicas: 0 });
  await until(
    "the pods to be terminating",
    async () => ((await ledger())?.operation?.step === "Halting" ? true : undefined),
    waitOptions,
  );
  await restartComponent("kubelet");
  await expectStopped();
  await operator?.kill();
  await cluster.kubectl("patch", "jetcluster", name, "--subresource=status", "--type=merge", "-p", '{"status":null}');
  await cluster.kubectl("delete", "statefulset", name, "--wait=true");
  operator = await startOperatorProcess("lossless", namespace);
  await cluster.waitFor("a status", ({ status }) => status?.conditions !== undefined);
  expect(await cluster.pods()).toEqual([]);
  await cluster.apply(spec);
  await expectRestarted();
  expectExactlyOnce(await waitForJobProgress(), 3);
});

test("blocks the start and reports a missing volume without touching the others, and starts once the volume is restored", async () => {
  await cluster.apply({ ...spec, suspend: true });
  await expectStopped();
  const claim = `data-${podName(1)}`;
  const volume = (await cluster.kubectl("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}")).trim();
  const labels = await cluster.kubectl("get", "pvc", claim, "-o", "jsonpath={.metadata.labels}");
  await clusterHost.kubectl(["patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}']);
  await cluster.kubectl("delete", "pvc", claim, "--wait=true");
  await cluster.apply(spec);
  const waiting = await cluster.waitFor(
    "the missing volume in status",
    ({ status }) => status?.blockedBy?.[0]?.check === "VolumesMissing",
  );
  expect(waiting.status?.blockedBy?.[0]?.observed).toContain(claim);
  expect(waiting.status?.replicas).toBe(0);
  expect(await cluster.pods()).toEqual([]);
  expect(await listPvcs()).toEqual(identity.claims.filter((line) => !line.startsWith(`${claim} `)));
  await clusterHost.kubectl(["patch", "pv", volume, "--type=json", "-p", '[{"op":"remove","path":"/spec/claimRef"}]']);
  const restored = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: claim, namespace, labels: JSON.parse(labels) as object },
    spec: { volumeName: volume, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify(restored) });
  await clusterHost.kubectl(["patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}']);
  await cluster.ready(size, minutes(3));
  // The PVC is new, but the volume is the same.
  identity = { ...identity, claims: await listPvcs() };
  expect(identity.claims.map((line) => line.split(/\s+/)[2])).toContain(volume);
  await expectRestarted();
  expectExactlyOnce(await waitForJobProgress(), 4);
});

test("reports a stop that is blocked by a member refusing PASSIVE, and is ACTIVE with a running job after the stop is reverted", async () => {
  await fake().control(podName(2), { refusePassive: true });
  await cluster.apply({ ...spec, suspend: true });
  await cluster.waitFor(
    "the rejection in the status",
    ({ status }) => status?.operation?.waitingFor?.includes("refuses") === true,
  );
  expect(await cluster.pods()).toHaveLength(size);
  await cluster.apply(spec);
  await cluster.waitFor(
    "the end of the stop",
    ({ status }) => status?.operation === undefined && status?.lastOperation?.result === "Abandoned",
  );
  await cluster.ready(size);
  expect((await cluster.read()).status?.clusterState).toBe("ACTIVE");
  await waitForJobProgress();
  expect(await readIdentity()).toEqual(identity);
  await fake().control(podName(2), { refusePassive: false });
});

test("stops a running cluster gracefully on deletion, and restores it when it is recreated with the same name", async () => {
  const before = await readJob();
  await cluster.remove(minutes(3));
  expect(await listPvcs()).toEqual(identity.claims);
  // Recreate the cluster with a different size. It must still start with the members that were stopped.
  const again: JetClusterSpecInput = { ...spec, deletion: { timeoutSeconds: 30 } };
  await cluster.apply({ ...again, replicas: size + 2 });
  const died = await killOperatorAt("Joining", async () => {
    const set = (await cluster.api.request("GET", cluster.at("apps/statefulsets", name))) as {
      spec: { replicas: number };
    };
    expect(set.spec.replicas).toBe(size);
    await cluster.apply(again);
  });
  expect(died).toBe("Joining");
  await cluster.ready(size, minutes(3));
  expect(await readIdentity()).toEqual(identity);
  const after = await waitForJobProgress();
  expect(after.executions.length).toBe(before.executions.length + 1);
  expect(after.executions.at(-1)!.from).toBe(after.executions.at(-2)!.to);
});

test("deletes a JetCluster with a frozen engine promptly, keeps its PVCs, and restores it when it is recreated", async () => {
  const before = await readJob();
  const pods = await cluster.pods();
  expect(signalMembers(pods, "SIGSTOP")).toBe(true);
  const began = Date.now();
  await cluster.kubectl("delete", "jetcluster", name, "--wait=false");
  await until(
    "the JetCluster to be gone",
    async () => ((await isGone(cluster.api, cluster.path)) ? true : undefined),
    waitOptions,
  );
  // The spec's deletion timeout is 30 seconds. The limit only has to distinguish that from the grace period of eleven
  // minutes.
  expect(Date.now() - began).toBeLessThan(minutes(2));
  expect(await listPvcs()).toEqual(identity.claims);
  const terminating = async () =>
    (await cluster.pods()).every(({ metadata }) => metadata.deletionTimestamp !== undefined) ? true : undefined;
  await until("the pods to be terminating", terminating, waitOptions);
  // Kill the members as the kubelet would at the end of the grace period, eleven minutes later.
  expect(signalMembers(pods, "SIGKILL")).toBe(true);
  await until("the pods to be gone", async () => ((await cluster.pods()).length === 0 ? true : undefined), waitOptions);
  await cluster.apply(spec);
  await cluster.ready(size, minutes(3));
  expect(await readIdentity()).toEqual(identity);
  const after = await waitForJobProgress();
  // No final snapshot was possible, so the job resumed once from the last periodic snapshot.
  expect(after.executions.length).toBe(before.executions.length + 1);
  expect(after.executions.at(-1)!.from).toBeGreaterThanOrEqual(before.snapshot!.value);
});
