/** Lets the real scheduler place member pods on nodes that exist only as objects. */
import { join } from "node:path";
import type { V1PodList } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { podTemplate } from "../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { binaryDirectory } from "../../cluster/paths.ts";
import { until } from "../../cluster/run.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import { type ManagedProcess, managedProcess } from "../managed-process.ts";

/** Each node is given by its zone and its memory in GiB. A member requests 2 GiB. */
type Layout = readonly (readonly [zone: string | undefined, memory: number])[];

const layouts = {
  "uneven-zones": [
    ["a", 64],
    ["b", 3],
    ["b", 3],
    ["b", 3],
    ["b", 3],
  ],
  "nodes-without-zones": [
    ["a", 64],
    [undefined, 8],
    [undefined, 8],
  ],
  "one-roomy-zone": [
    ["a", 16],
    ["a", 16],
    ["a", 16],
    ["b", 6],
    ["c", 6],
  ],
  "a-full-node": [
    ["a", 8],
    ["b", 8],
    ["c", 1],
  ],
} as const satisfies Record<string, Layout>;

let server: TestApiServer;
let scheduler: ManagedProcess;

const create = (items: readonly object[]) =>
  server.kubectl(["create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));

beforeAll(async () => {
  server = await startTestApiServer({
    extraArguments: ["--disable-admission-plugins=TaintNodesByCondition,ServiceAccount"],
  });
  await create(Object.entries(layouts).flatMap(([pool, layout]) => poolObjects(pool, layout)));
  // Started after the nodes exist, the scheduler knows all of them before it places a pod.
  const options = [`--kubeconfig=${server.kubeconfig}`, "--leader-elect=false", "--secure-port=0"];
  scheduler = managedProcess(
    [join(binaryDirectory, "kube-scheduler"), ...options],
    join(server.directory, "scheduler.log"),
  );
  scheduler.start();
});
afterAll(async () => {
  await scheduler?.stop();
  await server?.stop();
});

function poolObjects(pool: string, layout: Layout): object[] {
  const nodes = layout.map(([zone, memory], index) => {
    const name = `${pool}-${index}`;
    const labels = { pool, "kubernetes.io/hostname": name, ...(zone && { [label.zone]: zone }) };
    const capacity = { cpu: "4", memory: `${memory}Gi`, pods: "50" };
    return { apiVersion: "v1", kind: "Node", metadata: { name, labels }, status: { capacity, allocatable: capacity } };
  });
  return [{ apiVersion: "v1", kind: "Namespace", metadata: { name: pool } }, ...nodes];
}

/** @returns the index of each member's node */
async function place(pool: keyof typeof layouts, size: number): Promise<number[]> {
  const resources = { requests: { memory: "2Gi", cpu: "100m" } };
  const { metadata, spec } = podTemplate(
    desiredContext({ spec: { resources, scheduling: { nodeSelector: { pool } } } }),
  );
  const names = Array.from({ length: size }, (_, ordinal) => `orders-${ordinal}`);
  await create(
    names.map((name) => ({ apiVersion: "v1", kind: "Pod", metadata: { ...metadata, name, namespace: pool }, spec })),
  );
  const placed = async () => {
    const { items } = JSON.parse(await server.kubectl(["get", "pods", "-n", pool, "-o=json"])) as V1PodList;
    const nodes = items.flatMap((pod) => pod.spec?.nodeName ?? []);
    return nodes.length === size ? nodes.map((node) => Number(node.split("-").at(-1))) : undefined;
  };
  return until("every member to have a node", placed, { timeoutMillis: 60_000 });
}

test.each(["uneven-zones", "nodes-without-zones"] as const)("each member gets its own node: %s", async (pool) => {
  const size = layouts[pool].length;
  expect(new Set(await place(pool, size)).size).toBe(size);
});

test("members go to separate zones although one zone has more room", async () => {
  const nodes = await place("one-roomy-zone", 3);
  expect(nodes.map((index) => layouts["one-roomy-zone"][index]?.[0]).sort()).toEqual(["a", "b", "c"]);
});

test("members share a node instead of staying Pending", async () => {
  expect(new Set(await place("a-full-node", 3))).toEqual(new Set([0, 1]));
});
