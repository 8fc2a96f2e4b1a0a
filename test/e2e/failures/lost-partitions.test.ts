import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { waitForWarnings } from "../support/jobs/job-cluster.ts";
import {
  type FilledCluster,
  killInSequence,
  repair,
  startFilledCluster,
} from "../support/members/sequential-failures.ts";
import { printState } from "../support/operator/operator-for.ts";

let setup: FilledCluster;

beforeAll(async () => {
  setup = await startFilledCluster("lost-partitions", { entries: 2_000, length: 20 });
});
beforeEach(() => onTestFailed(() => printState(setup.cluster, setup.operator)));
afterAll(async () => {
  await setup?.client.stop();
  await setup?.cluster.remove();
  await setup?.operator.end();
});

test("reports the partitions that were lost while the operator was down, until the user acknowledges it", async () => {
  const { lostEntries, reported } = await killInSequence(setup, { victims: [1, 2], operator: "down" });
  expect(lostEntries).toBeGreaterThan(0);
  expect(reported).toMatchObject({ status: "True", reason: "StatePartlyLost" });
  expect(reported?.message).toMatch(/\d+ of \d+ partitions lost/);
  expect(await waitForWarnings(setup.cluster, "StatePartlyLost")).not.toEqual([]);
  await repair(setup);
});
