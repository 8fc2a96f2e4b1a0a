import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { publishJars } from "../../matrix/cluster-spec.ts";
import { startJavaClient } from "../../matrix/java-client.ts";
import { LargeRow, stepMegabytes } from "../../matrix/large-row.ts";
import {
  columnMillis,
  emptyNamespace,
  matrixSpec,
  operationsFor,
  runColumn,
  type Setup,
  setups,
  startOperator,
} from "../../matrix/matrix-run.ts";
import type { Operation } from "../../matrix/operations.ts";
import { settings } from "../../matrix/settings.ts";
import { newestEngine } from "../support/members/engines.ts";
import type { TestedCluster } from "../support/members/jet-clusters.ts";

const client = await startJavaClient(newestEngine);
const rows = (await client.call("rows", {}))
  .filter(({ name, grows }) => grows && settings.largeRows.test(name))
  .map(({ name }) => name);

beforeAll(async () => {
  const operator = await startOperator();
  return () => operator.end();
});
afterAll(() => client[Symbol.dispose]());

async function newCluster(setup: Setup): Promise<TestedCluster> {
  const cluster = await emptyNamespace(setup.version);
  await publishJars(cluster, setup.version);
  await cluster.apply(matrixSpec(setup, "large"));
  await cluster.ready(3);
  return cluster;
}

/**
 * Takes a structure of one size through all operations. After a failure the members may be out of heap, so the next
 * operation gets new ones.
 * @param filled a cluster that already holds the structure
 */
async function runOperations(setup: Setup, row: string, megabytes: number, filled?: LargeRow): Promise<string[]> {
  const failures: string[] = [];
  let data = filled;
  // Scaling comes last. After a refused scale-down, the size would no longer be near the limit.
  const order = ({ name }: Operation) => Number(name.startsWith("scale-"));
  // Without jobs, the two restores are the same, and so is that of a migration.
  const operations = operationsFor(setup.version).filter(
    ({ name }) => name !== "suspended-restore" && name !== "migration" && !name.startsWith("job-"),
  );
  for (const operation of operations.toSorted((a, b) => order(a) - order(b))) {
    const column = `${operation.name} with ${megabytes} MB in ${row}`;
    const failed = await runColumn(setup, column, async () => {
      if (!data) {
        data = new LargeRow(await newCluster(setup), client, row);
        await data.growTo(megabytes);
      }
      return [await data.across(operation)];
    });
    if (failed.length > 0) data = undefined;
    failures.push(...failed.map((failure) => `${column}: ${failure}`));
  }
  return failures;
}

describe.each(setups([newestEngine]))("with $collector", (setup) => {
  test.for(rows)("%s passes at the largest safe size and beyond it", { timeout: 4 * columnMillis }, async (row) => {
    const data = new LargeRow(await newCluster(setup), client, row);
    const unsafe = await data.growUntilUnsafe();
    expect(unsafe).toBeGreaterThan(stepMegabytes);
    expect.soft(await runOperations(setup, row, unsafe, data)).toEqual([]);
    expect.soft(await runOperations(setup, row, unsafe - stepMegabytes)).toEqual([]);
  });
});
