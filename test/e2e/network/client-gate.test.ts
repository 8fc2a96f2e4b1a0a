/** Without a NetworkPolicy, only the members can keep clients out. Each test depends on the one before. */

import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { archiveModeSpec } from "../support/archive/archived-clusters.ts";
import { backUp, restoredTo } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { memberLogs, printOnFailure, tlsReader } from "../support/members/tls.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-client-gate";
const polling = { timeout: 120_000, interval: 1_000 };

let operator: Release;
let client: EngineClient;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "client-gate", version });
});
afterAll(() => operator?.end());

const cluster = testedCluster(namespace, "orders");
const apply = (suspend = false) =>
  cluster.apply({
    ...jetJobClusterSpec(version, 1),
    ...archiveModeSpec({}, { jobTimeoutSeconds: 10 }),
    suspend,
    network: { policy: "None" },
    tls: { mode: "AllowPlainClients", clients: [{ name: "web" }] },
    backup: { autoRestore: { maxAgeSeconds: 3_600 } },
  });
const gate = async () => (await memberLogs(cluster)).match(/(?<=the gate is )[\w-]+/g)?.at(-1);

printOnFailure(cluster, () => operator);

/** Returns the keys whose writes were acknowledged while the action ran. */
async function writeDuring(map: string, action: () => Promise<unknown>): Promise<string[]> {
  const acknowledged: string[] = [];
  let isDone = false;
  const write = (key: string) => client.set(map, key, "written").then(() => acknowledged.push(key), String);
  const writing = (async () => {
    for (let index = 0; !isDone; index++) await Promise.all([write(`key-${index}`), sleep(100)]);
  })();
  await action().finally(() => (isDone = true));
  await writing;
  return acknowledged;
}

async function expectAdmittedWith(map: string, keys: readonly string[]): Promise<void> {
  client = await tlsReader(cluster, client);
  const stored = new Set((await client.entries(map)).map(([key]) => key));
  expect(keys.filter((key) => !stored.has(key))).toEqual([]);
}

test("a member that restarts while the operator is down admits no write that the restore would discard", async () => {
  await apply();
  const { clusterId } = (await cluster.ready(1)).status ?? {};
  client = await tlsReader(cluster);
  await client.set("stock", "apples", "written");
  const backedUp = await backUp(cluster);
  await expect.poll(gate, polling).toBe(clusterId);
  expect(await cluster.kubectl("get", "pod", "orders-0", "-o=yaml")).toContain("jet-operator.io/files-changed-at");
  await operator.uninstall();
  expect(signalMembers(await cluster.pods(), "SIGKILL")).toBe(true);
  const acknowledged = await writeDuring("stock", async () => {
    const isRefusing = async () =>
      /reason=Closed .*client\/web.*has not joined/.test(await memberLogs(cluster).catch(String));
    await expect.poll(isRefusing, polling).toBe(true);
    await operator.install();
    await restoredTo(cluster, backedUp?.archive?.copiedSince);
    expect(await gate()).not.toBe("Closed");
  });
  await expectAdmittedWith("stock", ["apples", ...acknowledged]);
});

test("a stop with a job that cannot be suspended keeps every acknowledged write, and Ready waits for the gate", async () => {
  const target = {
    namespace,
    version,
    clusterName: "orders",
    address: `orders.${namespace}.svc.cluster.local:5701`,
    labels: {},
  };
  await submitSampleJob(clusterHost, target, {
    name: "stuck",
    map: "stuck",
    keys: 10,
    snapshotMillis: 1_000,
    blockAt: 300,
  });
  await waitForCount(client, { map: "stuck", keys: 10, count: 280, timeoutMillis: 120_000 });
  const acknowledged = await writeDuring("orders", async () => {
    await apply(true);
    const { status } = await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
    expect(status?.lastOperation).toMatchObject({ result: "Succeeded", message: expect.stringContaining("stuck") });
    await apply();
    await cluster.ready(1);
    expect(await gate()).not.toBe("Closed");
  });
  expect(acknowledged.length).toBeGreaterThan(0);
  await expectAdmittedWith("orders", acknowledged);
  expect(await operator.metrics()).toMatch(/^jetcluster_member_tls_refusals\{.*\} 0$/m);
});
