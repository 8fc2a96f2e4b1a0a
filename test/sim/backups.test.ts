import { describe, expect, test } from "vitest";
import { killLane } from "./archive-lane.ts";
import { backupWorkloads } from "./backup-workloads.ts";
import { Counters } from "./counters.ts";
import { crashLane, faultFreeLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { smallVolumeWorkloads } from "./small-volume-workloads.ts";

const workloadName = "backup: total loss at any time, and the user restores";

/**
 * These tests have their own file so that they run in parallel with the others. They also have their own list of
 * workloads, because adding to the main list would change the workload that each seed picks for a storm.
 */
describe("backups of a running cluster in the simulation", () => {
  test("every workload converges to its spec when there are no faults", { timeout: testTimeoutMillis }, async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "calm backups", () => faultFreeLane(firstSeed, backupWorkloads));
    expect(counters.of("person: goes back to the archive")).toBeGreaterThan(0);
  });

  test("a small volume has room for each save that LosslessReady promises", {
    timeout: testTimeoutMillis,
  }, async () => {
    const counters = new Counters();
    await expectLaneToPass(counters, "small volumes", () => faultFreeLane(firstSeed, smallVolumeWorkloads));
    // Only the requested backup may prevent a stop, and the user enlarges the volume once it has.
    expect(counters.of("person: enlarges the volume")).toBe(1);
  });

  test("tolerates an operator crash at any write around a backup and a loss", {
    timeout: testTimeoutMillis,
  }, async () => {
    const selectedWorkloads = backupWorkloads.filter(({ name }) => name === workloadName);
    await expectLaneToPass(new Counters(), "crashes around backups", () =>
      crashLane(firstSeed, selectedWorkloads, isFullRun ? 3 : 1, isFullRun ? 1 : 28),
    );
  });

  test("restores the newest good backup after any component is killed at any step of a backup", {
    timeout: testTimeoutMillis,
  }, async () => {
    await expectLaneToPass(new Counters(), "kills around backups", () =>
      killLane(firstSeed, [workloadName], isFullRun ? 1 : 58),
    );
  });
});
