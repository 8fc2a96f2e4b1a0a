import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { smallSpec } from "../support/jobs/job-cluster.ts";
import { newestEngine } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

/** This release cannot replace a ledger that contains `>`. */
const affectedRelease = "61ca38a5";
const namespace = "jet-e2e-freed";
const spec = { ...smallSpec(newestEngine), replicas: 1, jobs: { allowJetJobs: true } };
const sql = {
  mappings: ["CREATE OR REPLACE MAPPING nums TYPE IMap OPTIONS ('keyFormat' = 'bigint', 'valueFormat' = 'bigint')"],
  statement: "SINK INTO nums SELECT v, v FROM TABLE(generate_stream(1)) WHERE v > 5",
};

test("an operator upgrade finishes a stop that an SQL job's text has left stuck", async () => {
  const operator = await operatorFor(namespace, { name: "freed", version: newestEngine });
  const installation = { name: "freed", watches: namespace, namespace: operator.namespace };
  const cluster = testedCluster(namespace, "orders");
  const job = testedJob(cluster, "filter", () => operator);
  onTestFailed(() => printState(cluster, operator));
  onTestFinished(() => operator.end());
  await switchToRelease(installation, affectedRelease);
  await cluster.apply(spec);
  await job.apply({ sql });
  const { status } = await job.ready();
  await cluster.apply({ ...spec, suspend: true });
  const countFailures = async () => (await operator.log()).match(/statefulsets\/orders.*422/g)?.length ?? 0;
  await expect.poll(countFailures, { timeout: 180_000, interval: 2_000 }).toBeGreaterThan(0);
  await cluster.waitFor("PASSIVE", (seen) => seen.status?.clusterState === "PASSIVE");

  await switchToCurrent(installation);
  await cluster.waitFor("the stop", (seen) => condition(seen, "Suspended")?.status === "True");
  await cluster.apply(spec);
  await cluster.ready(1);
  expect((await job.ready()).status?.jobId).toBe(status?.jobId);
  await expect(cluster.kubectl("scale", "statefulset", "orders", "--replicas=0")).rejects.toThrow("kubectl jet stop");
  await job.remove();
}, 900_000);
