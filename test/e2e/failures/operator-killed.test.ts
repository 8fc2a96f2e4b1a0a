import process from "node:process";
import { afterAll, beforeAll, expect, onTestFailed, test } from "vitest";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { createRandom } from "../../sim/model/random.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { sampleHealth } from "../support/members/health-sampler.ts";
import {
  condition,
  disposableSpec,
  startMillis,
  type TestedCluster,
  testedCluster,
} from "../support/members/jet-clusters.ts";
import { findSimultaneousDepartures, findUnsafeDepartures, readDepartures } from "../support/members/leaving.ts";
import { type OperatorProcess, startOperatorProcess } from "../support/operator/operator-process.ts";
import { applyDefinitions, restrictedNamespace } from "../support/operator/operator-release.ts";

/**
 * Kills the operator repeatedly, at times that a seed determines, while the cluster is edited faster than the operator
 * can keep up. Whatever was left half done, the next operator processes must bring the cluster to the state of the last
 * edit, one member at a time, and the job must lose nothing.
 */
const namespace = "jet-e2e-killed";
const user = "killed-operator";
const version = testedEngines[0]!;
const kills = 20;
const { JET_TEST_SEED: chosenSeed = "1" } = process.env;
const random = createRandom(Number(chosenSeed));

let cluster: TestedCluster;
let operator: OperatorProcess | undefined;
let job: CountingJob | undefined;

const spec = (more: Partial<JetClusterSpecInput> = {}): JetClusterSpecInput => ({
  ...disposableSpec,
  replicas: 3,
  version,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
  jobs: { duringDisruption: "Suspend" },
  // The operator does not run in a pod here, so a NetworkPolicy could not admit it.
  network: { policy: "None" },
  ...more,
});

/**
 * The edits, in order. Each is applied before the previous one has finished, except after the scale-up: if that were
 * reverted earlier, no member would have to leave.
 */
const edits: readonly (() => Promise<unknown>)[] = [
  () => cluster.apply(spec({ replicas: 5 })),
  () => cluster.ready(5).then(() => cluster.apply(spec())),
  () => cluster.apply(spec({ podMetadata: { labels: { team: "blue" } } })),
  () => cluster.apply(spec({ podMetadata: { labels: { team: "red" } }, resourceUpload: false })),
  () => cluster.kubectl("annotate", "--overwrite", "jetcluster", "orders", `${annotation.restartAt}=once`),
  () => cluster.apply(spec()),
];

beforeAll(async () => {
  await up({}, console.log);
  await importEngineImage(version);
  await restrictedNamespace(namespace);
  await applyDefinitions();
  cluster = testedCluster(namespace, "orders");
  operator = await startOperatorProcess(user, namespace);
  await cluster.remove();
  await cluster.apply(spec({ replicas: 1 }));
  await cluster.ready(1);
  const address = `orders.${namespace}.svc.cluster.local:5701`;
  job = await startCountingJob({ namespace, version, clusterName: "orders", address }, { name: "counter" });
});
afterAll(async () => {
  await job?.stop();
  await cluster?.remove();
  await operator?.kill();
  await clusterHost.kubectl(["delete", "namespace", namespace], { timeoutMillis: 300_000 });
});

test(`reaches the same final state when the operator is killed ${kills} times during a sequence of edits`, async () => {
  const before = await template();
  const since = Date.now();
  const health = sampleHealth(cluster);
  onTestFailed(async () => {
    await health.stop();
    console.error(operator?.log());
  });
  for (let kill = 0; kill < kills; kill += 1) {
    for (const edit of editsBefore(kill)) await edit();
    await new Promise((resolve) => setTimeout(resolve, random.between(200, 9_000)));
    await operator?.kill();
    operator = await startOperatorProcess(user, namespace);
  }
  const end = await cluster.waitFor("everything to be done", isSettled, 2 * startMillis);
  const samples = await health.stop();
  await job?.expectProgress();
  expect(condition(end, "StateLost")?.status).toBe("False");
  // A protected job that has run on five members keeps their majority as its quorum.
  const needed = Math.max(2, ...(end.status?.jobs ?? []).map(({ quorum }) => quorum ?? 0));
  expect(end.status).toMatchObject({ replicas: 3, updatedMembers: 3, quorum: { base: 3, needed, live: 3 } });
  expect(await template()).toEqual(before);
  const left = readDepartures(user, cluster, since);
  // The scale-down from five members comes before any rolling update, because size changes have priority.
  expect(left.slice(0, 2).map(({ pods }) => pods)).toEqual([["orders-4"], ["orders-3"]]);
  const sizes = left.map((_, index) => Math.max(5 - index, 3));
  expect(findUnsafeDepartures(left, samples, sizes)).toEqual([]);
  expect(left.length).toBeGreaterThanOrEqual(2 + 3);
  expect(findSimultaneousDepartures(samples, left)).toEqual([]);
}, 2_400_000);

/**
 * Returns the edits to apply before this kill. The edits are spread evenly over the kills, starting before the first
 * one.
 */
function editsBefore(kill: number) {
  const until = (count: number) => Math.ceil((count * edits.length) / kills);
  return edits.slice(until(kill), until(kill + 1));
}

function isSettled({ status, metadata }: JetCluster): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return (
    ready?.status === "True" &&
    ready.observedGeneration === metadata.generation &&
    status?.readyMembers === 3 &&
    status.operation === undefined &&
    status.jobs?.every((each) => each.status === "RUNNING") === true
  );
}

/** Returns the pod template without its annotations, which keep a record of the requested restart. */
async function template(): Promise<unknown> {
  const set = (await cluster.api.request("GET", cluster.at("apps/statefulsets", "orders"))) as {
    spec: { template: { metadata: { labels: unknown }; spec: unknown } };
  };
  const { metadata, spec: pods } = set.spec.template;
  return { labels: metadata.labels, pods };
}
