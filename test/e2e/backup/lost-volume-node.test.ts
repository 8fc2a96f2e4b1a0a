/** The node that has the archive's volume and one member never returns. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, down } from "../../cluster/cluster.ts";
import { loseNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { naming } from "../../naming.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { backUp } from "../support/archive/total-loss.ts";
import { connectionTarget, smallSpec } from "../support/jobs/job-cluster.ts";
import { scheduleOnlyOn, startTwoNodes } from "../support/kubernetes/two-nodes.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

// Use this lane's spare cluster, because the test needs a second node.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-lost-volume-node";
const [first, second] = nodePlans;
const spec = { ...smallSpec(newestEngine), backup: { schedule: "Never" } };
const stock = { entries: 1_000, length: 100 };
const statuses = (now: JetCluster) => [condition(now, "LosslessReady")?.status, condition(now, "BackedUp")?.status];

beforeAll(() => startTwoNodes({ name: "lost-volume-node", watches: [namespace] }));
afterAll(() => down({ purge: true }, console.log));

test("the status doubts the volume after the member has moved, until a backup to a new one", async () => {
  const cluster = testedCluster(namespace, "orders");
  await scheduleOnlyOn(second);
  await cluster.apply({ ...spec, replicas: 1 });
  await cluster.ready(1);
  await backUp(cluster);
  await scheduleOnlyOn(first);
  await cluster.apply(spec);
  await cluster.ready(3);
  const writer = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await writer.fill("stock", stock);

  await loseNode(second);
  await cluster.waitFor("the doubt", (now) => condition(now, "LosslessReady")?.status === "Unknown");
  await clusterHost.kubectl(["taint", "node", second.name, "node.kubernetes.io/out-of-service=:NoExecute"]);
  expect(statuses(await cluster.ready(3))).toEqual(["Unknown", "Unknown"]);
  expect(await runPlugin(namespace, "why", "orders")).toEqual(naming("ArchiveVolumeUnavailable", second.name));

  await cluster.kubectl("delete", "pvc", "orders-archive", "--wait=true");
  await cluster.waitFor("a new PVC", (now) => condition(now, "LosslessReady")?.status === "True");
  await backUp(cluster);
  expect(statuses(await cluster.read())).toEqual(["True", "True"]);
  const reader = await nextReader(writer, connectionTarget(cluster, newestEngine));
  expect(await reader.differing("stock", stock)).toBe(0);
}, 900_000);
