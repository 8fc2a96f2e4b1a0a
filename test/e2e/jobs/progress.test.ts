/** Blocks the sinks of JetJobs on a single member, and reads what users see. Each test depends on the one before. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { launchChromium, region, waitForText } from "../../browser/chromium.ts";
import { startDashboard } from "../../browser/running-dashboard.ts";
import { saveScreenshots } from "../../browser/screenshots.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { jobCondition, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { type EnginePod, signalMembers } from "../support/members/member-processes.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = testedEngines[0]!;
const namespace = "jet-e2e-progress";
const cluster = testedCluster(namespace, "orders");
const jobNamed = (name: string) => testedJob(cluster, name, () => operator);
const exact = jobNamed("exact");
const unguarded = jobNamed("unguarded");
const quiet = jobNamed("quiet");
const sink = "unreliable-sink";

let operator: Release | undefined;
let shell: UserShell;
let client: EngineClient;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "progress", version });
  shell = userShell(clusterHost.kubeconfigPath);
  await cluster.apply(jetJobClusterSpec(version, 1));
  await uploadVersionedJar(cluster, version);
  const switches = { version: "v1", behavior: "UnreliableSink", rate: 2 } as const;
  await unguarded.apply({ ...versionedSpec(unguarded.name, switches), config: { processingGuarantee: "None" } });
  await exact.apply(versionedSpec(exact.name, switches));
  await quiet.apply(versionedSpec(quiet.name, { version: "v1", behavior: "FailOnRequest" }));
  await quiet.ready();
  client = await nextReader(undefined, connectionTarget(cluster, version));
});
afterAll(async () => {
  shell?.end();
  await operator?.end();
});

const plugin = (command: string) => shell.run(`kubectl jet ${command} -n ${namespace} || true`);

test("shows that data flows", async () => {
  for (const job of [exact, unguarded, quiet]) await job.waitFor("output", ({ status }) => !!status?.flow?.items?.out);
  expect(await cluster.kubectl("get", "jetjob", exact.name, "-o=wide")).toMatch(/Flowing +\w+ +\d+ +\d+/);
  expect(await plugin("status jetjob/exact")).toMatch(/Flowing, \d+ in, \d+ out/);
  expect(await operator!.metrics()).toMatch(/^jetjob_items_out\{.*"exact".*\} [1-9]/m);
});

test("puts the job's own exception first", async () => {
  await client.set("failures", quiet.name, "fail");
  const { status } = await quiet.waitFor("the error", (job) => job.status?.lastError !== undefined);
  await client.set("failures", quiet.name, "recover");
  expect(status?.lastError?.message).toMatch(
    /^java.lang.IllegalStateException: the test requested a failure \(at VersionedJob.java:\d+ in the stage "mapUsingIMap"\)/,
  );
});

test("reports a blocked sink with its stage, with and without snapshots", async () => {
  await quiet.apply(versionedSpec(quiet.name, { version: "v2", behavior: "FailOnRequest", rate: 0 }));
  await Promise.all([exact.ready(), unguarded.ready()]);
  await client.set("failures", "exact/v1", "retry");
  await client.set("failures", "unguarded/v1", "wait");
  const blockedAt = Date.now();
  for (const job of await Promise.all([
    exact.waitForReason("SnapshotsOverdue"),
    unguarded.waitForReason("StageBlocked"),
  ])) {
    const ready = jobCondition(job, "Ready");
    console.log(`${ready?.reason} after ${Date.parse(ready?.lastTransitionTime ?? "") - blockedAt} ms`);
    expect(ready).toMatchObject({ status: "False", message: expect.stringContaining(sink) });
    expect(job.status?.flow).toMatchObject({ state: "Blocked", blocked: { stage: sink } });
  }
  expect(await plugin("why jetjob/exact")).toContain(sink);
  await cluster.waitFor("the cluster's report", (each) => condition(each, "JobsHealthy")?.status === "False");
});

test("keeps a job without input Ready, and warns because its last revision had some", async () => {
  const job = await quiet.waitFor("the warning", ({ status }) => status?.flow?.state === "NoInput");
  expect(jobCondition(job, "Ready")?.status).toBe("True");
  expect(await plugin("why jetjob/quiet")).toContain("has read nothing");
});

test("shows all of this in the dashboard", async () => {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const options = { kubeconfig: clusterHost.kubeconfigPath, namespace, timeoutMillis: 60_000 };
  const { page, open, stop } = await startDashboard(browser, options);
  onTestFinished(stop);
  await waitForText(region(page, "Jobs"), /exact.*SnapshotsOverdue.*Blocked/);
  await waitForText(region(page, "Clusters"), /orders.*JobsNotRunning/);
  await saveScreenshots(page, "blocked-overview");
  await open(`/jetjobs/${namespace}/exact`);
  await waitForText(page.getByRole("main"), `held up at the stage "${sink}"`);
  await saveScreenshots(page, "blocked-job");
});

test("changes no condition when the operator restarts", async () => {
  const conditions = () =>
    Promise.all([exact, unguarded, quiet].map(async (job) => (await job.read()).status?.conditions));
  const before = await conditions();
  await clusterHost.kubectl(["delete", "pod", "-n", operator!.namespace, await operator!.pod()]);
  await operator!.leads();
  const hasSampled = async () => (await operator!.metrics()).match(/^jetjob_items_in\{/gm)?.length === 3 || undefined;
  await until("the new operator to sample all jobs", hasSampled, { timeoutMillis: 120_000 });
  // The second sample is the first that can end a blockage.
  await sleep(15_000);
  expect(await conditions()).toEqual(before);
});

test("becomes Ready again when the sink recovers", async () => {
  await client.set("failures", "exact/v1", "recover");
  expect((await exact.ready()).status?.flow?.state).toBe("Flowing");
});

test("calls no job Stable or Ready while the member does not answer", async () => {
  const pod = (await cluster.api.request("GET", cluster.at("pods", "orders-0"))) as EnginePod;
  expect(signalMembers([pod], "SIGSTOP")).toBe(true);
  onTestFinished(() => void signalMembers([pod], "SIGCONT"));
  for (const job of [exact, quiet])
    expect(jobCondition(await job.waitForPhase("Unknown"), "Ready")?.status).toBe("Unknown");
});
