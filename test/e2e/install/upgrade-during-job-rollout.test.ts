/** Replaces operator 0.2.0 while it upgrades one of two JetJobs. */
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget, podUids } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const release = "61ca38a5";
const installation = { name: "midway", namespace: "midway-system", watches: "jet-e2e-midway" };
const cluster = testedCluster(installation.watches, "orders");
const spec = jetJobClusterSpec(newestEngine, 1);
const upgraded = testedJob(cluster, "upgraded", () => operator);
const other = testedJob(cluster, "other", () => operator);

let operator: Release;
let reader: EngineClient;
let originalPods: Awaited<ReturnType<typeof podUids>>;

const applyVersion = (version: string) => upgraded.apply(versionedSpec(upgraded.name, { version }));

async function expectVersions(versions: readonly string[]): Promise<void> {
  await Promise.all([upgraded.ready(), other.ready()]);
  await expectExactlyOnce(reader, upgraded.name, versions);
  await expectExactlyOnce(reader, other.name, ["v1"]);
}

async function expectNoRestarts(): Promise<void> {
  expect(await podUids(cluster)).toEqual(originalPods);
  expect((await cluster.pods())[0]?.status.containerStatuses).toMatchObject([{ restartCount: 0 }]);
  expect((await cluster.kubectl("logs", "orders-0")).match(/Start executing job 'other'/g)).toHaveLength(1);
}

beforeAll(async () => {
  operator = await operatorFor(installation.watches, { name: installation.name, version: newestEngine });
  await switchToRelease(installation, release);
  await cluster.apply(spec);
  await uploadVersionedJar(cluster, newestEngine);
  await applyVersion("v1");
  await other.apply(versionedSpec(other.name, { version: "v1" }));
  await cluster.ready(1);
  reader = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await expectVersions(["v1"]);
  originalPods = await podUids(cluster);
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await reader?.stop();
  await operator?.end();
});

test("the new operator completes a job upgrade that the old one began, and restarts nothing else", async () => {
  const oldOperator = `pod/${await operator.pod()}`;
  await applyVersion("v2");
  await upgraded.waitFor("the rollout", ({ status }) => status?.rollout !== undefined);
  // The old operator could otherwise finish the rollout before Helm has replaced it.
  const namespace = `--namespace=${installation.namespace}`;
  await clusterHost.kubectl(["scale", `deployment/${installation.name}`, "--replicas=0", namespace]);
  await clusterHost.kubectl(["delete", oldOperator, "--ignore-not-found", namespace]);
  expect((await upgraded.read()).status?.rollout).toBeDefined();
  await switchToCurrent(installation);
  await expectVersions(["v1", "v2"]);
  await expectNoRestarts();
});

test("a stop and start keep the state of both JetJobs", async () => {
  await cluster.apply({ ...spec, suspend: true });
  await cluster.waitFor("the stop", ({ status }) => status?.replicas === 0 && !status.operation);
  await cluster.apply(spec);
  await cluster.ready(1);
  reader = await nextReader(reader, connectionTarget(cluster, newestEngine));
  await expectVersions(["v1", "v2"]);
});
