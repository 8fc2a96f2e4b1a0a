import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import {
  connectionTarget,
  plannedStepReasons,
  smallSpec,
  waitForBlockerContaining,
} from "../support/jobs/job-cluster.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-settings";

let operator: Release;
let cluster: TestedCluster;
let job: CountingJob;
let client: EngineClient;

const specWith = (hazelcast: object, more: JetClusterSpecInput = {}) =>
  ({ ...smallSpec(version), config: { hazelcast }, ...more }) as JetClusterSpecInput;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "settings", version });
  cluster = testedCluster(namespace, "shop");
  await cluster.apply(smallSpec(version));
  await cluster.ready(3);
  const target = connectionTarget(cluster, version);
  job = await startCountingJob(target, { name: "count", rate: 1_000 });
  client = await startClient(clusterHost, { ...target, name: "sessions" });
  await client.waitConnected(60_000);
  await client.fill("sessions", { entries: 20_000, length: 20 });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => operator?.end());

const memberUuids = async () => (await cluster.read()).status?.members?.map(({ uuid }) => uuid);

async function countInLogs(text: string): Promise<number> {
  const logs = await Promise.all([0, 1, 2].map((ordinal) => cluster.kubectl("logs", `shop-${ordinal}`)));
  return logs.join("").split(text).length - 1;
}

/**
 * Resolves to the longest time in which one result of the job did not change, which includes the time of a read. Reading
 * the whole map this often would visit every partition, and take more CPU time than the job does.
 */
async function longestPause(signal: AbortSignal): Promise<number> {
  const key = (await client.entries("out"))[0]![0] as string | number;
  let [longest, value, changedAt] = [0, await client.get("out", key), performance.now()];
  expect(value).toEqual(expect.any(String));
  while (!signal.aborted) {
    const now = await client.get("out", key);
    longest = Math.max(longest, performance.now() - changedAt);
    if (now !== value) [value, changedAt] = [now, performance.now()];
    await sleep(20);
  }
  return longest;
}

/** Returns, for each edit, when the last member logged that it had applied it. */
async function timesOfEffect(): Promise<number[]> {
  const logs = await Promise.all(
    [0, 1, 2].map((ordinal) => cluster.kubectl("logs", "--timestamps", `shop-${ordinal}`)),
  );
  const times = logs.map((log) => (log.match(/^\S+(?= .*Applied the settings)/gm) ?? []).map(Date.parse));
  return times[0]!.map((_, number) => Math.max(...times.map((member) => member[number]!)));
}

/** Each edit changes the time to live. Some also add a structure or an index, or change the eviction. */
function edit(number: number): object {
  const sessions = {
    "time-to-live-seconds": 1_000 + number,
    ...(number >= 4 && { "max-idle-seconds": 2_000 }),
    ...(number >= 8 && { indexes: [{ type: "SORTED", attributes: ["__key"] }] }),
    ...(number >= 12 && { eviction: { "eviction-policy": number < 16 ? "LRU" : "LFU", size: 100_000 + number } }),
  };
  const map = { sessions, out: { "time-to-live-seconds": 3_000 + number }, [`new-${number}`]: { "backup-count": 2 } };
  return { map, queue: { [`tasks-${number}`]: { "max-size": 10 } } };
}

test("twenty edits under load restart no member and no job", async () => {
  const [uuids, executions] = [await memberUuids(), await countInLogs("Start executing job")];
  expect(await plannedStepReasons(cluster, specWith(edit(0)))).toEqual(["SettingsChanged"]);
  const stop = new AbortController();
  const pause = longestPause(stop.signal);
  const starts: number[] = [];
  const reports: number[] = [];
  for (let number = 0; number < 20; number++) {
    starts.push(Date.now());
    await cluster.apply(specWith(edit(number)));
    await cluster.ready(3);
    reports.push(Date.now());
  }
  stop.abort();
  const seconds = (ends: number[]) => ends.map((end, number) => ((end - starts[number]!) / 1_000).toFixed(1)).join(" ");
  console.log(`longest pause of the job: ${Math.round(await pause)} ms`);
  console.log(
    `seconds until each edit is in effect: ${seconds(await timesOfEffect())}; until it is reported: ${seconds(reports)}`,
  );

  expect(await countInLogs("Applied the settings")).toBe(3 * 20);
  expect([await memberUuids(), await countInLogs("Start executing job")]).toEqual([uuids, executions]);
  expect(await client.differing("sessions", { entries: 20_000, length: 20 })).toBe(0);
  await job.expectProgress();
});

const shortLived = { map: { short: { "time-to-live-seconds": 1 } } };

async function expectExpiry(): Promise<void> {
  await Promise.all(Array.from({ length: 30 }, (_, key) => client.set("short", key, "value")));
  await until("all entries to expire", async () => (await client.entries("short")).length === 0 || undefined, {
    timeoutMillis: 30_000,
  });
}

test("a mistake reaches no member, and the log level changes in place", async () => {
  const [uuids, applied] = [await memberUuids(), await countInLogs("Applied the settings")];
  await cluster.apply(specWith({ map: { sessions: { indexes: [{ attributes: ["owner"] }] } } }));
  expect((await waitForBlockerContaining(cluster, "owner")).check).toBe("InvalidSettings");
  expect(await cluster.kubectl("get", "configmap", "shop-config", "-o=jsonpath={.data}")).not.toContain("owner");
  await cluster.apply(specWith({ map: { sessions: { "time-to-live-second": 15 } } }));
  expect((await waitForBlockerContaining(cluster, "time-to-live-second;")).check).toBe("InvalidSettings");

  await cluster.apply(specWith(shortLived, { logLevel: "WARN" }));
  await cluster.ready(3);
  await expectExpiry();
  expect(await countInLogs("Applied the settings")).toBe(applied);
  await cluster.apply(specWith(shortLived));
  await cluster.ready(3);
  expect([await memberUuids(), await countInLogs("Applied the settings")]).toEqual([uuids, applied + 3]);
});

test("a stop and a start restore into the earlier settings while a mistake is refused", async () => {
  const mistake = { map: { sessions: { indexes: [{ attributes: ["owner"] }] } } };
  await cluster.apply(specWith(mistake));
  await waitForBlockerContaining(cluster, "owner");
  await cluster.apply(specWith(mistake, { suspend: true }));
  await cluster.waitFor("the stop", ({ status }) => status?.replicas === 0 && !status.operation);
  await cluster.apply(specWith(mistake));
  await cluster.waitFor("the start", ({ status }) => status?.readyMembers === 3 && !status.operation);
  expect((await waitForBlockerContaining(cluster, "owner")).check).toBe("InvalidSettings");
  expect(await cluster.kubectl("get", "configmap", "shop-config", "-o=jsonpath={.data}")).not.toContain("owner");
  await cluster.apply(specWith(shortLived));
  await cluster.ready(3);
});

test("an entry that gives a map in use other backups replaces the members, which start with all settings", async () => {
  const uuids = await memberUuids();
  await cluster.apply(specWith({ map: { ...shortLived.map, sessions: { "backup-count": 2 } } }, { logLevel: "WARN" }));
  await cluster.ready(3);
  expect((await memberUuids())?.filter((uuid) => uuids?.includes(uuid))).toEqual([]);
  expect(await countInLogs("is STARTED")).toBe(0);
  await expectExpiry();
  await job.expectProgress();
});
