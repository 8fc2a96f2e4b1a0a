import { isIP } from "node:net";
import type { V1Service } from "@kubernetes/client-node";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { type IpFamily, ipv6 } from "../../cluster/ip-families.ts";
import { until } from "../../cluster/run.ts";
import { archiveModeSpec, cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

// Use this lane's spare cluster, because these tests recreate it with other IP families.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-families";
const name = "orders";
const version = testedEngines[0]!;
const labels = { "jet-e2e/client": "yes" };
const engine = { clusterName: name, address: `${name}.${namespace}.svc.cluster.local:5701` };
const keys = 10;

let operator: Release;
let cluster: TestedCluster;
let reader: EngineClient;
let progress: JobProgress;

function spec(network: JetClusterSpecInput["network"], more: JetClusterSpecInput = {}): JetClusterSpecInput {
  const base = archiveModeSpec(labels);
  return { replicas: 3, version, ...base, network: { ...base.network, ...network }, backup: { keep: 2 }, ...more };
}

async function startKubernetes(ipFamilies: readonly IpFamily[]): Promise<void> {
  await up({ ipFamilies }, console.log);
  await importEngineImage(version);
  const values = ["--set=networkPolicy.egress.enabled=true", "--set=rbac.externalAccess=true"];
  operator = await installOperator({ name: "families", watches: [namespace], values });
  cluster = await cleanCluster(namespace, name);
}

afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await printState(cluster, operator);
});
afterAll(() => down({ purge: true }, console.log));

async function expectReadyWithIpVersion(ipVersion: 4 | 6): Promise<void> {
  const addresses = ((await cluster.ready(3)).status?.members ?? []).map(({ address = "" }) => address);
  expect(addresses.map(isIP)).toEqual([ipVersion, ipVersion, ipVersion]);
}

async function startJob(): Promise<void> {
  const javaOptions = ["-Djava.net.preferIPv4Stack=false"];
  await submitSampleJob(clusterHost, { namespace, version, labels, javaOptions, ...engine }, { name: "counter", keys });
  reader = await nextReader(undefined, { namespace, labels, engine });
  progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 120_000 });
}

async function expectJobProgress(): Promise<void> {
  reader = await nextReader(reader, { namespace, labels, engine });
  // Wait twice, because the restored map may already be ahead of the last count.
  progress = await waitForProgressSince(reader, await waitForProgressSince(reader, progress));
}

async function waitForStalledBlocker(reason: string) {
  const { status } = await cluster.waitFor(reason, (now) => condition(now, "Stalled")?.reason === reason);
  return status?.blockedBy?.find(({ check }) => check === reason);
}

const podUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);
const service = async (of: string) =>
  ((await cluster.api.request("GET", cluster.at("services", of))) as V1Service).spec;
const eventually = (what: string, holds: () => Promise<boolean>) =>
  until(what, async () => (await holds()) || undefined, { timeoutMillis: 120_000, everyMillis: 500 });

describe("in an IPv6-only Kubernetes cluster", () => {
  beforeAll(() => startKubernetes(["IPv6"]));

  test("a cluster without ipFamily starts no pod, and the status names the field", async () => {
    await cluster.apply(spec({}));
    expect((await waitForStalledBlocker("ChildRefused"))?.remedy).toMatch(/spec\.network\.ipFamily.*IPv6/);
    expect(await cluster.pods()).toEqual([]);
  });

  test("with ipFamily set, members form a cluster, serve metrics and run a job", async () => {
    await cluster.apply(spec({ ipFamily: "IPv6" }));
    await expectReadyWithIpVersion(6);
    const metrics = `${cluster.at("pods", `${name}-0`)}:${port.metrics}/proxy/metrics`;
    expect(await cluster.api.request("GET", metrics)).toContain("jvm_");
    await startJob();
  });

  test("an IPv6 ipBlock admits a client, and an exception blocks it", async () => {
    const stranger = await startClient(clusterHost, { namespace, name: "stranger" });
    const own = await cluster.kubectl("get", "pod", "stranger", "-o", "jsonpath={.status.podIP}");
    const connects = () => stranger.canConnect(name, port.member);
    expect(await connects()).toBe(false);
    await cluster.apply(spec({ ipFamily: "IPv6", clients: [{ ipBlock: { cidr: ipv6.podRange } }] }));
    await eventually("to be admitted", connects);
    const ipBlock = { cidr: ipv6.podRange, except: [`${own}/128`] };
    await cluster.apply(spec({ ipFamily: "IPv6", clients: [{ ipBlock }] }));
    await eventually("to be kept out", async () => !(await connects()));
    await stranger.stop();
  });

  test("the status reports an exception that is outside its ipBlock", async () => {
    const ipBlock = { cidr: ipv6.podRange, except: ["2001:db8::/96"] };
    await cluster.apply(spec({ ipFamily: "IPv6", clients: [{ ipBlock }] }));
    expect((await waitForStalledBlocker("ChildRefused"))?.observed).toContain("2001:db8::/96");
  });

  test("a change to IPv4 is refused before any member stops, and can be reverted", async () => {
    const before = await podUids();
    await cluster.apply(spec({ ipFamily: "IPv4" }));
    expect((await waitForStalledBlocker("IPFamilyUnavailable"))?.remedy).toContain("spec.network.ipFamily");
    await cluster.apply(spec({ ipFamily: "IPv6" }));
    await expectReadyWithIpVersion(6);
    expect(await podUids()).toEqual(before);
  });

  test("a backup finds the running members", async () => {
    await cluster.kubectl("create", "job", `--from=cronjob/${name}-backup`, `${name}-now`);
    const { status } = await cluster.waitFor("a backup", (now) => now.status?.archive?.copiedSince !== undefined);
    expect(status?.archive?.jobs).toBe(1);
  });

  test("a stop and a start keep the job", async () => {
    await cluster.apply(spec({ ipFamily: "IPv6" }, { suspend: true }));
    await cluster.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
    await cluster.apply(spec({ ipFamily: "IPv6" }));
    await expectReadyWithIpVersion(6);
    await expectJobProgress();
  });
});

describe("in a dual-stack Kubernetes cluster whose primary family is IPv6", () => {
  beforeAll(() => startKubernetes(["IPv6", "IPv4"]));

  async function expectBothFamiliesConnect(): Promise<void> {
    const addresses = (await service(name))?.clusterIPs ?? [];
    expect(addresses.map(isIP)).toEqual([6, 4]);
    for (const address of addresses) await eventually(address, () => reader.canConnect(address, port.member));
  }

  test("IPv4 members pass probes over IPv6 and accept connections of both families", async () => {
    await cluster.apply(spec({ ipFamily: "IPv4" }));
    await expectReadyWithIpVersion(4);
    await startJob();
    await expectBothFamiliesConnect();
  });

  test("a change to IPv6 restarts all members together, and keeps the job", async () => {
    await cluster.apply(spec({ ipFamily: "IPv6" }));
    await cluster.waitFor("the stop", ({ status }) => status?.operation?.kind === "Stop");
    await expectReadyWithIpVersion(6);
    expect((await service(`${name}-members`))?.ipFamilies).toEqual(["IPv6"]);
    await expectJobProgress();
    await expectBothFamiliesConnect();
  });

  test("enabling externalAccess replaces the members, which then advertise their node's IPv6 address", async () => {
    await cluster.apply(spec({ ipFamily: "IPv6" }, { externalAccess: { type: "NodePort" } }));
    for (const { pod, publicAddress } of (await cluster.ready(3)).status?.members ?? []) {
      const own = await service(`${pod}-external`);
      const nodePort = own?.ports?.[0]?.nodePort ?? 0;
      expect(own?.ipFamilies).toEqual(["IPv6", "IPv4"]);
      expect(publicAddress).toBe(`[${ipv6.node}]:${nodePort}`);
      await eventually(`${publicAddress}`, () => reader.canConnect(ipv6.node, nodePort));
    }
    await expectJobProgress();
  });
});
