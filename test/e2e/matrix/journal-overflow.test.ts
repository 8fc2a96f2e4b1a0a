import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, expect, test } from "vitest";
import { columnMillis, emptyNamespace, matrixSpec, sizing, startOperator } from "../../matrix/matrix-run.ts";
import { SmallRows } from "../../matrix/small-rows.ts";
import { jobCondition, testedJob } from "../support/jobs/jet-jobs.ts";
import { testedEngines } from "../support/members/engines.ts";
import { condition } from "../support/members/jet-clusters.ts";

const version = testedEngines[0]!;

beforeAll(async () => {
  const operator = await startOperator();
  return () => operator.end();
});

test("a JetJob and its cluster report that a journal overflowed during a suspension", {
  timeout: columnMillis,
}, async () => {
  const cluster = await emptyNamespace(version);
  using rows = await SmallRows.prepare(cluster, version, { rows: /^written-journal$/, submissions: ["jetjob"] });
  const spec = matrixSpec({ version, collector: "G1" }, "small");
  const map = { "journal.*": { "event-journal": { enabled: true, capacity: 15 * sizing.small.partitions } } };
  await cluster.apply({ ...spec, replicas: 1, config: { ...spec.config, hazelcast: { map } } });
  await cluster.ready(1);
  await rows.start();
  const job = testedJob(cluster, "jetjob-written-journal", () => undefined);
  const patch = (change: object) =>
    cluster.kubectl("patch", "jetjob", job.name, "--type=merge", `--patch=${JSON.stringify({ spec: change })}`);
  await patch({ suspend: true });
  await job.waitForPhase("Suspended");
  // The row's writer fills the journal in ten seconds.
  await sleep(30_000);
  await patch({ suspend: false });

  await job.waitFor("the loss", (now) => /\d+ events/.test(jobCondition(now, "Ready")?.message ?? ""));
  await cluster.waitFor("the loss", (now) => condition(now, "JobsHealthy")?.reason === "JournalOverflowed");
  const warned = () =>
    cluster.kubectl(
      "get",
      "events",
      "--field-selector=reason=JournalOverflowed",
      "-o=jsonpath={..involvedObject.kind}",
    );
  for (const kind of ["JetJob", "JetCluster"])
    await expect.poll(warned, { timeout: 60_000, interval: 1_000 }).toContain(kind);
});
