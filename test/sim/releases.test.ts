import { test } from "vitest";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { type Lane, Tally } from "./lanes.ts";
import type { WriteOutcome } from "./model/client.ts";
import type { Planner } from "./operator.ts";
import { planAsFirstRelease, planAsPreviousRelease } from "./released-planners.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { workloads } from "./workloads.ts";

/** One workload for each operation that can be in progress when the operator is upgraded. */
const workloadNames: readonly string[] = [
  "form three",
  "grow under jobs",
  "shrink under jobs",
  "shrink with jobs suspended",
  "roll",
  "stop and start",
  "restart for a cluster-wide key",
  "deleted gracefully and recreated",
  "split, jobs of the smaller side suspended",
  "archive: stop and start",
  "archive: restart for another backup count",
  "archive: deleted and recreated",
];

/** Crashes the operator at one write of a workload and continues with today's planner. */
async function runWithReplacement(write: number, name: string, released: Planner) {
  const story = workloads.find((workload) => workload.name === name);
  if (!story) throw new RangeError(`no story is named "${name}"`);
  let isReplaced = false;
  const fateOf = (index: number): WriteOutcome => {
    if (index !== write) return "ok";
    isReplaced = true;
    return "crash-after";
  };
  const plan = (currentPlanner: Planner): Planner => {
    return (observation) => (isReplaced ? currentPlanner : released)(observation);
  };
  return { story, world: await runSchedule(story, { seed: firstSeed, faults: noFaults, invariants, fateOf, plan }) };
}

async function replacementLane(released: Planner): Promise<Lane> {
  const tally = new Tally();
  for (const name of workloadNames) {
    const baseline = await runWithReplacement(Number.POSITIVE_INFINITY, name, released);
    const { writesBeforeRest } = baseline.world;
    const every = isFullRun ? 1 : Math.ceil(writesBeforeRest / 5);
    for (
      let write = name === workloadNames[0] ? 0 : baseline.world.writesBeforeActs;
      write < writesBeforeRest;
      write += every
    ) {
      if (tally.full) return tally;
      const { story, world } = await runWithReplacement(write, name, released);
      tally.add(world, story, firstSeed, noFaults, `upgrade at write ${write}`);
    }
  }
  return tally;
}

test.each([
  { release: "the first release", planner: planAsFirstRelease },
  { release: "0.3.0", planner: planAsPreviousRelease },
])("an upgrade from $release continues any operation in progress", { timeout: testTimeoutMillis }, ({ planner }) =>
  expectLaneToPass(new Counters(), "upgrades", () => replacementLane(planner)),
);
