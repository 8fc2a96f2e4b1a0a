/** One of three pods can never be created again. Each test continues from the previous one. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { up } from "../../cluster/cluster.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
import { backUp, forceDeleteMembers } from "../support/archive/total-loss.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type TestedJob, testedJob } from "../support/jobs/jet-jobs.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import {
  expectExactlyOnce,
  historyAfterProgress,
  jetJobClusterSpec,
  uploadVersionedJar,
  versionedSpec,
} from "../support/jobs/versioned-job.ts";
import { forbidPod } from "../support/kubernetes/forbid-pod.ts";
import { importEngineImage, newestEngine } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-absent-pod";
let operator: Release | undefined;
let cluster: TestedCluster;
let client: EngineClient;
let job: TestedJob;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "absent-pod", watches: [namespace] });
  await importEngineImage(newestEngine);
  cluster = await cleanCluster(namespace, "orders");
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 3), backup: { autoRestore: { maxAgeSeconds: 3_600 } } });
  await uploadVersionedJar(cluster, newestEngine);
  job = testedJob(cluster, "counter", () => operator);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  await cluster.ready(3);
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await job.ready();
  return await forbidPod(cluster, 2);
});
afterAll(async () => {
  await operator?.end();
});

test("upgrades a JetJob with exact results", async () => {
  await job.apply(versionedSpec(job.name, { version: "v2" }));
  await job.ready();
  await expectExactlyOnce(client, job.name, ["v1", "v2"]);
});

test("records a backup, and restores it into the majority after a total loss", async () => {
  await client.set("stock", "apples", "without the third member");
  const stateAt = (await backUp(cluster))?.archive?.copiedSince;
  await forceDeleteMembers(cluster);
  const restored = await cluster.waitFor(
    "the restore",
    ({ status }) => status?.lastRestore?.stateAt === stateAt && !status?.operation,
  );
  expect(condition(restored, "Ready")?.status).toBe("False");
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.get("stock", "apples")).toBe("without the third member");
  expect(await historyAfterProgress(client, job.name, "v2")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});

test("saves both members without replacing them, if a stop follows an update that waits for the pod", async () => {
  const patch = (spec: object) =>
    cluster.kubectl("patch", "jetcluster", cluster.name, "--type=merge", "-p", JSON.stringify({ spec }));
  await patch({ jvm: { heapPercent: 61 } });
  await cluster.waitFor("the update", ({ status }) => status?.operation?.kind === "Roll");
  await patch({ suspend: true });
  await cluster.waitFor("the stop", (now) => condition(now, "Suspended")?.status === "True");
  const reasons = await cluster.kubectl("get", "events", "-o=jsonpath={.items[*].reason}");
  expect(reasons).toContain("ScalingDown");
  expect(reasons).not.toContain("MemberReplaced");

  await patch({ suspend: false });
  await cluster.waitFor("the start", ({ status }) => status?.lastOperation?.kind === "Start" && !status.operation);
  client = await nextReader(client, connectionTarget(cluster, newestEngine));
  expect(await client.get("stock", "apples")).toBe("without the third member");
  expect(await historyAfterProgress(client, job.name, "v2")).toMatchObject({ emptyStarts: 1, wrong: 0, missing: 0 });
});
