import { describe, expect, test } from "vitest";
import { killLane } from "./archive-lane.ts";
import { Counters } from "./counters.ts";
import { expectLaneToPass } from "./report.ts";
import { requiredKillCases } from "./required-cases.ts";
import { firstSeed, isFullRun, killWorkloadNames, testTimeoutMillis } from "./settings.ts";

/** These tests have their own file so that they run in parallel with the others. */
describe("the operator in the simulation", () => {
  test("restores all state after any component is killed at any step of a save or a restore", {
    timeout: testTimeoutMillis,
  }, async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "kills around archives", () =>
      killLane(firstSeed, killWorkloadNames, isFullRun ? 1 : 29),
    );
    expect(requiredKillCases.filter((name) => counters.of(name) === 0)).toEqual([]);
  });
});
