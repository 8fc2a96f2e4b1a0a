import type { V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { run, until } from "../../cluster/run.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { readAuditedRequests } from "../support/kubernetes/api-requests.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { sampleHealth } from "../support/members/health-sampler.ts";
import { condition, startMillis, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { findSimultaneousDepartures, findUnsafeDepartures, readDepartures } from "../support/members/leaving.ts";
import { type Sample, sample } from "../support/members/sampler.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Follows one cluster with one streaming job from creation to deletion. The tests for each engine version run in order,
 * and each depends on the previous ones.
 */
const namespace = "jet-e2e";
const client = { "jet-e2e/client": "yes" };
const keys = 10;
const { JET_TEST_REST_SECONDS: restSeconds = "120" } = process.env;
/** How long an idle cluster is observed for unexpected activity. */
const idleMillis = Number(restSeconds) * 1_000;

let operator: Release;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "orders", watches: [namespace] });
});
afterAll(async () => {
  await operator?.end();
});

/**
 * Returns the operator's resident memory as the median of five readings, so that the timing of garbage collection does
 * not distort it.
 */
async function residentBytes(): Promise<number> {
  const readings: number[] = [];
  while (readings.length < 5) {
    const [, bytes] = /^process_resident_memory_bytes\S* (\S+)$/m.exec(await operator.metrics()) ?? [];
    readings.push(Number(bytes));
    await new Promise((resolve) => setTimeout(resolve, 3_000));
  }
  return readings.sort((a, b) => a - b)[2]!;
}

describe.each(testedEngines)("a cluster of %s", (version) => {
  let cluster: TestedCluster;
  let reader: EngineClient;
  let progress: JobProgress;
  let failed = false;

  const spec = (replicas: number) => ({
    replicas,
    version,
    backupCount: 1,
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "450Mi" } },
    network: { clients: [{ podSelector: { matchLabels: client } }] },
    splitBrain: { settleSeconds: 10 },
  });
  const address = () => `orders.${namespace}.svc.cluster.local:5701`;

  async function expectJobProgress(): Promise<void> {
    progress = await waitForProgressSince(reader, progress, { more: 300 });
  }

  /**
   * Deletes the cluster and its archive volume, from which the next cluster with this name would otherwise be restored.
   */
  async function removeAll(): Promise<void> {
    await cluster.remove();
    await cluster.kubectl("delete", "persistentvolumeclaim", "orders-archive", "--ignore-not-found");
  }

  beforeAll(async () => {
    await importEngineImage(version);
    cluster = testedCluster(namespace, "orders");
    await removeAll();
  });
  afterEach(({ task }) => {
    failed ||= task.result?.state === "fail";
  });
  afterAll(async () => {
    if (failed) console.error((await operator.log()).split("\n").slice(-60).join("\n"));
    await reader?.stop();
    await removeAll();
  });

  test("forms, and admits no client until all members have joined one view", async () => {
    await cluster.apply(spec(3));
    const sampler = sample(cluster, 3);
    onTestFailed(() => void sampler.stop());
    await cluster.ready(3);
    const { status: samples } = await sampler.stop();
    expect(samples.filter(({ formed, endpoints }) => !formed && endpoints.length > 0)).toEqual([]);
    // Members were running during that time, so it was the gate that kept clients out.
    const running = samples.filter(({ formed, pods }) => !formed && pods.some((pod) => pod.address !== undefined));
    expect(running.length).toBeGreaterThan(5);
  });

  test("has a status that matches what every member reports", async () => {
    const { status } = await cluster.read();
    const pods = await cluster.pods();
    const views = await Promise.all(pods.map((pod) => cluster.view(pod.metadata.name)));
    expect(status?.members?.map(({ pod, uuid, address }) => ({ pod, uuid, address }))).toEqual(
      pods.map((pod, index) => ({ pod: pod.metadata.name, uuid: views[index]!.uuid, address: pod.status.podIP })),
    );
    for (const view of views) expect(view.uuids).toEqual(status?.members?.map(({ uuid }) => uuid).sort());
    expect(status).toMatchObject({
      replicas: 3,
      readyMembers: 3,
      updatedMembers: 3,
      version,
      clusterState: "ACTIVE",
      quorum: { base: 3, needed: 2, live: 3 },
    });
    expect(status?.members?.filter(({ master }) => master)).toHaveLength(1);
    expect(status?.views).toBeUndefined();
  });

  test("lets an ordinary client connect through the client Service and read a job's output", async () => {
    const target = { namespace, version, clusterName: "orders", address: address(), labels: client };
    await submitSampleJob(clusterHost, target, { name: "counter", keys }, console.log);
    reader = await startClient(clusterHost, {
      namespace,
      name: "reader",
      labels: client,
      engine: { clusterName: "orders", address: address() },
    });
    await reader.waitConnected(120_000);
    progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 120_000 });
    expect(progress.bad).toBe(0);
    expect(await reader.members()).toHaveLength(3);
  });

  test("has a NetworkPolicy that admits clients and Prometheus to their own ports and blocks other pods", async () => {
    const host = (await cluster.pods())[0]!.status.podIP!;
    const reach = async (name: string, labels: Record<string, string>) => {
      const probe = await startClient(clusterHost, { namespace, name, labels });
      const reached = { member: await probe.canConnect(host, 5701), metrics: await probe.canConnect(host, 8080) };
      await probe.stop();
      return reached;
    };
    expect(await reach("stranger", {})).toEqual({ member: false, metrics: false });
    expect(await reach("prometheus", { "app.kubernetes.io/name": "prometheus" })).toEqual({
      member: false,
      metrics: true,
    });
    expect(await reach("client", client)).toEqual({ member: true, metrics: false });
  });

  test("rejects an even size in apply and in scale, and gives the reason", async () => {
    const refusal = /\breplicas\b.*\b99\b/;
    await expect(cluster.apply(spec(4))).rejects.toThrow(refusal);
    await expect(cluster.kubectl("scale", "jetcluster", "orders", "--replicas=4")).rejects.toThrow(refusal);
    expect((await cluster.read()).spec.replicas).toBe(3);
  });

  test("replaces a manually deleted pod, and never reports Ready while a member is missing", async () => {
    const victim = (await cluster.pods())[1]!.metadata;
    const sampler = sample(cluster, 3);
    onTestFailed(() => void sampler.stop());
    // Keep the replacement pod unschedulable for a while. On a fast machine it would otherwise be back before any
    // sample is taken.
    await clusterHost.kubectl(["cordon", nodePlans[0].name]);
    try {
      await cluster.kubectl("delete", "pod", victim.name, "--grace-period=1", "--wait=false");
      await cluster.waitFor("Ready to no longer be True", (now) => condition(now, "Ready")?.status !== "True", 60_000);
      await new Promise((resolve) => setTimeout(resolve, 12_000));
    } finally {
      await clusterHost.kubectl(["uncordon", nodePlans[0].name]);
    }
    await cluster.ready(3);
    // Wait for a complete view. A premature Ready status would appear in the samples before it.
    await sampler.whole();
    const { status: samples, views } = await sampler.stop();
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).not.toContain(victim.uid);
    const isMissing = ({ pods }: Sample) => !pods.some(({ name, ready }) => name === victim.name && ready);
    const gone = samples.findIndex(isMissing);
    const last = samples.findLastIndex(isMissing);
    expect(gone).toBeGreaterThan(0);
    // The pod was ready in the previous sample, so that is the earliest time at which it can have stopped.
    const from = samples[gone - 1]!.at + 5_000;
    const back = views.find(({ at, whole }) => at > samples[last]!.at && whole)!.at;
    const between = samples.filter(({ at }) => at >= from && at < back);
    expect(between.length).toBeGreaterThan(3);
    expect(between.filter(({ ready }) => ready === "True")).toEqual([]);
    await expectJobProgress();
  });

  test("resumes a job without auto-scaling, which a member loss suspends, once all members are back", async () => {
    const target = { namespace, version, clusterName: "orders", address: address(), labels: client };
    const fixed = { name: "fixed", map: "fixed", keys, snapshotMillis: 20_000, autoScaling: false };
    await submitSampleJob(clusterHost, target, fixed, console.log);
    const runs = (now: JetCluster) => now.status?.jobs?.find(({ name }) => name === "fixed")?.status === "RUNNING";
    await cluster.waitFor("the status to report the job", runs, 120_000);
    const counted = (count: number) => waitForCount(reader, { count, keys, map: "fixed", timeoutMillis: 300_000 });
    // The job counts 100 numbers per second and takes a snapshot every 20 s. Wait until the last snapshot is so old
    // that only a member loss can explain the suspension (docs/decisions/0015).
    const before = await counted(3_100);
    await killMember(cluster, (await cluster.pods())[1]!.metadata.name);
    const waits = (now: JetCluster) => now.status?.jobs?.find(({ name }) => name === "fixed")?.status === "SUSPENDED";
    await cluster.waitFor("the job to wait", waits, 120_000);
    await cluster.ready(3);
    const isHealthy = (now: JetCluster) => runs(now) && condition(now, "JobsHealthy")?.status === "True";
    await cluster.waitFor("the job to resume and all jobs to be healthy", isHealthy, 120_000);
    await waitForProgressSince(reader, before, { map: "fixed" });
    await expectJobProgress();
  }, 900_000);

  test("causes no writes or lists by the operator while idle", async () => {
    await cluster.ready(3);
    // The jobs of an idle cluster are polled every 30 s. Wait until the status reflects the outcome of the previous
    // test.
    await new Promise((resolve) => setTimeout(resolve, 45_000));
    let seen: ReturnType<typeof readAuditedRequests> = [];
    const unexpectedRequests = () => seen.filter(({ verb, resource }) => verb !== "watch" && resource !== "leases");
    // If the machine stalls for ten seconds, the operator loses its lease, restarts, and lists everything once. Measure
    // again in that case.
    let restarted = true;
    for (let periods = 0; restarted && periods < 3; periods += 1) {
      const before = await operator.restarts();
      const since = Date.now();
      await new Promise((resolve) => setTimeout(resolve, idleMillis));
      seen = readAuditedRequests(operator.user, since);
      restarted = (await operator.restarts()) !== before;
    }
    expect(seen.filter(({ resource }) => resource === "leases").length).toBeGreaterThan(0);
    expect(unexpectedRequests()).toEqual([]);
    const resident = await residentBytes();
    console.log(`operator at rest: ${(resident / 1e6).toFixed(1)} MB resident`);
    expect(resident).toBeLessThan(110e6);
  }, 1_800_000);

  test("keeps the new pod template of an upgraded operator pending until the user requests a restart", async () => {
    const before = await cluster.pods();
    const image = before[0]!.spec.containers[0]!.image;
    const renamed = `jet.local/mirror/${image.split("/").at(-1)}`;
    await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "images", "tag", "--force", image, renamed]));
    const setting = version.startsWith("4.") ? "hazelcastJet" : "hazelcast";
    const repository = renamed.slice(0, renamed.lastIndexOf(":"));
    await operator.upgrade([`--set=engineImages.${setting}=${repository}`]);
    const pending = await cluster.waitFor("a pending template", ({ status }) => status?.pendingTemplate !== undefined);
    expect(pending.status?.pendingTemplate?.reason).toContain("restart-at");
    await cluster.ready(3);
    await new Promise((resolve) => setTimeout(resolve, 30_000));
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toEqual(
      before.map(({ metadata }) => metadata.uid),
    );
    await expectJobProgress();

    await cluster.kubectl("annotate", "jetcluster", "orders", `${annotation.restartAt}=now`);
    await cluster.waitFor("the members to be replaced", isRolledOut, 3 * startMillis);
    await cluster.ready(3);
    const after = await cluster.pods();
    for (const pod of after) expect(pod.spec.containers[0]!.image).toBe(renamed);
    for (const { metadata } of after) expect(before.map((pod) => pod.metadata.uid)).not.toContain(metadata.uid);
    await expectJobProgress();
    await operator.upgrade([]);
  }, 2_400_000);

  test("keeps the job's count while scaling up from 3 to 5", async () => {
    await cluster.apply(spec(5));
    const grown = await cluster.ready(5);
    expect(grown.status).toMatchObject({ replicas: 5, quorum: { base: 5, needed: 3, live: 5 } });
    const uuids = grown.status?.members?.map(({ uuid }) => uuid).sort();
    for (const pod of await cluster.pods()) expect((await cluster.view(pod.metadata.name)).uuids).toEqual(uuids);
    await expectJobProgress();
  });

  test("scales down from 5 to 3 one member at a time, only while all members are safe, and keeps the job's count", async () => {
    const since = Date.now();
    const health = sampleHealth(cluster);
    try {
      await cluster.apply(spec(3));
      const { status } = await cluster.ready(3);
      // The protected job has run on five members and keeps their majority as its quorum.
      const neededBy = expect.stringMatching(/^job /);
      expect(status).toMatchObject({ replicas: 3, quorum: { base: 3, needed: 3, live: 3, neededBy } });
      await expectJobProgress();
    } finally {
      await health.stop();
    }
    const samples = await health.stop();
    const left = readDepartures(operator.user, cluster, since);
    expect(left.map(({ pods }) => pods)).toEqual([["orders-4"], ["orders-3"]]);
    expect(findUnsafeDepartures(left, samples, [5, 4])).toEqual([]);
    expect(findSimultaneousDepartures(samples, left)).toEqual([]);
  });

  test("recreates a manually deleted StatefulSet at the same size, and adopts its members", async () => {
    const before = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const set = cluster.at("apps/statefulsets", "orders");
    const read = async () =>
      (await cluster.api.request("GET", set)) as { metadata: { uid: string }; spec: { replicas: number } };
    const { uid } = (await read()).metadata;
    await cluster.kubectl("delete", "statefulset", "orders", "--cascade=orphan");
    const again = async () => {
      const found = await read();
      return found.metadata.uid === uid ? undefined : found;
    };
    const made = await until("another StatefulSet", again, { timeoutMillis: 60_000 });
    expect(made.spec.replicas).toBe(before.length);
    await cluster.ready(before.length);
    expect((await cluster.pods()).map(({ metadata }) => metadata.uid)).toEqual(before);
    await expectJobProgress();
  });

  test("saves the job's state on deletion, and removes every child object except the volume", async () => {
    await reader.stop();
    await cluster.remove();
    const claim = await cluster.kubectl("get", "persistentvolumeclaim", "orders-archive", "-o", "json");
    const { status, metadata } = JSON.parse(claim) as V1PersistentVolumeClaim;
    expect(status?.phase).toBe("Bound");
    const stamp = JSON.parse(metadata?.annotations?.[annotation.stamp] ?? "{}");
    expect(stamp).toMatchObject({ stopped: true, formedSize: 3, archive: { version } });
    expect(stamp.archive.jobs).toContainEqual(expect.objectContaining({ ran: true }));
    for (const collection of ["services", "configmaps", "serviceaccounts", "networkpolicies", "poddisruptionbudgets"]) {
      const left = await cluster.kubectl("get", collection, "-o", "name", "-l", "jet-operator.io/cluster=orders");
      expect(left).toBe("");
    }
  });
});

function isRolledOut({ status, metadata }: Awaited<ReturnType<TestedCluster["read"]>>): boolean {
  return (
    metadata.annotations?.[annotation.restartAt] !== undefined &&
    status?.pendingTemplate === undefined &&
    status?.lastOperation?.kind === "Roll" &&
    status.operation === undefined
  );
}

/** Sends SIGKILL to the engine process, as the kernel would. The pod remains and its container restarts. */
async function killMember({ api, namespace: where }: TestedCluster, pod: string): Promise<void> {
  const { status } = (await api.request("GET", `/api/v1/namespaces/${where}/pods/${pod}`)) as {
    status: { containerStatuses: readonly { containerID: string }[] };
  };
  const id = status.containerStatuses[0]!.containerID.replace("containerd://", "");
  await run(clusterHost.enter(["/usr/bin/ctr", "-n", "k8s.io", "tasks", "kill", "-s", "SIGKILL", id]));
}
