import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { archiveModeSpec, cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type SubmitLoop, startSubmitLoop } from "../support/clients/submit-loop.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, waitForCount } from "../support/jobs/sample-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Tests that clients are kept out until a restore is complete. A client keeps submitting its job if the job is absent
 * and writing the map entries that are absent, while the cluster stops and restarts empty. If the client could connect
 * before the restore ended, it would create a second job with the same name and write its own values to the map. The
 * tests run in order on one cluster.
 */
const namespace = "jet-e2e-archive-clients";
const name = "shop";
const version = testedEngines[0]!;
const keys = 10;
const job = { name: "counter", keys, snapshotMillis: 1_000, protected: false };
const content = { entries: 2_000, length: 1_000 };
const labels = { "jet-e2e/client": "yes" };
const spec = (suspend: boolean) => ({
  replicas: 3,
  suspend,
  version,
  ...archiveModeSpec(labels),
});
const address = `${name}.${namespace}.svc.cluster.local:${port.member}`;
const minutes = (count: number) => count * 60_000;

let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient | undefined;
let loop: SubmitLoop | undefined;
let id: string | undefined;
let progress: JobProgress;
/** When the last member had stopped. */
let stoppedAt: number | undefined;
let failed = false;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "archive-clients", version });
  cluster = await cleanCluster(namespace, name);
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  if (failed) {
    console.error((await operator.log()).split("\n").slice(-60).join("\n"));
    console.error(await loop?.log());
  }
  await loop?.stop();
  // This deletes the namespace and everything in it, without saving the cluster again.
  await operator?.end();
});

async function connectReader(): Promise<EngineClient> {
  reader = await nextReader(reader, { namespace, labels, engine: { clusterName: name, address } });
  return reader;
}

/** Reads a statistic that the submit loop reports in the map `loop`. */
const readLoopStatistic = async (client: EngineClient, key: string) => Number((await client.get("loop", key)) ?? 0);

/**
 * Waits until the loop has completed `times` more rounds. The initial count proves nothing, because it may have been
 * restored from an archive.
 */
async function waitForLoopRounds(client: EngineClient, times: number): Promise<void> {
  const before = await readLoopStatistic(client, "worked");
  const now = async () => ((await readLoopStatistic(client, "worked")) >= before + times ? true : undefined);
  await until(`the loop to work ${times} times`, now, { timeoutMillis: minutes(3), everyMillis: 500 });
}

/**
 * Returns when the cluster's last operation finished, in milliseconds since the epoch, if it is of this kind and
 * succeeded.
 */
function operationFinishedAt(kind: "Stop" | "Start", { status }: JetCluster): number | undefined {
  const last = status?.lastOperation;
  return last?.kind === kind && last.result === "Succeeded" ? Date.parse(last.finishedAt) : undefined;
}

const jobIds = async () => ((await cluster.read()).status?.jobs ?? []).map((each) => each.id);

test("runs a single job while a client keeps submitting it", { timeout: minutes(12) }, async () => {
  await cluster.apply(spec(false));
  await cluster.ready(3);
  const client = await connectReader();
  await client.fill("orders", content);
  const target = { namespace, version, clusterName: name, address, labels };
  loop = await startSubmitLoop(clusterHost, target, job, { map: "orders", entries: content.entries });
  progress = await waitForCount(client, { map: "out", keys, count: 200, timeoutMillis: minutes(3) });
  await waitForLoopRounds(client, 50);
  await expect.poll(jobIds, { timeout: minutes(1), interval: 500 }).toHaveLength(1);
  [id] = await jobIds();
  expect(await client.differing("orders", content)).toBe(0);
});

test("stops the cluster and archives that one job while the client keeps retrying", async () => {
  await cluster.apply(spec(true));
  const stopped = await cluster.waitFor("stopped", (now) => operationFinishedAt("Stop", now) !== undefined);
  expect(condition(stopped, "Suspended")?.status).toBe("True");
  expect(stopped.status?.archive).toMatchObject({ jobs: 1 });
  stoppedAt = operationFinishedAt("Stop", stopped);
});

test("restores that one job, overwrites no entry, and serves the client again", {
  timeout: minutes(12),
}, async () => {
  await cluster.apply(spec(false));
  const ready = await cluster.ready(3);
  expect(await jobIds()).toEqual([id]);
  const client = await connectReader();
  expect(await client.size("orders")).toBe(content.entries);
  expect(await client.differing("orders", content)).toBe(0);
  await waitForLoopRounds(client, 100);
  // The client got no response from the time the last member stopped until the restore ended, although members were
  // running for most of that time.
  const from = await readLoopStatistic(client, "silentFrom");
  const to = await readLoopStatistic(client, "silentTo");
  expect(from).toBeLessThan(stoppedAt!);
  expect(to).toBeGreaterThan(operationFinishedAt("Start", ready)!);
  await waitForProgressSince(client, progress);
  expect(await jobIds()).toEqual([id]);
  expect(await client.differing("orders", content)).toBe(0);
});
