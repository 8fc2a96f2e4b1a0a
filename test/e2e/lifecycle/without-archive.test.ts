/** Tests the losses that a user must accept when lossless restart is disabled. Each test depends on the one before. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation, label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../cluster/run.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { connectionTarget, podUids } from "../support/jobs/job-cluster.ts";
import { testedEngines } from "../support/members/engines.ts";
import { sampleHealth } from "../support/members/health-sampler.ts";
import { condition, disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { findUnsafeDepartures, readDepartures } from "../support/members/leaving.ts";
import { annotate, expectEvents, waitForBlocker } from "../support/members/user-steps.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

describe.each(testedEngines)("a cluster of %s without an archive", (version) => {
  const cluster = testedCluster("jet-e2e-life", "orders");
  const target = connectionTarget(cluster, version);
  let operator: Release;
  let job: CountingJob | undefined;
  /** 4.x cannot change the quorum of a job. */
  const refreshesQuorum = version.startsWith("5.");

  const spec = (replicas: number, more: Partial<JetClusterSpecInput> = {}): JetClusterSpecInput => ({
    ...disposableSpec,
    losslessRestart: { mode: "Disabled" },
    replicas,
    version,
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "400Mi" } },
    network: { clients: [{ podSelector: { matchLabels: target.labels } }] },
    ...more,
  });
  const submit = () => startCountingJob(target, { name: "counter" });

  beforeAll(async () => {
    operator = await operatorFor(cluster.namespace, { name: "life", version });
    await cluster.remove();
    await cluster.apply(spec(3));
    await cluster.ready(3);
    job = await submit();
    await cluster.waitFor("the status to report the job", ({ status }) => status?.jobs?.[0]?.status === "RUNNING");
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") await printState(cluster, operator);
  });
  afterAll(() => operator?.end());

  /** Runs the command in a remedy, as a user would. */
  async function runRemedy(remedy: string): Promise<void> {
    const [, words = ""] = /kubectl (annotate .*)$/.exec(remedy) ?? [];
    await cluster.kubectl(...words.split(" "));
  }

  test("reports the loss when all members are killed at once, reports no job as healthy, and resumes after the user acknowledges the loss", async () => {
    await job?.stop();
    job = undefined;
    await cluster.kubectl("delete", "pods", "-l", `${label.cluster}=orders`, "--grace-period=0", "--force");
    const lost = await cluster.waitFor("StateLost", (now) => condition(now, "StateLost")?.status === "True");
    expect(condition(lost, "JobsHealthy")).toMatchObject({ status: "False", reason: "StateLost" });
    expect(condition(lost, "JobsHealthy")?.message).toContain("counter");
    const { remedy } = await waitForBlocker(cluster, "StateLost");
    expect(condition(await cluster.read(), "Ready")?.status).not.toBe("True");
    await runRemedy(remedy);
    const recovered = await cluster.ready(3);
    expect(condition(recovered, "StateLost")?.status).toBe("False");
    expect(recovered.status?.jobs ?? []).toEqual([]);
    await expectEvents(cluster, /Warning \| StateLost \|.* counter/);
  });

  // For other engine versions, create-to-delete.test.ts checks that the remedy does not offer quorumRefresh.
  if (refreshesQuorum) {
    test("keeps the protected job running on a scale-down to one member", async () => {
      job = await submit();
      const since = Date.now();
      const health = sampleHealth(cluster);
      try {
        await cluster.apply(spec(1));
        await cluster.ready(1);
      } finally {
        await health.stop();
      }
      const left = readDepartures(operator.user, cluster, since);
      expect(left.map((each) => each.pods)).toEqual([["orders-2"], ["orders-1"]]);
      expect(findUnsafeDepartures(left, await health.stop(), [3, 2])).toEqual([]);
      await cluster.waitFor("the job to run", ({ status }) =>
        Boolean(
          status?.jobs?.some((each) => each.name === "counter" && each.status === "RUNNING" && each.quorum === 1),
        ),
      );
      await job.expectProgress();
      await job.stop();
      job = undefined;
      await expectEvents(
        cluster,
        /Normal \| SetJobProtection \|.*counter \(.*\boff\b/,
        /Normal \| SetJobProtection \|.*counter \(.*\bon\b/,
        /Normal \| ScaledDown \|.*\b1\b/,
      );
    });
  }

  test("refuses to restart a single member because it would lose state, and restarts it after the user accepts the loss", async () => {
    await cluster.apply(spec(1));
    await cluster.ready(1);
    const before = await podUids(cluster);
    await annotate(cluster, annotation.restartAt, "two");
    const { remedy } = await waitForBlocker(cluster, "NotLossless");
    expect(await podUids(cluster)).toEqual(before);
    await runRemedy(remedy);
    await until(
      "another pod",
      async () => {
        const [uid] = await podUids(cluster);
        return uid !== undefined && !before.includes(uid) ? true : undefined;
      },
      { timeoutMillis: 300_000 },
    );
    const recovered = await cluster.ready(1);
    expect(condition(recovered, "StateLost")?.status).toBe("False");
    await expectEvents(cluster, /Warning \| NotLossless \|.*losslessRestart\.mode/, /Normal \| Stopping \|/);
  });
});
