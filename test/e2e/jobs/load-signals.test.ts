/** Overloads one JetJob on a single member and then upgrades it, so each test depends on the one before. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { type UserShell, userShell } from "../../integration/cli/user-shell.ts";
import { testedJob } from "../support/jobs/jet-jobs.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../support/jobs/versioned-job.ts";
import { testedEngines } from "../support/members/engines.ts";
import { condition, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const version = testedEngines[0]!;
const cluster = testedCluster("jet-e2e-load", "orders");
const name = "counter";
const job = testedJob(cluster, name, () => operator);
const waitMillis = 240_000;

let operator: Release | undefined;
let shell: UserShell;

beforeAll(async () => {
  operator = await operatorFor(cluster.namespace, { name: "load", version });
  shell = userShell(clusterHost.kubeconfigPath);
  await cluster.apply({ ...jetJobClusterSpec(version, 1), monitoring: { loadSignals: { windowSeconds: 45 } } });
  await uploadVersionedJar(cluster, version);
});
afterAll(async () => {
  shell?.end();
  await operator?.end();
});

const plugin = (command: string) => shell.run(`kubectl jet ${command} ${cluster.name} -n ${cluster.namespace}`);
const waitForReason = (reason: string) =>
  cluster.waitFor(reason, (each) => condition(each, "JobsKeepingUp")?.reason === reason, waitMillis);

/** Returns the values of the job's series, by the part of their name that follows `jetcluster_job_`. */
async function jobMetrics(): Promise<Record<string, number>> {
  const series = (await operator!.metrics()).matchAll(
    new RegExp(`^jetcluster_job_(\\w+)\\{.*job="${name}".*\\} (.+)$`, "gm"),
  );
  return Object.fromEntries([...series].map(([, metric, value]) => [metric, Number(value)]));
}

test("reports an overloaded job and its slow stage, while the cluster stays Ready", async () => {
  await job.apply(versionedSpec(name, { version: "slow", rate: 200, lookupMillis: 10 }));
  await job.ready();
  const behind = await waitForReason("FallingBehind");
  expect(condition(behind, "JobsKeepingUp")?.message).toMatch(/counter.*"lookup"/);
  expect(condition(behind, "Ready")?.status).toBe("True");
  expect(await jobMetrics()).toMatchObject({
    falling_behind: 1,
    items_per_second: expect.toSatisfy((rate: number) => rate > 0 && rate < 160),
    queue_fill_ratio: expect.toSatisfy((fill: number) => fill > 0.8),
    watermark_lag_seconds: expect.toSatisfy((lag: number) => lag > 10),
  });
  expect(await plugin("jobs")).toMatch(/counter\tRUNNING\t.*%.*\tFallingBehind at lookup$/m);
  expect(await plugin("why")).toContain("FallingBehind");
});

test("recovers after an upgrade that removes the delay", async () => {
  await job.apply(versionedSpec(name, { version: "fast", rate: 50, lookupMillis: 0 }));
  const { status } = await job.waitFor(
    "revision 2",
    (each) => each.status?.revision === 2 && each.status.phase === "Stable",
  );
  const isSampled = (load: { id: string; state: string }) => load.id === status?.jobId && load.state === "KeepingUp";
  await cluster.waitFor("the new job's load", (each) => each.status?.load?.jobs.some(isSampled) === true, waitMillis);
  await waitForReason("KeepingUp");
  expect(Object.keys(await jobMetrics()).sort()).toEqual([
    "items_per_second",
    "late_events",
    "queue_fill_ratio",
    "watermark_lag_seconds",
  ]);
  expect(await plugin("jobs")).toMatch(/\tKeepingUp$/m);
});

test("removes the series with the job", async () => {
  await job.remove();
  const remaining = async () => (Object.keys(await jobMetrics()).length === 0 ? true : undefined);
  await until("the series to disappear", remaining, { timeoutMillis: 60_000 });
  // Server-side apply removes a list together with its last item, so only the operator's next write stores the empty list.
  await expect.poll(async () => (await cluster.read()).status?.load, { timeout: 30_000 }).toEqual({ jobs: [] });
});
