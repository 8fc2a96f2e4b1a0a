import { afterAll, afterEach, beforeAll, expect, onTestFailed, test, vi } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { userKubeconfig } from "../../cluster/certificates.ts";
import { clusterHost, down, status, up } from "../../cluster/cluster.ts";
import { disconnectNode, reconnectNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { until } from "../../cluster/run.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { type EngineClient, startClient } from "../support/clients/clients.ts";
import { waitForProgressSince } from "../support/jobs/counting-job.ts";
import { type JobProgress, submitSampleJob, waitForCount } from "../support/jobs/sample-job.ts";
import { readAuditedRequests } from "../support/kubernetes/api-requests.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { fastFailureDetection } from "../support/members/failure-detection.ts";
import { sampleHealth } from "../support/members/health-sampler.ts";
import { condition, disposableSpec, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { findUnsafeDepartures, readDepartures } from "../support/members/leaving.ts";
import { sample } from "../support/members/sampler.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

// Use this lane's spare cluster, because these tests need a second node, which they drain and disconnect.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-nodes";
const version = testedEngines[0]!;
const keys = 10;
const [first, second] = nodePlans;
const address = `spread.${namespace}.svc.cluster.local:5701`;

/**
 * Evict pods from a lost node quickly, so that the test can observe a pod that stays Terminating. The default is 5
 * minutes.
 */
const shortTolerations = ["unreachable", "not-ready"].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: "Exists" as const,
  effect: "NoExecute" as const,
  tolerationSeconds: 10,
}));

const spec: JetClusterSpecInput = {
  ...disposableSpec,
  replicas: 3,
  version,
  backupCount: 1,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  // The test reads member health through the API server, which a NetworkPolicy admits only to pods on the API server's
  // own node.
  network: { policy: "None" },
  scheduling: {
    tolerations: shortTolerations,
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: "topology.kubernetes.io/zone",
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector: { matchLabels: { "jet-operator.io/cluster": "spread" } },
      },
    ],
  },
  config: { properties: fastFailureDetection },
};

let operator: Release | undefined;
let reader: EngineClient | undefined;
let progress: JobProgress;
let failed = false;
/** A cluster that a developer had already started is kept for the next run. */
const wasUp = status().some(({ pid }) => pid !== undefined);
let cluster: TestedCluster;

beforeAll(async () => {
  await up({ nodes: 2 }, console.log);
  await reconnectNode(second);
  for (const { name } of [first, second]) await clusterHost.kubectl(["uncordon", name]);
  await importEngineImage(version);
  // Run the operator on the first node, with the API server, so that the lost node hosts only members.
  const values = [`--set=nodeSelector.kubernetes\\.io/hostname=${first.name}`];
  operator = await installOperator({ name: "nodes", watches: [namespace], values });
  cluster = testedCluster(namespace, "spread");
  await cluster.remove();
});
afterEach(({ task }) => {
  failed ||= task.result?.state === "fail";
});
afterAll(async () => {
  await reconnectNode(second);
  if (failed) console.error((await operator?.log())?.split("\n").slice(-60).join("\n"));
  if (wasUp) await operator?.end();
  else await down({ purge: true }, console.log);
});

interface ScheduledPod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string };
}

const scheduledPods = async () => (await cluster.pods()) as unknown as ScheduledPod[];
const onNode = async (node: string) => (await scheduledPods()).filter(({ spec: { nodeName } }) => nodeName === node);

async function expectJobProgress(): Promise<void> {
  progress = await waitForProgressSince(reader!, progress);
}

test("runs three members and a job on the second node", async () => {
  await clusterHost.kubectl(["cordon", first.name]);
  await cluster.apply(spec);
  await cluster.ready(3);
  await clusterHost.kubectl(["uncordon", first.name]);
  expect(await onNode(second.name)).toHaveLength(3);
  const labels = { app: "reader" };
  const target = { namespace, version, clusterName: "spread", address, labels } as const;
  await submitSampleJob(clusterHost, target, { name: "counter", keys, protected: true }, console.log);
  const engine = { clusterName: "spread", address };
  reader = await startClient(clusterHost, { namespace, name: "reader", labels, engine });
  await reader.waitConnected(60_000);
  progress = await waitForCount(reader, { count: 100, keys, timeoutMillis: 60_000 });
  await cluster.waitFor("the job in status", ({ status }) => status?.jobsSummary === "1/1", 120_000);
  await cluster.ready(3);
});

test("a drain evicts one member at a time, only while the cluster is complete, and the job keeps its count", async () => {
  const there = await onNode(second.name);
  const since = Date.now();
  const sampler = sample(cluster, 3);
  onTestFailed(() => void sampler.stop());
  const health = sampleHealth(cluster);
  onTestFailed(() => void health.stop());
  // Wait until every member has a health sample before the first eviction.
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  // Drain as a separate user, because the administrator's requests are not in the audit log.
  const kubeconfig = await userKubeconfig("drainer", ["system:masters"]);
  const members = "--pod-selector=jet-operator.io/cluster=spread";
  const drain = [
    "drain",
    second.name,
    members,
    "--delete-emptydir-data",
    "--timeout=400s",
    `--kubeconfig=${kubeconfig}`,
  ];
  await clusterHost.kubectl(drain, { timeoutMillis: 420_000 });
  await cluster.ready(3);
  const { status: samples } = await sampler.stop();
  expect(await onNode(second.name)).toEqual([]);
  const uids = (await scheduledPods()).map(({ metadata }) => metadata.uid);
  for (const { metadata } of there) expect(uids).not.toContain(metadata.uid);
  const missing = samples.map(({ pods }) => 3 - pods.filter(({ ready }) => ready).length);
  expect(Math.max(...missing)).toBe(1);
  const evicted = readDepartures("drainer", cluster, since);
  expect(evicted).toHaveLength(3);
  expect(findUnsafeDepartures(evicted, await health.stop(), [3, 3, 3])).toEqual([]);
  await expectJobProgress();
  await clusterHost.kubectl(["uncordon", second.name]);
});

test("reports a lost node, force-deletes nothing, and recovers when the node returns", async () => {
  const members = (await cluster.read()).status?.members ?? [];
  const moved = members.find(({ master }) => !master)!.pod;
  await cluster.kubectl("delete", "pod", moved, "--wait=false");
  await until("a member on the second node", async () => ((await onNode(second.name)).length > 0 ? true : undefined), {
    timeoutMillis: 120_000,
  });
  await cluster.ready(3);
  const [lost] = await onNode(second.name);
  const since = Date.now();
  await disconnectNode(second);
  const named = await cluster.waitFor(
    "the lost node to be named",
    reportsUnreachableNode(lost!.metadata.name),
    240_000,
  );
  expect(condition(named, "Stalled")).toMatchObject({ status: "True", reason: "NodeUnreachable" });
  expect(condition(named, "Ready")?.status).not.toBe("True");
  const leaving = async () =>
    (await scheduledPods()).find(({ metadata }) => metadata.name === lost!.metadata.name)?.metadata.deletionTimestamp;
  await until("Kubernetes to evict the pod", leaving, { timeoutMillis: 120_000, everyMillis: 1_000 });
  await cluster.waitFor("the status to still name the lost node", reportsUnreachableNode(lost!.metadata.name), 120_000);
  expect((await scheduledPods()).map(({ metadata }) => metadata.uid)).toContain(lost!.metadata.uid);
  const deletions = readAuditedRequests(operator!.user, since).filter(({ verb }) => verb.startsWith("delete"));
  expect(deletions).toEqual([]);
  await expectJobProgress();
  await reconnectNode(second);
  await cluster.ready(3);
  await expectJobProgress();
});

/** The lost node has no volume, so the jobs' state exists only in the members. */
test("saves a cluster that is deleted while a node is unreachable, and resumes its job when it is recreated", async () => {
  await reader?.stop();
  await cluster.remove();
  const kept = testedCluster(namespace, "kept");
  const engine = { clusterName: "kept", address: `kept.${namespace}.svc.cluster.local:5701` };
  const { deletion: _, persistentVolumeClaimRetentionPolicy: __, ...others } = spec;
  const archived = { ...others, losslessRestart: { mode: "Archive", archive: { storage: { size: "1Gi" } } } } as const;
  await clusterHost.kubectl(["cordon", second.name]);
  await kept.apply(archived);
  await kept.ready(3);
  await clusterHost.kubectl(["uncordon", second.name]);
  await submitSampleJob(clusterHost, { namespace, version, ...engine }, { name: "counter", keys, protected: true });
  await clusterHost.kubectl(["cordon", first.name]);
  await kept.kubectl("delete", "pod", "kept-1", "--wait=false");
  const isMoved = async () => {
    const pod = ((await kept.pods()) as unknown as ScheduledPod[]).find(({ metadata }) => metadata.name === "kept-1");
    return pod?.spec.nodeName === second.name ? true : undefined;
  };
  await until("kept-1 on the second node", isMoved, { timeoutMillis: 120_000 });
  await clusterHost.kubectl(["uncordon", first.name]);
  await kept.ready(3);
  reader = await nextReader(undefined, { namespace, engine });
  const before = await waitForCount(reader, { count: 200, keys, timeoutMillis: 120_000 });

  await disconnectNode(second);
  await kept.waitFor("the lost node to be named", reportsUnreachableNode("kept-1"), 240_000);
  await kept.kubectl("delete", "jetcluster", "kept", "--wait=false");
  // The job may need all three members. The deletion then waits for several minutes before it saves the job as it is.
  const saved = await kept.waitFor("the archive", ({ status }) => status?.archive !== undefined, 540_000);
  expect(saved.status?.archive).toMatchObject({ jobs: 1, version });

  await reconnectNode(second);
  await kept.remove();
  await kept.apply(archived);
  await kept.ready(3);
  reader = await nextReader(reader, { namespace, engine });
  await waitForProgressSince(reader, before);
  // The test forms a cluster twice and waits for Kubernetes to notice a lost node, which exceeds the default timeout.
}, 1_200_000);

const reportsUnreachableNode =
  (pod: string) =>
  ({ status }: Awaited<ReturnType<TestedCluster["read"]>>): boolean =>
    status?.blockedBy?.some(({ check, observed }) => check === "NodeUnreachable" && observed.includes(pod)) ?? false;
