import type { V1Service } from "@kubernetes/client-node";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, memberServiceName } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { up } from "../../cluster/cluster.ts";
import { provisionLoadBalancer } from "../../cluster/load-balancers.ts";
import { type OutsideHost, outsideHost } from "../../cluster/outside.ts";
import { addresses } from "../../cluster/paths.ts";
import { succeeds, until } from "../../cluster/run.ts";
import { archiveModeSpec, cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { startWriters, type Writer, type WriterTarget } from "../support/clients/outside-writers.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/** Tests Java and Node clients on a host that can reach node ports and load balancers, but no pod. */
const namespace = "jet-e2e-outside";
const name = "orders";
const version = testedEngines[0]!;
const labels = { "jet-e2e/client": "yes" };
const memberServices = [0, 1, 2].map((ordinal) => memberServiceName(name, ordinal));
const pollOptions = { timeout: 120_000, interval: 500 };

let operator: Release;
let cluster: TestedCluster;
let host: OutsideHost;
let bootstrapAddress: string;
let multiMemberWriters: Writer[] = [];
let singleMemberWriters: Writer[] = [];

function spec(type?: "NodePort" | "LoadBalancer", cidr = `${addresses.outsideHost}/32`): JetClusterSpecInput {
  const base = archiveModeSpec(labels);
  return {
    replicas: 3,
    version,
    ...base,
    ...disposableSpec,
    service: { type: "LoadBalancer", externalTrafficPolicy: "Local" },
    network: { clients: [...base.network.clients, { ipBlock: { cidr } }] },
    ...(type && { externalAccess: { type } }),
  };
}

beforeAll(async () => {
  await up({}, console.log);
  await importEngineImage(version);
  host = await outsideHost();
  const values = ["--set=rbac.externalAccess=true"];
  operator = await installOperator({ name: "outside", watches: [namespace], values });
  cluster = await cleanCluster(namespace, name);
});
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(async () => {
  for (const writer of [...multiMemberWriters, ...singleMemberWriters]) writer.stop();
  await removeWithVolumes(cluster);
  await operator.end();
});

const service = async (of: string) =>
  ((await cluster.api.request("GET", cluster.at("services", of))) as V1Service).spec;
const nodePort = async (of: string) => `${addresses.master}:${(await service(of))?.ports?.[0]?.nodePort}`;
const balancer = async (of: string) =>
  `${await until(`Service ${of}`, () => provisionLoadBalancer(namespace, of), { timeoutMillis: pollOptions.timeout })}:5701`;
const podUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);
const writers = (routing: WriterTarget["routing"], address: string) =>
  startWriters(host, { clusterName: name, address, routing });
const expectWritersProgress = () =>
  Promise.all([...multiMemberWriters, ...singleMemberWriters].map((writer) => writer.expectProgress()));

/**
 * Returns the addresses of the client Service and the members' node ports that accept a connection from the outside
 * host.
 */
async function reachableAddresses(): Promise<string[]> {
  const candidates = [bootstrapAddress, ...(await Promise.all([name, ...memberServices].map(nodePort)))];
  const connects = (candidate: string) =>
    succeeds(host.enter(["socat", "-u", "/dev/null", `TCP:${candidate},connect-timeout=3`]));
  const open = await Promise.all(candidates.map(connects));
  return candidates.filter((_, index) => open[index]);
}

async function expectPublicAddresses(expected: readonly string[]): Promise<void> {
  const ready = await cluster.ready(3);
  expect(ready.status?.members?.map(({ publicAddress }) => publicAddress)).toEqual(expected);
  expect(condition(ready, "ExternalAccessReady")?.status).toBe("True");
}

async function expectAllPodsReplaced(change: () => Promise<unknown>): Promise<void> {
  const before = await podUids();
  await change();
  const left = async () => (await podUids()).filter((uid) => before.includes(uid));
  await expect.poll(left, { timeout: 480_000, interval: 1_000 }).toEqual([]);
  await cluster.ready(3);
}

async function expectAddressPending(): Promise<void> {
  const { status } = await cluster.waitFor(
    "the AddressPending blocker",
    (now) => now.status?.blockedBy?.[0]?.check === "AddressPending",
  );
  expect(status?.blockedBy?.[0]?.observed).toContain(memberServices[2]);
  expect(status?.conditions).toContainEqual(expect.objectContaining({ type: "ExternalAccessReady", status: "False" }));
}

test("blocks an admitted host while the cluster forms, even from members that are running", async () => {
  await cluster.kubectl("create", "quota", "two-pods", "--hard=pods=2");
  await cluster.apply(spec("NodePort"));
  bootstrapAddress = await balancer(name);
  const isReady = ({ type, status }: { type: string; status: string }) => type === "Ready" && status === "True";
  const running = async () => (await cluster.pods()).filter(({ status }) => status.conditions?.some(isReady));
  await expect.poll(running, { ...pollOptions, timeout: 480_000 }).toHaveLength(2);
  expect(await reachableAddresses()).toEqual([]);
  await cluster.kubectl("delete", "quota", "two-pods");
  // This change ends the backoff of the StatefulSet controller.
  await cluster.kubectl("annotate", "pods", "--all", "jet-e2e/quota=gone");
  await expectPublicAddresses(await Promise.all(memberServices.map(nodePort)));
  await expect.poll(reachableAddresses, pollOptions).toHaveLength(5);
});

test("blocks a host outside the admitted range", async () => {
  await cluster.apply(spec("NodePort", "192.0.2.0/24"));
  await expect.poll(reachableAddresses, pollOptions).toEqual([]);
  await cluster.apply(spec("NodePort"));
  await expect.poll(reachableAddresses, pollOptions).toHaveLength(5);
});

test("serves single-connection clients through the client Service, and members see the client's address", async () => {
  singleMemberWriters = await writers("one", bootstrapAddress);
  await expectWritersProgress();
  for (const writer of singleMemberWriters) expect(await writer.peers()).toEqual([bootstrapAddress]);
  const logs = await cluster.kubectl("logs", "-l", `jet-operator.io/cluster=${name}`, "-c", "engine", "--tail=-1");
  expect(logs.split("\n").filter((line) => line.includes("Received auth") && line.includes(host.address))).not.toEqual(
    [],
  );
});

test("NodePort: clients connect to each member, and no operation fails while all members are replaced", async () => {
  multiMemberWriters = await writers("each", await nodePort(name));
  await expectWritersProgress();
  for (const writer of multiMemberWriters) await expect.poll(writer.peers, pollOptions).toHaveLength(3);
  const restart = `${annotation.restartAt}=${new Date().toISOString()}`;
  await expectAllPodsReplaced(() => cluster.kubectl("annotate", "jetcluster", name, restart));
  await expectWritersProgress();
  const ports = await Promise.all(memberServices.map(nodePort));
  for (const writer of multiMemberWriters) await expect.poll(writer.peers, pollOptions).toEqual(ports.toSorted());
});

test("serves a client inside Kubernetes at the same time", async () => {
  const reader = await nextReader(undefined, {
    namespace,
    labels,
    engine: { clusterName: name, address: `${name}:5701` },
  });
  const content = { entries: 300, length: 10 };
  await reader.fill("inside", content);
  expect(await reader.differing("inside", content)).toBe(0);
  await reader.stop();
});

test("reports a change of type whose load balancers are never provisioned, and reverts it without disruption", async () => {
  const uids = await podUids();
  const ports = await Promise.all(memberServices.map(nodePort));
  await cluster.apply(spec("LoadBalancer"));
  await expectAddressPending();
  await expectWritersProgress();
  await cluster.apply(spec("NodePort"));
  // The cluster is Ready throughout, and the reconcile that changes the Services reports them as it found them.
  const hasExternalAccess = (now: JetCluster) => condition(now, "ExternalAccessReady")?.status === "True";
  await cluster.waitFor("ExternalAccessReady", hasExternalAccess, 30_000);
  await expectPublicAddresses(ports);
  await expectWritersProgress();
  expect(await podUids()).toEqual(uids);
});

test("LoadBalancer: the same clients follow each member to its load balancer", async () => {
  let balancers: string[] = [];
  await expectAllPodsReplaced(async () => {
    await cluster.apply(spec("LoadBalancer"));
    balancers = await Promise.all(memberServices.map(balancer));
  });
  await expectPublicAddresses(balancers);
  await expectWritersProgress();
  for (const writer of multiMemberWriters) await expect.poll(writer.peers, pollOptions).toEqual(balancers.toSorted());
});

test("keeps the addresses across a stop and a start, and clients reconnect automatically", async () => {
  const balancers = await Promise.all(memberServices.map(balancer));
  await cluster.apply({ ...spec("LoadBalancer"), suspend: true });
  await cluster.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
  await cluster.apply(spec("LoadBalancer"));
  await expectPublicAddresses(balancers);
  await expectWritersProgress();
  for (const writer of multiMemberWriters) await expect.poll(writer.peers, pollOptions).toHaveLength(3);
});

const serviceNames = () => cluster.kubectl("get", "services", "-o", "name");

test("deletes the member Services when externalAccess is removed, and single-connection clients keep working", async () => {
  for (const writer of multiMemberWriters.splice(0)) writer.stop();
  singleMemberWriters = await writers("one", bootstrapAddress);
  await expectWritersProgress();
  await expectAllPodsReplaced(() => cluster.apply(spec()));
  await expectWritersProgress();
  await expect.poll(serviceNames, pollOptions).not.toContain("-external");
});

test("reports externalAccess with one load balancer that is never provisioned, and reverts it without disruption", async () => {
  const uids = await podUids();
  await cluster.apply(spec("LoadBalancer"));
  await Promise.all(memberServices.slice(0, 2).map(balancer));
  await expectWritersProgress();
  await expectAddressPending();
  await cluster.apply(spec());
  await cluster.ready(3);
  await expect.poll(serviceNames, pollOptions).not.toContain("-external");
  await expectWritersProgress();
  expect(await podUids()).toEqual(uids);
});

test("resets the client Service to the default traffic policy and to type ClusterIP", async () => {
  await cluster.apply({ ...spec(), service: { type: "LoadBalancer" } });
  await expect.poll(() => service(name), pollOptions).toMatchObject({ externalTrafficPolicy: "Cluster" });
  await cluster.apply({ ...spec(), service: { type: "ClusterIP", externalTrafficPolicy: "Local" } });
  await expect.poll(() => service(name), pollOptions).toMatchObject({ type: "ClusterIP" });
});
