import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { up } from "../../cluster/cluster.ts";
import { cleanCluster, nextReader } from "../support/archive/archived-clusters.ts";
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
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { signalMembers } from "../support/members/member-processes.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-crash-loop";
let operator: Release | undefined;
let cluster: TestedCluster;
let client: EngineClient;
let job: TestedJob;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "crash-loop", watches: [namespace] });
  await importEngineImage(newestEngine);
  cluster = await cleanCluster(namespace, "orders");
  await cluster.apply({ ...jetJobClusterSpec(newestEngine, 3), config: { properties: fastFailureDetection } });
  await uploadVersionedJar(cluster, newestEngine);
  job = testedJob(cluster, "counter", () => operator);
  await job.apply(versionedSpec(job.name, { version: "v1" }));
  await cluster.ready(3);
  client = await nextReader(undefined, connectionTarget(cluster, newestEngine));
  await job.ready();
});
afterAll(async () => {
  await operator?.end();
});

/** Kills the last member whenever it starts, until the test ends. */
function keepCrashing(): void {
  let isOver = false;
  const loop = async () => {
    for (; !isOver; await sleep(1_500)) {
      signalMembers(
        (await cluster.pods()).filter(({ metadata }) => metadata.name === "orders-2"),
        "SIGKILL",
      );
    }
  };
  const ended = loop();
  onTestFinished(() => {
    isOver = true;
    return ended;
  });
}

test("suspends a JetJob and upgrades it with its state while a member is in a crash loop", async () => {
  keepCrashing();
  await cluster.waitFor("the crash", (now) => condition(now, "Ready")?.status === "False");
  await job.apply({ ...versionedSpec(job.name, { version: "v1" }), suspend: true });
  await expect
    .poll(async () => (await job.read()).status?.jobStatus, { timeout: 180_000, interval: 2_000 })
    .toBe("SUSPENDED");
  await job.apply(versionedSpec(job.name, { version: "v2" }));
  await job.ready();
  expect((await cluster.read()).status?.readyMembers).toBe(2);
  const history = await historyAfterProgress(client, job.name, "v2");
  expect(history).toMatchObject({ versions: ["v1", "v2"], emptyStarts: 1, wrong: 0, missing: 0 });
});
