/**
 * Takes the smallest manifests, and a program that calls `newJob(pipeline)`, through the life of a cluster. Only the clients and
 * the settings for low CPU usage are added. Each test depends on the one before.
 */
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { backUp } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, podUids, runSuggestedCommand, smallSpec } from "../support/jobs/job-cluster.ts";
import { historyAfterProgress, plainSpec, uploadVersionedJar } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { annotate } from "../support/members/user-steps.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const cluster = testedCluster("jet-e2e-smallest", "orders", "Default");
const target = connectionTarget(cluster, newestEngine);
const job = testedJob(cluster, "counter", () => operator);
const stock = { entries: 1_000, length: 100 };

let operator: Release;
let reader: EngineClient;

const apply = (fields: JetClusterSpecInput = {}) =>
  cluster.apply({ replicas: 3, jobs: { allowJetJobs: true }, network: smallSpec(newestEngine).network, ...fields });
const applyJob = (version: string) => job.apply(plainSpec(job.name, { version }));

async function scale(replicas: number): Promise<void> {
  await apply({ replicas });
  await cluster.ready(replicas);
}

async function kill(members: number): Promise<void> {
  expect(signalMembers((await cluster.pods()).slice(-members), "SIGKILL")).toBe(true);
  await cluster.waitFor("the failure", (now) => condition(now, "Ready")?.status === "False");
}

/** After a kill, the job computes the results since its last snapshot again. They must be the same ones. */
async function expectExactResults(): Promise<void> {
  await job.ready();
  const history = await historyAfterProgress(reader, job.name, "v2");
  expect(history).toMatchObject({ versions: ["v1", "v2"], emptyStarts: 1, wrong: 0, missing: 0 });
  expect(await reader.differing("stock", stock)).toBe(0);
}

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "smallest", version: newestEngine });
  await apply();
  await uploadVersionedJar(cluster, newestEngine);
  await applyJob("v1");
  await cluster.ready(3);
  reader = await nextReader(undefined, target);
  await reader.fill("stock", stock);
  await job.ready();
  await historyAfterProgress(reader, job.name, "v1");
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await reader?.stop();
  await operator?.end();
});

test.each<[string, () => Promise<unknown>]>([
  ["an upgrade of the job", () => applyJob("v2")],
  ["a scale-up to five members", () => scale(5)],
  ["a scale-down to three members", () => scale(3)],
  ["a killed member", () => kill(1).then(() => cluster.ready(3))],
  [
    "a rolling update",
    async () => {
      const before = await podUids(cluster);
      await annotate(cluster, "jet-operator.io/restart-at", new Date().toISOString());
      await cluster.waitFor("the update", ({ status }) => status?.operation?.kind === "Roll");
      await cluster.ready(3);
      expect((await podUids(cluster)).filter((uid) => before.includes(uid))).toEqual([]);
    },
  ],
  [
    "a stop and start",
    async () => {
      await apply({ suspend: true });
      await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
      await scale(3);
      reader = await nextReader(reader, target);
    },
  ],
  [
    "the deletion and return of the JetJob",
    () => cluster.kubectl("delete", "jetjob", job.name, "--timeout=5m").then(() => applyJob("v2")),
  ],
])("the results are exact after %s", async (_, operation) => {
  await operation();
  await expectExactResults();
});

test("after all members are killed, the command in the status restores the data and the job", async () => {
  // This stands in for the hour until the CronJob runs by itself.
  expect(
    await cluster.kubectl("get", "cronjob", "orders-backup", "-o=jsonpath={.spec.suspend} {.spec.schedule}"),
  ).toMatch(/^(false)? \d+ \* \* \* \*$/);
  await backUp(cluster);
  await kill(3);
  const lost = await cluster.waitFor("the loss", ({ status }) => status?.blockedBy?.[0]?.check === "StateLost");
  await runSuggestedCommand(lost.status?.blockedBy?.[0]?.command);
  await cluster.ready(3);
  reader = await nextReader(reader, target);
  await expectExactResults();
});
