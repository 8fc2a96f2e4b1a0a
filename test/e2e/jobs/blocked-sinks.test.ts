/** Follows three jobs on three members through outages of their sinks, so each test depends on the one before. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { until } from "../../cluster/run.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type TestedJob, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, podUids, waitForWarnings } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = "5.7.0";
const cluster = testedCluster("jet-e2e-blocked", "orders");
const upgraded = testedJob(cluster, "upgraded", () => operator);
const deleted = testedJob(cluster, "deleted", () => operator);
const unmanaged = testedJob(cluster, "unmanaged", () => operator);
const operationMillis = 600_000;

let operator: Release | undefined;
let reader: EngineClient;
let clusterSpec: JetClusterSpecInput = {
  ...jetJobClusterSpec(version, 3),
  jobs: { allowJetJobs: true, quorumRefresh: "Automatic" },
};

const spec = ({ name }: TestedJob, label: string) => ({
  ...versionedSpec(name, { version: label, behavior: "UnreliableSink", rate: 5 }),
  config: { snapshotIntervalSeconds: 5 },
});

const setOutage = ({ name }: TestedJob, label: string, outage: "retry" | "wait" | "none") =>
  reader.set("failures", `${name}/${label}`, outage);

function editCluster(change: JetClusterSpecInput): Promise<unknown> {
  clusterSpec = { ...clusterSpec, ...change };
  return cluster.apply(clusterSpec);
}

/** The sink has no transactions, so results may be repeated. */
async function expectStateKept({ name }: TestedJob, versions: readonly string[]): Promise<void> {
  const history = await historyAfterProgress(reader, name, versions.at(-1) ?? "");
  expect(history).toMatchObject({ versions, emptyStarts: 1, wrong: 0, missing: 0 });
}

const hangs = (job: TestedJob) => job.waitFor("COMPLETING", ({ status }) => status?.jobStatus === "COMPLETING");

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "blocked", version });
  await editCluster({});
  await uploadVersionedJar(cluster, version);
  await upgraded.apply(spec(upgraded, "v1"));
  await deleted.apply(spec(deleted, "v1"));
  await unmanaged.apply({ ...spec(unmanaged, "v1"), deletionPolicy: "Orphan" });
  await cluster.ready(3);
  reader = await nextReader(undefined, connectionTarget(cluster, version));
  for (const job of [upgraded, deleted, unmanaged]) await job.ready();
  await unmanaged.remove();
});
afterAll(() => operator?.end());

test("upgrades a job whose sink retries, and suspends one whose sink does not return", async () => {
  const members = await podUids(cluster);
  await setOutage(upgraded, "v1", "retry");
  await setOutage(deleted, "v1", "wait");
  await upgraded.apply(spec(upgraded, "v2"));
  await deleted.apply({ ...spec(deleted, "v1"), suspend: true });
  await hangs(deleted);
  const suspended = await deleted.waitFor("SUSPENDED", ({ status }) => status?.jobStatus === "SUSPENDED");
  await setOutage(deleted, "v1", "none");
  await deleted.apply(spec(deleted, "v1"));
  for (const { status } of [suspended, await upgraded.ready()]) {
    expect(status?.lastError?.message).toMatch(/snapshot of 20\d\d-.*repeat/);
  }
  await expectStateKept(upgraded, ["v1", "v2"]);
  await expectStateKept(deleted, ["v1"]);
  expect(await podUids(cluster)).toEqual(members);
});

test("allows an eviction, and upgrades and deletes jobs that hang in the restart for the new member", async () => {
  await setOutage(upgraded, "v2", "retry");
  for (const job of [deleted, unmanaged]) await setOutage(job, "v1", "retry");
  const members = await podUids(cluster);
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "orders-1" } };
  const evict = () => cluster.api.request("POST", `${cluster.at("pods", "orders-1")}/eviction`, eviction);
  await until("the eviction", evict, { timeoutMillis: 60_000, everyMillis: 1_000 });
  const findNewPod = async () => (await podUids(cluster)).find((uid) => !members.includes(uid));
  await until("the new pod", findNewPod, { timeoutMillis: 180_000 });
  await cluster.ready(3);
  await Promise.all([hangs(upgraded), hangs(deleted)]);
  await upgraded.apply(spec(upgraded, "v3"));
  await deleted.remove();
  await upgraded.ready();
  await expectStateKept(upgraded, ["v1", "v2", "v3"]);
});

test("replaces all members while a job without a JetJob hangs", async () => {
  await editCluster({ podMetadata: { labels: { round: "2" } } });
  const { status } = await cluster.waitFor(
    "the update",
    (now) => now.status?.lastOperation?.kind === "Roll",
    operationMillis,
  );
  expect(status?.lastOperation?.result).toBe("Succeeded");
});

test("scales below the quorum of the blocked job", async () => {
  await editCluster({ replicas: 1 });
  await cluster.waitFor("one member", (now) => now.status?.lastOperation?.kind === "Shrink", operationMillis);
  await cluster.ready(1);
  expect(await waitForWarnings(cluster, "JobLeftBehind")).toContainEqual(expect.stringMatching(/unmanaged.*repeat/));
});

test("stops and starts the cluster, and the blocked job continues when its sink is back", async () => {
  await editCluster({ suspend: true });
  await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True", operationMillis);
  await editCluster({ suspend: false });
  await cluster.ready(1);
  reader = await nextReader(reader, connectionTarget(cluster, version));
  await setOutage(unmanaged, "v1", "none");
  await expectStateKept(unmanaged, ["v1"]);
  await expectStateKept(upgraded, ["v1", "v2", "v3"]);
});
