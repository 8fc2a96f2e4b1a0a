import { describe, expect, test } from "vitest";
import { killLane } from "./archive-lane.ts";
import { Counters } from "./counters.ts";
import { crashLane, faultFreeLane, stormLane } from "./lanes.ts";
import { jobResubmittedCounter } from "./move-user-actions.ts";
import { moveWorkloads } from "./move-workloads.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

describe("minor version upgrades and restores from a bucket in the simulation", { timeout: testTimeoutMillis }, () => {
  test("every workload ends with all jobs and maps when there are no faults", async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "calm moves", () => faultFreeLane(firstSeed, moveWorkloads));
    expect(counters.of(jobResubmittedCounter)).toBe(2 + 3 + 3 + 3 + 2);
  });

  test("tolerates an operator crash at any write", async () => {
    await expectLaneToPass(new Counters(), "crashes in moves", () =>
      crashLane(firstSeed, moveWorkloads, isFullRun ? 3 : 1, isFullRun ? 1 : 28),
    );
  });

  test("a migration keeps all invariants under random faults and converges afterward", async () => {
    const migrations = moveWorkloads.filter(({ name }) => name.startsWith("migration:"));
    await expectLaneToPass(new Counters(), "storms in migrations", () =>
      stormLane(firstSeed, isFullRun ? 200 : 4, migrations),
    );
  });

  test("tolerates a kill of the operator, or of the pod that saves, downloads or restores, at any step", async () => {
    const names = moveWorkloads.map(({ name }) => name);
    for (const victim of ["operator", "the archive's"]) {
      await expectLaneToPass(new Counters(), `kills in moves: ${victim}`, () =>
        killLane(firstSeed, names, isFullRun ? 1 : 82, victim),
      );
    }
  });
});
