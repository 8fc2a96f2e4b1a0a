/** Tests the memory check on a cluster whose heaps are really in use. The tests run in order on the same cluster. */

import { join } from "node:path";
import process from "node:process";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost } from "../../cluster/cluster.ts";
import { run } from "../../cluster/run.ts";
import { archiveModeSpec, cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-heaps";
const labels = { role: "client" };
const content = { entries: 26_000, length: 20_000 };
const limited = (memory: string) => ({ resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory } } });
const spec = { ...archiveModeSpec(labels), ...disposableSpec, ...limited("600Mi"), replicas: 5 };

let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;

async function reconnect(): Promise<void> {
  client = await nextReader(client, { namespace, labels, engine: { clusterName: "full", address: "full:5701" } });
}

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "heaps", version: newestEngine });
  cluster = await cleanCluster(namespace, "full");
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await client?.stop();
  await cluster?.kubectl("delete", "jetcluster", "full", "--wait=false");
  // A member whose heap is full does not shut down within any useful time.
  await cluster?.kubectl("delete", "pods", "--all", "--grace-period=1", "--wait=false");
  await operator?.end();
});

async function refusal() {
  const find = ({ status, metadata }: JetCluster) =>
    status?.observedGeneration === metadata.generation
      ? status?.blockedBy?.find(({ check }) => check === "NotEnoughMemory")
      : undefined;
  const blocker = find(await cluster.waitFor("a refusal", (seen) => find(seen) !== undefined, 120_000))!;
  console.log(`${blocker.observed}: ${blocker.remedy}`);
  return blocker;
}

test("refuses to scale five full members down to three, as plan predicts", async () => {
  await cluster.apply(spec);
  await cluster.ready(5);
  await reconnect();
  await client.fill("data", content);
  await cluster.waitFor("a warning", (seen) => condition(seen, "MemorySafe")?.reason === "NotEnoughMemory", 180_000);
  const plugin = [process.execPath, join(import.meta.dirname, "../../../src/kubectl-jet.ts")];
  const plan = [...plugin, "plan", "-f", "-", "--kubeconfig", clusterHost.kubeconfigPath];
  const printed = await run(["bash", "-c", '"$@" || true', "plan", ...plan], {
    input: cluster.manifest({ ...spec, replicas: 3 }),
  });
  expect(printed).toContain("NotEnoughMemory");

  await cluster.apply({ ...spec, replicas: 3 });
  expect((await refusal()).remedy).toContain("spec.replicas to 5");
  expect(await cluster.pods()).toHaveLength(5);
  expect(await cluster.kubectl("get", "pdb", "full", "-o", "jsonpath={.spec.maxUnavailable}")).toBe("0");
});

test("refuses a rolling update and a restore that do not fit, and starts with the suggested limit", async () => {
  await cluster.apply({ ...spec, ...limited("700Mi") });
  expect((await refusal()).remedy).toContain("stop and start");
  await cluster.apply({ ...spec, suspend: true });
  await cluster.waitFor("the stop", (seen) => condition(seen, "Suspended")?.status === "True");
  await cluster.apply({ ...spec, replicas: 3 });
  const [, limit = ""] = /memory to (\w+)/.exec((await refusal()).remedy ?? "") ?? [];
  await cluster.apply({ ...spec, ...limited(limit), replicas: 3 });
  await cluster.ready(3);
  await reconnect();
  expect(await client.differing("data", content)).toBe(0);
});
