import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test, vi } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { loseNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { naming } from "../../naming.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import {
  connectionTarget,
  plannedStepReasons,
  podUids,
  smallSpec,
  waitForBlockerContaining,
} from "../support/jobs/job-cluster.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { createFactStore, factMap, factStoreClasses, readMemberFact } from "../support/members/fact-store.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

// Use this lane's spare cluster, because these tests need a node in each of three zones and lose one of them.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-zones";
const version = testedEngines[0]!;
const [first, ...others] = nodePlans;
const content = { entries: 10_000, length: 20 };
/** An extended resource with which the test limits how many members fit on each node. */
const slotResource = "example.com/seat";

const plain: JetClusterSpecInput = {
  ...smallSpec(version),
  resources: { limits: { memory: "450Mi", [slotResource]: 1 } },
  classPath: [factStoreClasses],
  config: {
    hazelcast: { map: factMap() },
    properties: { "hazelcast.max.no.heartbeat.seconds": "30", "hazelcast.mastership.claim.timeout.seconds": "20" },
  },
};
const zoned = { ...plain, zoneAware: true };

let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;
let progress: JobProgress;

async function setNodeCapacities(...capacities: readonly number[]): Promise<void> {
  for (const [index, { name }] of nodePlans.entries()) {
    const nodeResources = { [slotResource]: String(capacities[index]) };
    await clusterHost.kubectl([
      "patch",
      "node",
      name,
      "--subresource=status",
      "-p",
      JSON.stringify({ status: { capacity: nodeResources, allocatable: nodeResources } }),
    ]);
  }
}

/** Connects a client that runs on the first node, which is never lost. */
async function connect(): Promise<void> {
  const names = others.map(({ name }) => name);
  await clusterHost.kubectl(["cordon", ...names]);
  client = await nextReader(client, connectionTarget(cluster, version));
  await clusterHost.kubectl(["uncordon", ...names]);
}

const memberZones = ({ status }: JetCluster) => status?.members?.map(({ zone }) => zone).sort();

beforeAll(async () => {
  await up({ nodes: 3 }, console.log);
  await importEngineImage(version);
  const values = [`--set=nodeSelector.kubernetes\\.io/hostname=${first.name}`];
  operator = await installOperator({ name: "zones", watches: [namespace], values });
  cluster = testedCluster(namespace, "shop");
  await createFactStore(cluster);
  await setNodeCapacities(1, 1, 1);
  await cluster.apply(plain);
  await cluster.ready(3);
  await submitSampleJob(clusterHost, connectionTarget(cluster, version), { name: "count", keys: 10, protected: true });
  await connect();
  await client.fill("orders", content);
  progress = await waitForCount(client, { count: 100, keys: 10, timeoutMillis: 120_000 });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => down({ purge: true }, console.log));

test("refuses zoneAware with a remedy while the zones cannot be determined, and stops no member", async () => {
  const before = await podUids(cluster);
  expect(await plannedStepReasons(cluster, zoned)).toEqual(expect.arrayContaining(["BackupStarted", "RestoreStarted"]));
  await cluster.apply(zoned);
  expect(await waitForBlockerContaining(cluster, "forbidden")).toMatchObject({
    check: "PlacementUnknown",
    remedy: naming("rbac.nodes"),
  });
  await clusterHost.kubectl(["label", "node", first.name, "topology.kubernetes.io/zone-"]);
  await operator.upgrade(["--set=rbac.nodes=true"]);
  await waitForBlockerContaining(cluster, `${first.name} has no label`);
  expect(await podUids(cluster)).toEqual(before);
});

test("restarts all members together once the zones are known, each in its zone, and resumes the job", async () => {
  await clusterHost.kubectl(["label", "node", first.name, `topology.kubernetes.io/zone=${first.zone}`]);
  const now = await cluster.ready(3);
  expect(memberZones(now)).toEqual(["a", "b", "c"]);
  expect(condition(now, "ZoneLossSafe")?.status).toBe("True");
  await connect();
  progress = await waitForProgressSince(client, progress);
});

test("reports a zone without capacity, and schedules its member once capacity is available", async () => {
  await setNodeCapacities(1, 3, 1);
  await cluster.apply({ ...zoned, replicas: 5 });
  expect(await waitForBlockerContaining(cluster, "topology spread")).toMatchObject({
    observed: naming(slotResource),
    remedy: naming("zone"),
  });
  await setNodeCapacities(1, 3, 2);
  const now = await cluster.ready(5);
  expect(memberZones(now)).toEqual(["a", "b", "b", "c", "c"]);
  expect(condition(now, "ZoneLossSafe")?.status).toBe("True");
});

test("no two replicas of a partition share a zone in the engine's partition table", async () => {
  const { items } = JSON.parse(await cluster.kubectl("get", "pods", "-o=json")) as {
    items: { spec: { nodeName: string }; status: { podIP: string } }[];
  };
  const nodeOf = (address: string) => items.find(({ status }) => status.podIP === address)?.spec.nodeName;
  const table = String(await readMemberFact(client, "partitions")).split("\n");
  expect(table).toHaveLength(271);
  for (const line of table) expect(line.split(" ").map(nodeOf).sort()).toEqual(nodePlans.map(({ name }) => name));
});

test("loses nothing with one partition backup when a zone with two of five members fails, and reschedules them in the other zones", async () => {
  const lost = nodePlans[2];
  await setNodeCapacities(3, 3, 2);
  await loseNode(lost);
  await cluster.waitFor("the loss", ({ status }) => status?.quorum?.live === 3);
  await clusterHost.kubectl(["taint", "node", lost.name, "node.kubernetes.io/out-of-service=:NoExecute"]);
  const now = await cluster.ready(5);
  expect(condition(now, "StateLost")?.status).toBe("False");
  expect(now.status?.blockedBy).toBeUndefined();
  expect(condition(now, "ZoneLossSafe")).toMatchObject({ status: "False", reason: "ZoneHasMajority" });
  expect(await client.differing("orders", content)).toBe(0);
  const { count } = await waitForProgressSince(client, progress);
  await waitForProgressSince(client, { ...progress, count });
});
