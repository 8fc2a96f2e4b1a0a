/** A member keeps running on a disconnected node after its pod was force-deleted. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { down } from "../../cluster/cluster.ts";
import { disconnectNode, reconnectNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { backUp, forceDeleteMembers, restoredTo } from "../support/archive/total-loss.ts";
import { smallSpec } from "../support/jobs/job-cluster.ts";
import { scheduleOnlyOn, startTwoNodes } from "../support/kubernetes/two-nodes.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { engineProcesses } from "../support/members/member-processes.ts";

// Use this lane's spare cluster, because the test needs a second node.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-lost-node";
const [first, second] = nodePlans;

beforeAll(() => startTwoNodes({ name: "lost-node", watches: [namespace], values: ["--set=rbac.nodes=true"] }));
afterAll(() => down({ purge: true }, console.log));

test("the automatic restore waits until the node is back and has ended the old member", async () => {
  const cluster = testedCluster(namespace, "orders");
  await scheduleOnlyOn(second);
  await cluster.apply({ ...smallSpec(newestEngine), replicas: 1, backup: { autoRestore: { maxAgeSeconds: 3_600 } } });
  await cluster.ready(1);
  await scheduleOnlyOn(first);
  const backedUp = await backUp(cluster);
  const oldPods = await cluster.pods();

  await disconnectNode(second);
  await forceDeleteMembers(cluster);
  const declined = await cluster.waitFor("the refusal", (now) => condition(now, "Stalled")?.reason === "StateLost");
  expect(condition(declined, "StateLost")?.message).toContain(`the node ${second.name}, which is not Ready`);
  expect(engineProcesses(oldPods)).toHaveLength(1);

  await reconnectNode(second);
  await cluster.waitFor("the restore", ({ status }) => status?.operation?.kind === "Start");
  expect(engineProcesses(oldPods)).toBeUndefined();
  expect((await restoredTo(cluster, backedUp?.archive?.copiedSince))?.lastRestore?.automatic).toBe(true);
});
