import process from "node:process";
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { healNetwork, splitNetwork } from "../../cluster/network-split.ts";
import { until } from "../../cluster/run.ts";
import { createRandom } from "../../sim/model/random.ts";
import {
  type Failures,
  type FilledCluster,
  killInSequence,
  readOutcome,
  repair,
  startFilledCluster,
} from "../support/members/sequential-failures.ts";
import { printState } from "../support/operator/operator-for.ts";

const { JET_TEST_SEED: firstSeed = "1" } = process.env;
const seeds = Array.from({ length: 20 }, (_, index) => Number(firstSeed) + index);
const runsWithLoss: Failures["operator"][] = [];
let setup: FilledCluster;

beforeAll(async () => {
  setup = await startFilledCluster("sequences", { entries: 1_500, length: 20_000 });
});
beforeEach(() => onTestFailed(() => printState(setup.cluster, setup.operator)));
afterAll(async () => {
  await setup?.client.stop();
  await setup?.cluster.remove();
  await setup?.operator.end();
});

test.each(["up", "down"] as const)("reports nothing after a single failure with the operator %s", async (operator) => {
  const outcome = await killInSequence(setup, { victims: [0], operator });
  expect(outcome).toMatchObject({ lostEntries: 0, reported: { status: "False" } });
});

test("reports no lost partitions after a split whose sides merged all entries", async () => {
  const pods = await setup.cluster.pods();
  onTestFailed(healNetwork);
  await splitNetwork(
    pods.map(({ status }) => [status.podIP!]),
    port.member,
  );
  const areAlone = async () => {
    const views = await Promise.all(
      pods.map(({ metadata }) => setup.cluster.view(metadata.name).catch(() => undefined)),
    );
    return views.every((view) => view?.uuids.length === 1) || undefined;
  };
  await until("three sides", areAlone, { timeoutMillis: 180_000, everyMillis: 1_000 });
  await healNetwork();
  const { lostEntries, reported } = await readOutcome(setup);
  console.log(JSON.stringify({ lostEntries, reported }));
  await repair(setup);
  expect(reported?.status === "True").toBe(lostEntries > 0);
});

test.each(seeds)("reports a certain loss exactly if a client misses entries, with seed %i", async (seed) => {
  const random = createRandom(seed);
  const first = random.pick([0, 1, 2]);
  const failures: Failures = {
    victims: [first, (first + random.pick([1, 2])) % 3],
    pauseMillis: random.pick([0, 200, 500, 1_000, 2_000, 5_000]),
    operator: seed % 3 === 0 ? "down" : "up",
  };
  const { lostEntries, reported } = await killInSequence(setup, failures);
  console.log(JSON.stringify({ seed, ...failures, lostEntries, reported }));
  if (lostEntries > 0) runsWithLoss.push(failures.operator);
  await repair(setup);
  expect(reported?.status === "True").toBe(lostEntries > 0);
});

test("the runs lost entries both with and without the operator", () => {
  expect(new Set(runsWithLoss)).toEqual(new Set(["up", "down"]));
});
