import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { until } from "../../cluster/run.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { readAuditedRequests } from "../support/kubernetes/api-requests.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { testedDetection } from "../support/members/failure-detection.ts";
import { condition, disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests network failures that affect only the connections between members. The tests run in order on one cluster, which
 * is split 2 | 1, healed, scaled up to five, split 3 | 2, and healed.
 */
const namespace = "jet-e2e-split";
const version = testedEngines[0]!;
const keys = 10;
const detection = testedDetection("Ping");

const spec = (replicas: number, more: JetClusterSpecInput = {}): JetClusterSpecInput => ({
  ...disposableSpec,
  replicas,
  version,
  // With five members, the smaller side of a split can have two. See docs/guide/incidents.md.
  backupCount: 2,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  // The test lists jobs on both sides of a split from outside the pod network.
  network: { ...detection.network, policy: "None" },
  splitBrain: { settleSeconds: 10, minority: "Hold" },
  config: { properties: detection.properties },
  ...more,
});

let operator: Release | undefined;
let reader: EngineClient | undefined;
let progress: JobProgress;
let failed = false;
const cluster: TestedCluster = testedCluster(namespace, "torn");
const address = `torn.${namespace}.svc.cluster.local:5701`;
const jobs = createEngineJobs();

beforeAll(async () => {
  await up({}, console.log);
  await healNetwork();
  await importEngineImage(version);
  operator = await installOperator({ name: "split", watches: [namespace] });
  await cluster.remove();
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  await healNetwork();
  if (failed) console.error((await operator?.log())?.split("\n").slice(-60).join("\n"));
  await reader?.stop();
  await cluster.remove();
  await operator?.end();
});

/** The names and addresses of the pods on one side of a split. */
interface Side {
  readonly pods: readonly string[];
  readonly addresses: readonly string[];
}

/** Splits the network. The master is on the first side. */
async function split(sizes: readonly [number, number]): Promise<readonly [Side, Side]> {
  const members = [...((await cluster.read()).status?.members ?? [])];
  members.sort((a, b) => Number(b.master) - Number(a.master));
  const side = (some: typeof members) => ({
    pods: some.map(({ pod }) => pod).sort(),
    addresses: some.map((member) => member.address!),
  });
  const sides = [side(members.slice(0, sizes[0])), side(members.slice(sizes[0]))] as const;
  await splitNetwork(
    sides.map(({ addresses }) => addresses),
    port.member,
  );
  return sides;
}

const viewHolders = ({ status }: JetCluster) =>
  (status?.views ?? []).map(({ heldBy }) => [...heldBy].sort().join(" ")).sort();

/** Waits until the status lists exactly these sides, each with only its own members. */
async function waitForSplit(sides: readonly Side[]): Promise<JetCluster> {
  const expected = sides.map(({ pods }) => pods.join(" ")).sort();
  const seen = await cluster.waitFor(
    `views of ${expected.join(" and of ")}`,
    (now) =>
      JSON.stringify(viewHolders(now)) === JSON.stringify(expected) &&
      now.status!.views!.every(({ members, heldBy }) => members.length === heldBy.length),
    180_000,
  );
  expect(condition(seen, "SingleView")).toMatchObject({ status: "False", reason: "ViewsDiffer" });
  expect(condition(seen, "Ready")?.status).not.toBe("True");
  return seen;
}

/** Returns the status of each job as this side of the split reports it. */
async function readJobStatuses({ addresses }: Side): Promise<Record<string, string>> {
  const memberTarget = { address: { host: addresses[0]!, port: port.member }, clusterName: "torn" };
  const list = await jobs.list(memberTarget, AbortSignal.timeout(20_000));
  if (!list.known) throw new Error(list.reason);
  return Object.fromEntries(list.value.jobs.map(({ name, status }) => [name ?? "", status]));
}

async function waitForJobStatuses(side: Side, expected: Readonly<Record<string, string>>): Promise<void> {
  let last: unknown;
  const probe = async () => {
    last = await readJobStatuses(side);
    expect(last).toEqual(expected);
    return true;
  };
  await until(`the jobs on ${side.pods.join(", ")}`, probe, { timeoutMillis: 120_000, everyMillis: 1_000 });
}

interface StatefulSetMetadata {
  readonly metadata: { readonly uid: string; readonly generation: number };
}

/** Captures the state that an operator action would change: the StatefulSet's spec and the set of pods. */
async function captureWorkloadState(): Promise<unknown> {
  const set = (await cluster.api.request("GET", cluster.at("apps/statefulsets", "torn"))) as StatefulSetMetadata;
  const pods = await cluster.pods();
  return {
    set: [set.metadata.uid, set.metadata.generation],
    pods: pods.map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp]),
    ready: pods.map(({ status }) => status.conditions?.find(({ type }) => type === "Ready")?.status),
  };
}

/**
 * Applies several disruptive edits in turn, and leaves each in place for a few reconciles. Returns the operator's
 * writes that are not allowed during a split.
 */
async function applyDisruptiveEdits(size: number): Promise<string[]> {
  const since = Date.now();
  const edits: (() => Promise<unknown>)[] = [
    () => cluster.apply(spec(size + 2)),
    () => cluster.apply(spec(size - 2)),
    () => cluster.apply(spec(size, { suspend: true })),
    () => cluster.kubectl("annotate", "jetcluster", "torn", `${annotation.restartAt}=now`, "--overwrite"),
  ];
  for (const edit of edits) {
    await edit();
    const { generation = 0 } = (await cluster.read()).metadata;
    const now = await cluster.waitFor(
      "the edit to be observed",
      ({ status }) => status?.observedGeneration === generation,
    );
    expect(now.status?.blockedBy?.length).toBeGreaterThan(0);
    await new Promise((resolve) => setTimeout(resolve, 8_000));
  }
  await cluster.kubectl("annotate", "jetcluster", "torn", `${annotation.restartAt}-`);
  const writes = readAuditedRequests(operator!.user, since).filter(
    ({ verb }) => !["get", "list", "watch"].includes(verb),
  );
  return [...new Set(writes.map(({ verb, resource }) => `${verb} ${resource}`))].filter(
    (write) => !allowedWrites.includes(write),
  );
}

/**
 * The writes that the operator may make during a split: reporting what it observes, updating its annotations without
 * changing the StatefulSet's spec, and blocking evictions.
 */
const allowedWrites = [
  "patch statefulsets",
  "create events",
  "patch events",
  "patch jetclusters/status",
  "patch poddisruptionbudgets",
  "update leases",
];

async function expectJobProgress(): Promise<void> {
  progress = await waitForProgressSince(reader!, progress);
}

test("runs a protected and an unprotected job on three members", async () => {
  await cluster.apply(spec(3));
  await cluster.ready(3);
  const target = { namespace, version, clusterName: "torn", address } as const;
  await submitSampleJob(clusterHost, target, { name: "guarded", keys, protected: true }, console.log);
  await submitSampleJob(clusterHost, target, { name: "loose", map: "loose", keys, protected: false }, console.log);
  reader = await startClient(clusterHost, { namespace, name: "reader", engine: { clusterName: "torn", address } });
  await reader.waitConnected(60_000);
  progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 60_000 });
  const { status } = await cluster.waitFor("both jobs", (now) => now.status?.jobsSummary === "2/2", 120_000);
  expect(condition({ ...(await cluster.read()), status } as JetCluster, "JobsProtected")).toMatchObject({
    status: "False",
    message: expect.stringContaining("loose"),
  });
});

test("in a 2 | 1 split with the master alone, lists both views, runs the protected job on one side, and defers all edits", async () => {
  const [minoritySide, majoritySide] = await split([1, 2]);
  await waitForSplit([minoritySide, majoritySide]);
  const log = await cluster.kubectl("logs", minoritySide.pods[0]!, "--container=engine");
  expect(log.includes("could not ping")).toBe("failureDetection" in detection.network);
  await waitForJobStatuses(majoritySide, { guarded: "RUNNING", loose: "RUNNING" });
  // This is the engine's behavior: an unprotected job runs on both sides.
  await waitForJobStatuses(minoritySide, { guarded: "NOT_RUNNING", loose: "RUNNING" });
  const before = await captureWorkloadState();
  // No probe may fail because of the split, or the kubelet would restart members.
  expect(before).toMatchObject({ ready: ["True", "True", "True"] });
  expect(await applyDisruptiveEdits(3)).toEqual([]);
  expect(await captureWorkloadState()).toEqual(before);
  await waitForJobStatuses(majoritySide, { guarded: "RUNNING", loose: "RUNNING" });
  await waitForJobStatuses(minoritySide, { guarded: "NOT_RUNNING", loose: "RUNNING" });
  await cluster.apply(spec(3, { splitBrain: { settleSeconds: 10, minority: "SuspendJobs" } }));
  await waitForJobStatuses(minoritySide, { guarded: "NOT_RUNNING", loose: "SUSPENDED" });
  await waitForJobStatuses(majoritySide, { guarded: "RUNNING", loose: "RUNNING" });
  // These edits also revert the SuspendJobs setting. Suspended jobs must stay suspended until the split heals.
  expect(await applyDisruptiveEdits(3)).toEqual([]);
  expect(await readJobStatuses(minoritySide)).toEqual({ guarded: "NOT_RUNNING", loose: "SUSPENDED" });
  expect(await captureWorkloadState()).toEqual(before);
});

test("after the split heals, forms one cluster and applies the pending size change, and the job has lost nothing", async () => {
  await cluster.apply(spec(5, { splitBrain: { settleSeconds: 10, minority: "SuspendJobs" } }));
  await healNetwork();
  await cluster.ready(5);
  await waitForJobStatuses(await allMembers(), { guarded: "RUNNING", loose: "RUNNING" });
  await expectJobProgress();
});

test("in a 3 | 2 split with the master in the majority, defers all edits and runs no job on both sides", async () => {
  const [majoritySide, minoritySide] = await split([3, 2]);
  await waitForSplit([minoritySide, majoritySide]);
  await waitForJobStatuses(majoritySide, { guarded: "RUNNING", loose: "RUNNING" });
  // Two of five members may hold too little of a job's record or snapshot. The job is then missing or suspended on that
  // side.
  const here = await until(
    "no job to run on the smaller side",
    async () => ifNoneRunning(await readJobStatuses(minoritySide)),
    waitOptions,
  );
  expect(here).not.toHaveProperty("guarded", "RUNNING");
  const before = await captureWorkloadState();
  expect(await applyDisruptiveEdits(5)).toEqual([]);
  expect(await captureWorkloadState()).toEqual(before);
  expect(await readJobStatuses(minoritySide)).toMatchObject(onlySuspended(here));
  await cluster.apply(spec(5));
  await healNetwork();
  await cluster.ready(5);
  await waitForJobStatuses(await allMembers(), { guarded: "RUNNING", loose: "RUNNING" });
  await expectJobProgress();
});

const waitOptions = { timeoutMillis: 120_000, everyMillis: 1_000 };

/** Returns the list if none of its jobs is running or about to run, and undefined otherwise. */
function ifNoneRunning(list: Record<string, string>): Record<string, string> | undefined {
  return Object.values(list).every((status) => status === "NOT_RUNNING" || status === "SUSPENDED") ? list : undefined;
}

const onlySuspended = (list: Record<string, string>) =>
  Object.fromEntries(Object.entries(list).filter(([, status]) => status === "SUSPENDED"));

async function allMembers(): Promise<Side> {
  const pods = await cluster.pods();
  return {
    pods: pods.map(({ metadata }) => metadata.name),
    addresses: pods.map(({ status }) => status.podIP!),
  };
}
