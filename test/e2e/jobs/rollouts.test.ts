/** Follows one JetJob through its life on a single member, so each test depends on the one before. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { userShell } from "../../integration/cli/user-shell.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { expectRefusedUpgrade } from "../support/archive/refused-upgrade.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { jobCondition, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = testedEngines[0]!;
const cluster = testedCluster("jet-e2e-jobs", "orders");
const name = "counter";
const job = testedJob(cluster, name, () => operator);
const secondVersion = versionedSpec(name, { version: "v2" });

let operator: Release | undefined;
let reader: EngineClient;
let jar: string;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "jobs", version });
  await cluster.apply(jetJobClusterSpec(version, 1));
  jar = await uploadVersionedJar(cluster, version);
});
afterAll(() => operator?.end());

function plugin(command: string, args = ""): Promise<string> {
  const shell = userShell(clusterHost.kubeconfigPath);
  return shell.run(`kubectl jet ${command} -n ${cluster.namespace} ${args}`).finally(() => shell.end());
}

async function expectNoNewResults(): Promise<void> {
  const before = await reader.size(name);
  await sleep(1_500);
  expect(await reader.size(name)).toBe(before);
}

test("deploys a job that is applied together with its cluster", async () => {
  await job.apply(versionedSpec(name, { version: "v1", plain: true }));
  await cluster.ready(1);
  reader = await nextReader(undefined, connectionTarget(cluster, version));
  const { status } = await job.ready();
  expect(status).toMatchObject({ revision: 1, jobStatus: "RUNNING", jobId: expect.any(String) });
  const splitBrainProtection = !version.startsWith("4.");
  expect(status?.inEffect).toMatchObject({ processingGuarantee: "ExactlyOnce", splitBrainProtection });
  await expectExactlyOnce(reader, name, ["v1"]);
});

test("upgrades the job with its state", async () => {
  const before = (await job.read()).status?.jobId;
  await job.apply(secondVersion);
  const { status } = await job.ready();
  expect(status?.revisions).toMatchObject([{ revision: 2, jobId: status?.jobId }, { jobId: before }]);
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("refuses an upgrade that would drop the state of a renamed stage", async () => {
  const renamed = versionedSpec(name, { version: "renamed", stage: "tally" });
  await expectRefusedUpgrade(job, renamed, { reason: "StateWouldBeDropped", mentions: /\bcount\b/ });
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("rolls back a version that fails before its first snapshot", async () => {
  await job.apply(versionedSpec(name, { version: "broken", behavior: "FailAtStart" }));
  const rolledBack = await job.waitForPhase("RolledBack");
  expect(jobCondition(rolledBack, "Ready")).toMatchObject({ status: "False", reason: "RolledBack" });
  expect(rolledBack.status?.lastError?.message).toContain("fails on purpose");
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("suspends the job and resumes it from its state", async () => {
  await job.apply(secondVersion);
  const { jobId } = (await job.ready()).status ?? {};
  await job.apply({ ...secondVersion, suspend: true });
  await job.waitFor(
    "the suspension",
    ({ status }) => status?.phase === "Suspended" && status.jobStatus === "SUSPENDED",
  );
  await expectNoNewResults();
  await job.apply(secondVersion);
  expect((await job.ready()).status?.jobId).toBe(jobId);
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("retains the state of a deleted JetJob for the next one", async () => {
  const { jobId, inEffect } = (await job.ready()).status ?? {};
  expect(inEffect?.deletionPolicy).toBe("Retain");
  await cluster.kubectl("delete", "jetjob", name, "--cascade=foreground");
  await expectNoNewResults();
  await job.apply(secondVersion);
  expect((await job.ready()).status?.jobId).toBe(jobId);
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("restarts the job with its state, and reports that data flows", async () => {
  const { jobId } = (await job.read()).status ?? {};
  await cluster.kubectl("annotate", "jetjob", name, "jet-operator.io/restart-at=1");
  await job.waitFor(
    "a new job with input",
    ({ status }) => status?.jobId !== jobId && status?.flow?.state === "Flowing",
  );
  await job.ready();
  await expectExactlyOnce(reader, name, ["v1", "v2"]);
});

test("holds back an upgrade that adds a finding, until it is accepted", async () => {
  const withList = versionedSpec(name, { version: "v3", behavior: "ListSink", protected: false });
  await expectRefusedUpgrade(job, withList, { reason: "FindingNotAccepted", mentions: "RepeatedItems:listSink" });
  await job.apply({ ...withList, acceptFindings: ["RepeatedItems:listSink(numbers)"] });
  const { status } = await job.ready();
  expect([status?.warnings, status?.inEffect?.splitBrainProtection]).toEqual([undefined, false]);
  await expectExactlyOnce(reader, name, ["v1", "v2", "v3"]);
});

test("lists the state of a deleted JetJob, and discards it on request", async () => {
  await cluster.kubectl("delete", "jetjob", name);
  expect(await plugin("retained list")).toContain(`${name}\t${cluster.name}`);
  await plugin(`retained delete ${name}`);
  await job.remove();
  await cluster.waitFor("no jobs", ({ status }) => (status?.jobs ?? []).length === 0);
});

test("runs a JAR that the plugin uploads", async () => {
  const args = versionedSpec("uploaded", { version: "v1" }).jar.arguments.join(" ");
  const printed = await plugin(`submit ${cluster.name} ${jar} --name uploaded`, `-- ${args}`);
  expect(printed).toContain("Revision 1 is running");
});
