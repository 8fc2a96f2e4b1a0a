import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { type Lane, Tally } from "./lanes.ts";
import type { WriteOutcome } from "./model/client.ts";
import { moveWorkloads } from "./move-workloads.ts";
import type { Planner } from "./operator.ts";
import { planAsFirstRelease, planAsPreviousRelease } from "./released-planners.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { workloads } from "./workloads.ts";
import type { World } from "./world.ts";

/** One workload for each operation that can be in progress when the operator is replaced by another release. */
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

/** Crashes the operator at one write of a workload and continues with the other release. */
async function runWithReplacement(write: number, name: string, into: "upgrade" | "rollback", released: Planner) {
  const story = workloads.find((workload) => workload.name === name);
  if (!story) throw new RangeError(`no story is named "${name}"`);
  let isReplaced = false;
  const fateOf = (index: number): WriteOutcome => {
    if (index !== write) return "ok";
    isReplaced = true;
    return "crash-after";
  };
  const plan = (currentPlanner: Planner): Planner => {
    return (observation) => ((into === "upgrade") === isReplaced ? currentPlanner : released)(observation);
  };
  return { story, world: await runSchedule(story, { seed: firstSeed, faults: noFaults, invariants, fateOf, plan }) };
}

async function replacementLane(into: "upgrade" | "rollback", released: Planner): Promise<Lane> {
  const tally = new Tally();
  for (const name of workloadNames) {
    const baseline = await runWithReplacement(Number.POSITIVE_INFINITY, name, into, released);
    const { writesBeforeRest } = baseline.world;
    const every = isFullRun ? 1 : Math.ceil(writesBeforeRest / 5);
    for (
      let write = name === workloadNames[0] ? 0 : baseline.world.writesBeforeActs;
      write < writesBeforeRest;
      write += every
    ) {
      if (tally.full) return tally;
      const { story, world } = await runWithReplacement(write, name, into, released);
      tally.add(world, story, firstSeed, noFaults, `${into} at write ${write}`);
    }
  }
  return tally;
}

/**
 * Rolls back for three minutes to a release that does not support engine upgrades, starting at any write before the
 * restore ends. A later rollback would lose the list of jobs to resubmit, though not their state
 * (docs/decisions/0048-jobs-as-snapshots.md).
 */
async function temporaryRollbackLane(): Promise<Lane> {
  const tally = new Tally();
  const story = moveWorkloads.find(({ name }) => name === "upgrade: from 5.5")!;
  const options = { seed: firstSeed, faults: noFaults, invariants, restMillis: 60_000 };
  let restoredAt = 0;
  const onMoment = ({ ledger, writes }: World) => {
    if (ledger?.operation?.step === "Loaded") restoredAt = writes;
  };
  const baseline = await runSchedule(story, { ...options, onMoment });
  expect(restoredAt).toBeGreaterThan(baseline.writesBeforeActs);
  for (let write = baseline.writesBeforeActs; write < restoredAt && !tally.full; write += isFullRun ? 1 : 7) {
    let isReplaced = false;
    let until = 0;
    const fateOf = (index: number): WriteOutcome => {
      isReplaced ||= index === write;
      return index === write ? "crash-after" : "ok";
    };
    const plan =
      (currentPlanner: Planner): Planner =>
      (observation) => {
        if (isReplaced) until ||= observation.now + 180_000;
        return (observation.now < until ? planAsFirstRelease : currentPlanner)(observation);
      };
    tally.add(
      await runSchedule(story, { ...options, fateOf, plan }),
      story,
      firstSeed,
      noFaults,
      `rollback at write ${write}`,
    );
  }
  return tally;
}

describe("another operator release continues any operation in progress", () => {
  describe.each([
    { release: "the first release", planner: planAsFirstRelease },
    { release: "0.3.0", planner: planAsPreviousRelease },
  ])("with $release", { timeout: testTimeoutMillis }, ({ planner }) => {
    test.each(["upgrade", "rollback"] as const)("after the %s", (into) =>
      expectLaneToPass(new Counters(), `${into}s`, () => replacementLane(into, planner)),
    );
  });

  test(
    "completes an engine upgrade during which the operator was temporarily rolled back",
    { timeout: testTimeoutMillis },
    () => expectLaneToPass(new Counters(), "rollbacks in upgrades", temporaryRollbackLane),
  );
});
