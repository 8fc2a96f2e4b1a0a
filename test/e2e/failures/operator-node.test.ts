import { afterAll, expect, test, vi } from "vitest";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { loseNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator } from "../support/operator/operator-release.ts";
import { runPlugin } from "../support/operator/plugin-from-source.ts";

// Use this lane's spare cluster, because the test needs two nodes and loses one of them.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-operator-node";
const [first, dead] = nodePlans;

afterAll(() => down({ purge: true }, console.log));

test("another operator works within 100 seconds of a power failure, and the plugin distrusts the status until then", async () => {
  await down({ purge: true }, console.log);
  await up({ nodes: 2 }, console.log);
  // The installation reads the metrics, which the NetworkPolicy allows only on the API server's node.
  await clusterHost.kubectl(["cordon", dead.name]);
  const operator = await installOperator({ name: "operator-node", watches: [namespace] });
  await clusterHost.kubectl(["uncordon", dead.name]);
  await clusterHost.kubectl(["cordon", first.name]);
  await clusterHost.kubectl(["delete", "pod", "-n", operator.namespace, await operator.pod()]);
  await clusterHost.kubectl([
    "wait",
    "pod",
    "--all",
    "-n",
    operator.namespace,
    "--for=condition=Ready",
    "--timeout=2m",
  ]);
  await clusterHost.kubectl(["uncordon", first.name]);
  const cluster = testedCluster(namespace, "shop");
  const observed = () =>
    cluster.waitFor("a status", ({ metadata, status }) => status?.observedGeneration === metadata.generation);
  const printStatus = () => runPlugin(namespace, "status", "shop");
  await cluster.apply({ suspend: true });
  await observed();

  await loseNode(dead);
  const lostAt = Date.now();
  await expect.poll(printStatus, { timeout: 70_000, interval: 10_000 }).toContain("no operator renews the Lease");
  await cluster.apply({ suspend: true, replicas: 5 });
  await observed();
  const seconds = (Date.now() - lostAt) / 1_000;
  const events = await clusterHost.kubectl([
    "get",
    "events",
    "-n",
    operator.namespace,
    "--sort-by=.metadata.creationTimestamp",
  ]);
  console.log(`another operator worked after ${seconds} s\n${events}`);
  expect(await printStatus()).not.toContain("outdated");
  expect(seconds).toBeLessThan(100);
});
