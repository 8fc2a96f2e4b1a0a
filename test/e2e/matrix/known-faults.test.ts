/** Shows that the matrix detects faults, by running some of its cells with a release that is known to have them. */

import { beforeAll, expect, test } from "vitest";
import { until } from "../../cluster/run.ts";
import { failures } from "../../matrix/cells.ts";
import { publishJars } from "../../matrix/cluster-spec.ts";
import { startJavaClient } from "../../matrix/java-client.ts";
import { LargeRow } from "../../matrix/large-row.ts";
import { emptyNamespace, matrixSpec, memberLogsCell, namespace, startOperator } from "../../matrix/matrix-run.ts";
import { operations } from "../../matrix/operations.ts";
import { settings } from "../../matrix/settings.ts";
import { SmallRows } from "../../matrix/small-rows.ts";
import { naming } from "../../naming.ts";
import { switchToRelease } from "../support/operator/released-chart.ts";

/** The commit of 0.3.0. */
const release = "2ca03fd4";
const setup = { version: "5.7.0", collector: "G1" } as const;
const operation = (name: string) => operations.find((each) => each.name === name)!;

beforeAll(async () => {
  const operator = await startOperator();
  await switchToRelease({ name: settings.name, namespace: operator.namespace, watches: namespace }, release);
  return () => operator.end();
});

test("fails an eviction during which a job reads a replicated map on a lite member", async () => {
  const cluster = await emptyNamespace(setup.version);
  using rows = await SmallRows.prepare(cluster, setup.version, {
    rows: /^(replicated|data)$/,
    submissions: ["client"],
  });
  await cluster.apply(matrixSpec(setup, "small"));
  await cluster.ready(3);
  expect(failures(await rows.start())).toEqual([]);
  const { passage, run } = operation("eviction");
  expect(failures(await rows.across(passage, () => run(cluster)))).toContainEqual(
    naming("mapUsingReplicatedMap", "lite member"),
  );
});

test("fails a backup that reads a large replicated map in one request", async () => {
  const cluster = await emptyNamespace(setup.version);
  await publishJars(cluster, setup.version);
  await cluster.apply(matrixSpec(setup, "large"));
  await cluster.ready(3);
  using client = await startJavaClient(setup.version);
  await new LargeRow(cluster, client, "HazelcastInstance.getReplicatedMap:OBJECT").growTo(143);
  const began = Date.now();
  // The backup retries for minutes, and ends when the cluster is removed.
  operation("backup")
    .run(cluster)
    .catch(() => undefined);
  const failure = await until("a failed cell", async () => failures([memberLogsCell(began)])[0], {
    timeoutMillis: 180_000,
    everyMillis: 2_000,
  });
  expect(failure).toEqual(naming("OutOfMemoryError"));
});
