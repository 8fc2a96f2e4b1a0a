import type { V1Service } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { provisionLoadBalancer } from "../../cluster/load-balancers.ts";
import { loseNode, recoverNode } from "../../cluster/network-split.ts";
import { outsideHost } from "../../cluster/outside.ts";
import { addresses, clusterId, nodePlans, stateDirectory } from "../../cluster/paths.ts";
import { until } from "../../cluster/run.ts";
import { type PodNamespace, podNamespace } from "../support/kubernetes/busybox-pods.ts";
import { findClusterTraces } from "../support/kubernetes/machine-traces.ts";

// Use this lane's spare cluster, because these tests need three nodes and lose one of them.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const waitOptions = { timeoutMillis: 120_000, everyMillis: 500 };
let pods: PodNamespace;

beforeAll(async () => {
  await up({ nodes: 3 }, console.log);
  pods = await podNamespace("network");
  for (const { name, zone } of nodePlans) {
    const script = `mkdir /tmp/www; printf ${zone} > /tmp/www/index.html; exec httpd -f -v -p 8080 -h /tmp/www`;
    await pods.run({ name: zone, node: name, script });
  }
});
afterAll(() => down({ purge: true }, console.log));

const get = async (from: string, to: string) =>
  pods.shell(from, `timeout 5 wget -q -O- http://${await pods.ready(to)}:8080/`);

test("three nodes are in three zones, and their pods reach each other", async () => {
  const zones = "jsonpath={.items[*].metadata.labels.topology\\.kubernetes\\.io/zone}";
  expect(await clusterHost.kubectl(["get", "nodes", "-o", zones])).toBe("a b c");
  for (const from of "abc") for (const to of "abc") expect(await get(from, to)).toBe(to);
});

test.each([
  ["a", "Local"],
  ["c", "Cluster"],
])("the outside host reaches pod %s only by node port and load balancer (%s)", async (name, externalTrafficPolicy) => {
  const host = await outsideHost();
  const program = "fetch(process.argv[1]).then((answer) => answer.text()).then((text) => process.stdout.write(text))";
  const fetchFromOutside = (address: string) => host.run([process.execPath, "-e", program, `http://${address}/`]);
  const spec = { type: "LoadBalancer", externalTrafficPolicy, selector: { app: name }, ports: [{ port: 8080 }] };
  const service = (await pods.api.request("POST", pods.path("services"), { metadata: { name }, spec })) as V1Service;
  const balancer = await provisionLoadBalancer(pods.name, name);
  expect(await until("the load balancer", () => fetchFromOutside(`${balancer}:8080`), waitOptions)).toBe(name);
  expect(await fetchFromOutside(`${addresses.master}:${service.spec?.ports?.[0]?.nodePort}`)).toBe(name);
  const log = await clusterHost.kubectl(["-n", pods.name, "logs", name]);
  expect(log.includes(host.address)).toBe(externalTrafficPolicy === "Local");
  for (const inside of [await pods.ready(name), service.spec?.clusterIP, nodePlans[1].address])
    await expect(fetchFromOutside(`${inside}:8080`)).rejects.toThrow("ENETUNREACH");
});

test("the other nodes keep working when the third is lost with its pods, and the third recovers", async () => {
  await pods.shell("c", "touch /tmp/before");
  await loseNode(nodePlans[2]);
  await expect(get("b", "c")).rejects.toThrow();
  expect(await get("a", "b")).toBe("b");
  await recoverNode(nodePlans[2]);
  expect(await until("its pod to run again", () => get("b", "c"), waitOptions)).toBe("c");
  expect(await pods.shell("c", "ls /tmp")).not.toContain("before");
});

test("down removes the nodes and the outside host with its processes", async () => {
  const ended = expect((await outsideHost()).run(["sleep", "600"])).rejects.toThrow("SIGKILL");
  await down({}, console.log);
  await ended;
  expect(
    await findClusterTraces(clusterId, stateDirectory, [addresses.nodes, addresses.pods, addresses.services]),
  ).toEqual([]);
});
