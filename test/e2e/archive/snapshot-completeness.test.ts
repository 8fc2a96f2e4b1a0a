import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createEngineJobs, type JobStatus } from "../../../src/engine/jobs/client.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { startClient } from "../support/clients/clients.ts";
import { submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { condition, disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Tests a job with 200 MB of state. On one member, the real engine silently loses entries from the job's snapshots. On
 * three members it does not. The tests run in order on one cluster.
 */
const namespace = "jet-e2e-snapshots";
const version = "5.7.0";
const name = "large";
/**
 * The state is 200 MB in about 1,900 chunks. Every key is updated every eight seconds, so most keys change between two
 * snapshots.
 */
const job = { name: "ledger", keys: 20_000, stateBytes: 10_000, rate: 2_500, snapshotMillis: 10_000, protected: false };
/**
 * Partition backups are disabled. On a busy machine, members acknowledge this many backups so slowly that snapshots
 * fail.
 */
const spec = (replicas: number) => ({
  ...disposableSpec,
  replicas,
  version,
  backupCount: 0,
  // Emulate an unpatched member on a node with two processors. With more threads in the common pool, the engine lost
  // nothing (docs/design/results.md#snapshot-check).
  jvm: {
    heapPercent: 75,
    options: ["-Djava.util.concurrent.ForkJoinPool.common.parallelism=1", "-Djetoperator.patchSnapshots=false"],
  },
  resources: { requests: { cpu: "50m", memory: "500Mi" }, limits: { memory: "2Gi" } },
  network: { policy: "None" as const },
});
const address = `${name}.${namespace}.svc.cluster.local:${port.member}`;
/** The time allowed for 200 MB snapshots on a busy machine with two cores. */
const snapshotTimeoutMillis = 400_000;

const jobs = createEngineJobs();
const { signal } = new AbortController();
let operator: Release;
let cluster: TestedCluster;
let failed = false;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "snapshots", version });
  cluster = testedCluster(namespace, name);
  await cluster.remove();
  await cluster.apply(spec(1));
  await cluster.ready(1);
  await submitSampleJob(clusterHost, { namespace, version, clusterName: name, address }, job, console.log);
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) console.error((await operator.log()).split("\n").slice(-60).join("\n"));
  await cluster?.remove();
  await operator?.end();
});

const findLargeJob = ({ status }: JetCluster) => status?.jobs?.find((each) => each.name === job.name);
const checks = ({ status }: JetCluster) => status?.blockedBy?.map(({ check }) => check) ?? [];
const isBlockedByIncompleteSnapshot = (seen: JetCluster) => checks(seen).includes("SnapshotIncomplete");

/** Returns the target for querying the only member directly, as a user would with the engine's CLI. */
async function memberTarget() {
  const [pod] = await cluster.pods();
  return { address: { host: pod!.status.podIP!, port: port.member }, clusterName: name };
}

function unwrap<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

async function waitForJobStatus(expected: JobStatus): Promise<void> {
  const reached = async () => {
    const list = unwrap(await jobs.list(await memberTarget(), signal));
    return list.jobs.some((each) => each.name === job.name && each.status === expected) ? true : undefined;
  };
  await until(`the job to be ${expected}`, reached, { timeoutMillis: snapshotTimeoutMillis, everyMillis: 300 });
}

test("reports how many snapshot entries the engine loses on one member", async () => {
  const losing = await cluster.waitFor(
    "the loss",
    (seen) => findLargeJob(seen)?.snapshot?.state === "Incomplete",
    snapshotTimeoutMillis,
  );
  const { emitted = 0, stored = 0 } = findLargeJob(losing)?.snapshot ?? {};
  console.log(`${emitted} entries given to its snapshots, ${stored} stored`);
  expect(emitted).toBeGreaterThanOrEqual(job.keys);
  expect(stored).toBeLessThan(emitted);
  expect(condition(losing, "JobsHealthy")).toMatchObject({ status: "False", reason: "SnapshotIncomplete" });
  const message = condition(losing, "JobsHealthy")?.message;
  for (const count of [emitted, stored]) expect(message).toContain(count.toLocaleString("en-US"));
  expect(await operator.metrics()).toMatch(/jetcluster_job_snapshot_entries\{.*job="ledger",kind="stored"\} \d+/);
});

test("refuses a stop while the snapshot is incomplete, and gives a remedy", async () => {
  await cluster.apply({ ...spec(1), suspend: true });
  const { status } = await cluster.waitFor("the rejection", isBlockedByIncompleteSnapshot, snapshotTimeoutMillis);
  const refusal = status?.blockedBy?.find(({ check }) => check === "SnapshotIncomplete");
  expect(refusal?.observed).toContain("ledger (");
  expect(refusal?.remedy).toContain("lose-data");
  await cluster.apply({ ...spec(1), suspend: false });
  await cluster.ready(1);
});

test("refuses a restart while the snapshot is incomplete", async () => {
  const [pod] = await cluster.pods();
  await cluster.kubectl("annotate", "jetcluster", name, `${annotation.restartAt}=first`);
  const { status } = await cluster.waitFor("the rejection", isBlockedByIncompleteSnapshot, snapshotTimeoutMillis);
  expect(status?.blockedBy?.find(({ check }) => check === "SnapshotIncomplete")?.remedy).toContain("lose-data");
  await cluster.kubectl("annotate", "jetcluster", name, `${annotation.restartAt}-`);
  await cluster.ready(1);
  expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toEqual([pod!.metadata.uid]);
});

test("the missing entries are really lost: some keys restart from empty state after a manual suspend and resume", async () => {
  const reader = await startClient(clusterHost, { namespace, name: "reader", engine: { clusterName: name, address } });
  onTestFinished(() => reader.stop());
  await reader.waitConnected(60_000);
  const { id } = findLargeJob(await cluster.read())!;
  let bad = 0;
  // Most snapshots of this size lose entries, but not all.
  for (let attempt = 0; attempt < 6 && bad === 0; attempt += 1) {
    const before = await waitForCount(reader, { count: 1, keys: job.keys, timeoutMillis: snapshotTimeoutMillis });
    unwrap(await jobs.suspend(await memberTarget(), id, signal));
    await waitForJobStatus("SUSPENDED");
    unwrap(await jobs.resume(await memberTarget(), id, signal));
    await waitForJobStatus("RUNNING");
    const count = before.count + 2 * job.keys;
    ({ bad } = await waitForCount(reader, { count, keys: job.keys, timeoutMillis: snapshotTimeoutMillis }));
  }
  console.log(`${bad} of ${job.keys} keys lost their state`);
  expect(bad).toBeGreaterThan(0);
});

test("allows a scale-up, after which the snapshots are complete on three members", { timeout: 1_000_000 }, async () => {
  await cluster.apply(spec(3));
  const whole = await cluster.waitFor(
    "complete snapshots",
    (seen) => findLargeJob(seen)?.snapshot?.state === "Complete",
    900_000,
  );
  expect(whole.status?.readyMembers).toBe(3);
  expect(condition(whole, "JobsHealthy")).toMatchObject({ status: "True", reason: "JobsRunning" });
});

test("refuses a scale-down to one member, which would lose entries again", async () => {
  await cluster.apply(spec(1));
  // The operator may first have to check the snapshots for completeness again.
  const refused = await cluster.waitFor(
    "the rejection",
    (seen) => checks(seen).includes("SnapshotsTooLarge"),
    snapshotTimeoutMillis,
  );
  expect((await cluster.pods()).length).toBe(3);
  // Two members would be enough for the snapshots, but the cluster size must be odd.
  expect(refused.status?.blockedBy?.[0]?.remedy).toMatch(/\b3\b/);
  await cluster.apply(spec(3));
  await cluster.ready(3);
});

test("completes a rolling restart of the three members", { timeout: 2_000_000 }, async () => {
  const before = (await cluster.pods()).map(({ metadata }) => metadata.uid);
  await cluster.kubectl("annotate", "jetcluster", name, `${annotation.restartAt}=second`);
  await cluster.waitFor(
    "the rolling update",
    ({ status }) => status?.operation?.kind === "Roll",
    snapshotTimeoutMillis,
  );
  // The operator checks the job's snapshots again before each member, because the job restarts whenever a member
  // leaves.
  const rolled = await cluster.waitFor(
    "the end of the rolling update",
    ({ status }) => status?.operation === undefined && status?.lastOperation?.kind === "Roll",
    1_800_000,
  );
  expect(rolled.status?.lastOperation?.result).toBe("Succeeded");
  const after = (await cluster.pods()).map(({ metadata }) => metadata.uid);
  expect(after).toHaveLength(3);
  expect(after.filter((uid) => before.includes(uid))).toEqual([]);
});
