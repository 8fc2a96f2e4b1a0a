/** One of three nodes is powered off and stays off. Each test depends on the one before. */
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test, vi } from "vitest";
import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { clusterHost, down, up } from "../../cluster/cluster.ts";
import { loseNode } from "../../cluster/network-split.ts";
import { nodePlans } from "../../cluster/paths.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type TestedJob, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { fastFailureDetection } from "../support/members/failure-detection.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

// Use this lane's spare cluster, because the tests need three nodes and lose one of them.
vi.hoisted(() => {
  const { JET_CLUSTER: lane = "a" } = process.env;
  Object.assign(process.env, { JET_CLUSTER: { c: "d", d: "d", e: "f", f: "f" }[lane] ?? "b" });
});

const namespace = "jet-e2e-dead-node";
const [first, , dead] = nodePlans;
const content = { entries: 10_000, length: 20 };
const onePerNode = {
  topologyKey: "kubernetes.io/hostname",
  labelSelector: { matchLabels: { [label.cluster]: "shop" } },
};
const spec = {
  ...jetJobClusterSpec(newestEngine, 3),
  scheduling: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [onePerNode] } } },
  config: { properties: fastFailureDetection },
};

let operator: Release;
let cluster: TestedCluster;
let client: EngineClient;
let job: TestedJob;

/** Waits for a scheduled backup that begins after this call, and returns when it began. */
async function nextBackup(): Promise<number> {
  const now = Date.now();
  const { status } = await cluster.waitFor(
    "a backup",
    (each) => Date.parse(each.status?.archive?.copiedSince ?? "") > now,
  );
  return Date.parse(status?.archive?.copiedSince ?? "");
}

beforeAll(async () => {
  await down({ purge: true }, console.log);
  await up({ nodes: 3 }, console.log);
  await importEngineImage(newestEngine);
  const values = [`--set=nodeSelector.kubernetes\\.io/hostname=${first.name}`, "--set=rbac.nodes=true"];
  operator = await installOperator({ name: "dead-node", watches: [namespace], values });
  cluster = testedCluster(namespace, "shop");
  await cluster.apply(spec);
  await cluster.ready(3);
  // This keeps the client and the archive volume, which is local to a node, away from the one that will be lost.
  await clusterHost.kubectl(["cordon", dead.name]);
  await cluster.apply({ ...spec, backup: { schedule: "* * * * *", autoRestore: { maxAgeSeconds: 3_600 } } });
  job = testedJob(cluster, "counter", () => operator);
  await uploadVersionedJar(cluster, newestEngine);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await client.fill("orders", content);
  await job.ready();
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => down({ purge: true }, console.log));

test("scheduled backups continue without a command", async () => {
  await loseNode(dead);
  await nextBackup();
  // Ready is Unknown until Kubernetes notices that the node is gone.
  expect(condition(await cluster.read(), "Ready")?.status).not.toBe("True");
  await cluster.waitFor("the lost node", (now) => condition(now, "Ready")?.status === "False");
  await nextBackup();
  expect(condition(await cluster.read(), "Ready")?.status).toBe("False");
});

test("a job is upgraded with exact results after the out-of-service taint", async () => {
  // The sink is not transactional, so the restart after the power failure may have written results again.
  const { repeated } = await historyAfterProgress(client, job.name, "v1");
  await job.apply(versionedSpec(job.name, { version: "v2" }));
  await clusterHost.kubectl(["taint", "node", dead.name, "node.kubernetes.io/out-of-service=:NoExecute"]);
  await job.ready();
  const history = await historyAfterProgress(client, job.name, "v2");
  expect(history).toEqual({ versions: ["v1", "v2"], emptyStarts: 1, wrong: 0, missing: 0, repeated });
});

test("the cluster returns from its newest backup without a command after the other members are killed", async () => {
  await client.fill("later", content);
  const backedUpAt = await nextBackup();
  const survivors = (await cluster.pods()).filter(({ status }) => status.podIP !== undefined);
  expect(signalMembers(survivors, "SIGKILL")).toBe(true);
  const restored = await cluster.waitFor("the restore", ({ status }) => !!status?.lastRestore && !status.operation);
  expect(restored.status?.lastRestore?.automatic).toBe(true);
  expect(Date.parse(restored.status?.lastRestore?.stateAt ?? "")).toBeGreaterThanOrEqual(backedUpAt);
  expect(condition(restored, "Ready")?.status).toBe("False");
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  for (const map of ["orders", "later"]) expect(await client.differing(map, content)).toBe(0);
  expect(await historyAfterProgress(client, job.name, "v2")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});
