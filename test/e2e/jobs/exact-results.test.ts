/** Takes a map sink, timeouts, a window and a window over a journal through the operations, while input arrives. */

import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { until } from "../../cluster/run.ts";
import { exactResultsJar } from "../../images/sample-job.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const installation = { name: "exact", namespace: "exact-system", watches: "jet-e2e-exact-results" };
const cluster = testedCluster(installation.watches, "orders");
const job = testedJob(cluster, "results", () => operator);
const withoutPatches = "8b0364fd";
const patiently = { timeout: 120_000, interval: 1_000 };

let operator: Release;
let client: EngineClient;
let written = 0;
let rollingUpdates = 0;

async function applyCluster(replicas: number) {
  const map = { input: { "event-journal": { enabled: true, capacity: 100_000 } } };
  const properties = { "hazelcast.slow.operation.detector.threshold.millis": `${10_000 + rollingUpdates}` };
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, replicas), config: { hazelcast: { map }, properties } });
  if (replicas > 0) await cluster.ready(replicas);
  else await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
}

async function applyJob(revision: string) {
  await job.apply({
    jar: { configMap: { name: "job", key: "job.jar" }, arguments: [revision] },
    config: { snapshotIntervalSeconds: 2 },
  });
  await job.ready();
}

async function stopAndStart(meanwhile?: () => Promise<unknown>) {
  await applyCluster(0);
  await meanwhile?.();
  await applyCluster(3);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  await job.ready();
}

async function write(count: number) {
  for (const end = written + count; written < end; written++) {
    const set = () =>
      client.set("input", String(written), "x").then(
        () => true,
        () => undefined,
      );
    await until("a write", set, { timeoutMillis: 120_000 });
  }
}

async function whileWriting(operation: Promise<unknown>) {
  const isDone = operation.then(() => true);
  while (!(await Promise.race([isDone, sleep(500)]))) await write(5);
}

/** Expects this value under the keys from 0 to below `count`. */
async function expectEntries(map: string, count: number, value: number) {
  const wrongKeys = async () => {
    const entries = new Map(await client.entries(map));
    return Array.from({ length: count }, (_, key) => key).filter((key) => entries.get(String(key)) !== String(value));
  };
  await expect.poll(wrongKeys, { ...patiently, message: map }).toEqual([]);
}

async function expectExactResults() {
  await write(30 - (written % 3));
  await expectEntries("totals", 100, 3 * written);
  await expectEntries("timeouts", written - 93, 1);
  await expectEntries("windows", written - 5, 3);
  // The journal's watermark is that of the processor whose last event is the oldest.
  await expectEntries("journal", (written - 90) / 3, 3);
}

beforeAll(async () => {
  operator = await operatorFor(installation.watches, { name: installation.name, version: newestEngine });
  await switchToRelease(installation, withoutPatches);
  await cluster.kubectl("create", "configmap", "job", `--from-file=job.jar=${await exactResultsJar(console.log)}`);
  await applyCluster(3);
  await applyJob("1");
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(async () => {
  await client?.stop();
  await operator?.end();
});

test("a snapshot of 0.5.0 restores", async () => {
  await write(10);
  await expectEntries("windows", 4, 3);
  await stopAndStart(() => switchToCurrent(installation));
  await write(150);
  await expectExactResults();
});

test.each<[string, () => Promise<unknown>]>([
  ["an upgrade", () => whileWriting(applyJob("2"))],
  ["a scale-up", () => whileWriting(applyCluster(5))],
  ["a scale-down", () => whileWriting(applyCluster(3))],
  [
    "a rolling update",
    () => {
      rollingUpdates++;
      return whileWriting(applyCluster(3));
    },
  ],
  ["a stop", () => write(1).then(() => stopAndStart())],
])("the results are exact after %s", async (_, operation) => {
  await operation();
  await expectExactResults();
});
