/** Tests what the operator reports when members really run out of heap. */

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { archiveModeSpec, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-out-of-heap";
const labels = { role: "client" };
const limited = (memory: string) => ({ resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory } } });
// The small share makes the heap run out before the kernel kills the container.
const spec = { ...archiveModeSpec(labels), ...disposableSpec, ...limited("600Mi"), jvm: { heapPercent: 30 } };

let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;

async function connect(): Promise<void> {
  const engine = { clusterName: cluster.name, address: `${cluster.name}:5701` };
  client = await nextReader(client, { namespace, labels, engine });
}

async function accept(action: string, explainedBy: string): Promise<void> {
  const isWanted = (offer: { action: string; explainedBy: string }) =>
    offer.action === action && offer.explainedBy === explainedBy;
  const { status } = await cluster.waitFor(
    `an offer of ${action}`,
    (seen) => seen.status?.acceptances?.some(isWanted) === true,
  );
  const value = status?.acceptances?.find(isWanted)?.value;
  await cluster.kubectl("annotate", "--overwrite", "jetcluster", cluster.name, `${annotation.accept}=${value}`);
}

const memoryReport = (reason: string) =>
  cluster.waitFor(reason, (seen) => condition(seen, "MemorySafe")?.reason === reason, 300_000);

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "out-of-heap", version: newestEngine });
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") {
    await printState(cluster, operator);
    console.error(await cluster.kubectl("get", "pods", "-o", "jsonpath={..containerStatuses}"));
  }
  await cluster.kubectl("delete", "jetcluster", cluster.name, "--wait=false");
  // A member whose heap is full does not shut down within any useful time.
  await cluster.kubectl("delete", "pods", "--all", "--grace-period=1");
});
afterAll(async () => {
  await operator?.end();
});

test("warns while the only member has room left, names the OutOfMemoryError, and accepts a higher limit", async () => {
  cluster = testedCluster(namespace, "single");
  await cluster.apply({ ...spec, replicas: 1 });
  await cluster.ready(1);
  await connect();
  await client.fill("data", { entries: 5_800, length: 20_000 });
  await memoryReport("NotEnoughMemory");
  await expect(client.fill("more", { entries: 10_000, length: 20_000 })).rejects.toThrow();
  await client.stop();
  const namesError = (seen: JetCluster) => condition(seen, "MemorySafe")?.message.includes("OutOfMemoryError") === true;
  const full = await cluster.waitFor("a report of the full heap", namesError, 150_000);
  // The liveness probe ends such a member only after an unpredictable time.
  if (condition(full, "MemorySafe")?.reason !== "KilledForMemory") signalMembers(await cluster.pods(), "SIGKILL");
  expect(condition(await memoryReport("KilledForMemory"), "MemorySafe")?.message).toContain("OutOfMemoryError");

  await accept("acknowledge-loss", "StateLost");
  await cluster.ready(1);
  await cluster.apply({ ...spec, ...limited("1Gi"), replicas: 1 });
  await cluster.ready(1);
  await memoryReport("EnoughMemory");
});

test("reports the loss after a scale-down that does not fit is forced through", async () => {
  cluster = testedCluster(namespace, "forced");
  await cluster.apply({ ...spec, replicas: 3 });
  await cluster.ready(3);
  await connect();
  await client.fill("data", { entries: 9_000, length: 20_000 });
  await memoryReport("NotEnoughMemory");
  await cluster.apply({ ...spec, replicas: 1 });
  await accept("exceed-memory", "NotEnoughMemory");
  const { status } = await cluster.waitFor("a report of the loss", (seen) => {
    const lost = condition(seen, "StateLost");
    return lost?.status === "True" || lost?.reason === "StatePartlyLost";
  });
  expect(status?.lastOperation).not.toMatchObject({ kind: "Shrink", result: "Succeeded" });
});
