/**
 * The one test of `npm test` that runs on a real Kubernetes. It follows one cluster through its life, so each test
 * depends on the one before. It starts few members; create-to-delete.test.ts has the changes between three and five.
 */

import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodeProcesses } from "../../cluster/holder.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForNewProgress } from "../support/jobs/counting-job.ts";
import { connectionTarget, smallSpec } from "../support/jobs/job-cluster.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { deleteMemberPods } from "../support/members/delete-member-pods.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = "5.7.0";
const cluster = testedCluster("jet-e2e-story", "orders");
const target = connectionTarget(cluster, version);
const stock = { entries: 1_000, length: 1_000 };
const keys = 10;

let operator: Release | undefined;
let reader: EngineClient;
let progress: JobProgress;

const apply = (spec: JetClusterSpecInput) => cluster.apply({ ...smallSpec(version), ...spec });

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "story", version });
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail" && operator) await printState(cluster, operator);
});
afterAll(() => operator?.end());

test("the operator that Helm installed forms a cluster of three members, which use TLS", async () => {
  await apply({ replicas: 3 });
  const ready = await cluster.ready(3);
  expect(condition(ready, "QuorumMet")?.status).toBe("True");
  expect(condition(ready, "TlsInEffect")).toMatchObject({ status: "True", reason: "PlainClientsAllowed" });
});

test("each member has the patch against lost snapshot entries", async () => {
  for (const pod of ["orders-0", "orders-1", "orders-2"]) {
    expect(await cluster.kubectl("logs", pod), pod).toContain("The patch against lost snapshot entries is installed.");
  }
});

test("a streaming job runs, and a client writes to a map", async () => {
  await submitSampleJob(clusterHost, target, { name: "count", keys, protected: false });
  reader = await nextReader(undefined, target);
  progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 120_000 });
  expect(progress.bad).toBe(0);
  await reader.fill("stock", stock);
});

test("an even number of members is rejected", async () => {
  await expect(apply({ replicas: 4 })).rejects.toThrow(/odd/);
});

test("a scale-down moves a member's data before the member shuts down", async () => {
  const [log] = await Promise.all([cluster.kubectl("logs", "--follow", "orders-2"), apply({ replicas: 1 })]);
  expect(log).toMatch(/while jobs keep running.*holds no more data.*SHUTTING_DOWN/s);
  await cluster.ready(1);
  progress = await waitForNewProgress(reader, progress);
});

test("a stop leaves no member running", async () => {
  await apply({ replicas: 1, suspend: true });
  await cluster.waitFor("Suspended", (now) => condition(now, "Suspended")?.status === "True");
  expect((await cluster.pods()).filter(({ metadata }) => /^orders-\d+$/.test(metadata.name))).toEqual([]);
});

test("a start restores the map and resumes the job with no update lost or repeated", async () => {
  await apply({ replicas: 1, suspend: false });
  await cluster.ready(1);
  reader = await nextReader(reader, target);
  await waitForNewProgress(reader, progress);
  expect(await reader.differing("stock", stock)).toBe(0);
});

test("deleting the only pod keeps the map and the job's state", async () => {
  await reader.set("notes", "last", "written after the last archive");
  await deleteMemberPods(cluster);
  await cluster.ready(1);
  reader = await nextReader(reader, target);
  await waitForNewProgress(reader, progress);
  expect(await reader.get("notes", "last")).toBe("written after the last archive");
});

test("a scale-up keeps the job's state", async () => {
  await apply({ replicas: 3 });
  await cluster.ready(3);
  await waitForNewProgress(reader, progress);
});

test("on a network that ignores policies, a new cluster runs, and refuses plain text even from listed clients", async () => {
  const open = testedCluster(cluster.namespace, "open");
  const smallest = { replicas: 1, ...disposableSpec };
  onTestFinished(() => up({}, console.log).then(() => {}));
  await nodeProcesses(nodePlans[0]).stop("network-policies");
  await open.apply(smallest);
  expect(condition(await open.ready(1), "Ready")?.reason).toBe("Ready");
  const host = (await open.pods())[0]?.status.podIP;
  const askInPlainText = (path: string) => fetch(`http://${host}:5701/hazelcast/${path}`).then(({ ok }) => ok);
  expect(await askInPlainText("health/ready")).toBe(true);
  await expect(askInPlainText("rest/cluster")).rejects.toThrow();

  await open.apply({ ...smallest, network: smallSpec(version).network });
  const ready = condition(await open.ready(1), "Ready");
  expect(ready?.reason).toBe("ClientsNeedCertificates");
  expect(ready?.message).toContain('{"tls":{"mode":"Required","clients":');
  await expect(askInPlainText("rest/cluster")).rejects.toThrow();
});
