/** A new cluster without TLS on a network that ignores NetworkPolicies. The second test depends on the first. */

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { up } from "../../cluster/cluster.ts";
import { nodeProcesses } from "../../cluster/holder.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-ignored-policies";
const cluster = testedCluster(namespace, "orders");
const polling = { timeout: 120_000, interval: 1_000 };

let operator: Release;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "ignored-policies", version });
  await nodeProcesses(nodePlans[0]).stop("network-policies");
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  await up({}, console.log);
  await cluster.remove();
  await operator.end();
});

const podPhases = () =>
  cluster.kubectl("get", "pods", "-o=jsonpath={range .items[*]}{.metadata.generateName}{.status.phase} {end}");

test("the cluster is held without members, and the status has the remedy", async () => {
  await cluster.apply({ replicas: 1, version, tls: { mode: "Disabled" }, ...disposableSpec });
  const held = await cluster.waitFor("the end of the test", (now) =>
    ["PolicyNotEnforced", "Ready"].includes(condition(now, "Ready")?.reason ?? ""),
  );
  expect(condition(held, "Stalled")).toMatchObject({ status: "True", reason: "PolicyNotEnforced" });
  expect(condition(held, "Ready")?.message).toContain(`--patch='{"spec":{"network":{"policy":"None"}}}'`);
  expect(held.status?.clusterId).toBeUndefined();
  await expect.poll(async () => (await podPhases()).trim(), polling).toBe("orders-network-Running");
});

test("it starts by itself once the policy is enforced, and leaves nothing of the test behind", async () => {
  await up({}, console.log);
  await cluster.waitFor("the start", ({ status }) => status?.operation !== undefined, 120_000);
  const ready = await cluster.ready(1);
  expect([condition(ready, "Ready")?.reason, condition(ready, "StateLost")?.status]).toEqual(["Ready", "False"]);
  await expect
    .poll(() => cluster.kubectl("get", "jobs,pods,networkpolicies", "-o=name"), polling)
    .not.toContain("orders-network");
});
