import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  columnMillis,
  emptyNamespace,
  matrixSpec,
  operationsFor,
  runColumn,
  setups,
  startOperator,
} from "../../matrix/matrix-run.ts";
import { settings } from "../../matrix/settings.ts";
import { SmallRows } from "../../matrix/small-rows.ts";
import { newestEngine, testedEngines } from "../support/members/engines.ts";
import type { TestedCluster } from "../support/members/jet-clusters.ts";

beforeAll(async () => {
  const operator = await startOperator();
  return () => operator.end();
});

describe.each(setups(testedEngines))("all small rows on $version with $collector", (setup) => {
  let cluster: TestedCluster;
  let rows: SmallRows;

  beforeAll(async () => {
    cluster = await emptyNamespace(setup.version);
    rows = await SmallRows.prepare(cluster, setup.version, settings);
    await cluster.apply(matrixSpec(setup, "small"));
    await cluster.ready(3);
  });
  afterAll(() => rows?.[Symbol.dispose]());

  test("are exact before any operation", { timeout: columnMillis }, async () => {
    expect(await runColumn(setup, "start", () => rows.start())).toEqual([]);
  });

  test.for(operationsFor(setup.version))("pass $name", { timeout: columnMillis }, async ({ name, passage, run }) => {
    const operate = async () => {
      const warning = await run(cluster, rows);
      if (name === "engine-upgrade") await rows.followUpgrade(newestEngine, String(warning));
      // A position that a restore has left wrong may show only at the next restart.
      if (passage !== "Live") await rows.suspendAndResume();
    };
    expect(await runColumn(setup, name, () => rows.across(passage, operate))).toEqual([]);
  });
});
