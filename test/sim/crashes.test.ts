import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { crashLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { workloads } from "./workloads.ts";

/** These tests have their own file so that they run in parallel with the others. */
describe("the operator in the simulation", () => {
  test("continues in a new process after a crash at any write", { timeout: testTimeoutMillis }, async () => {
    const selectedWorkloads = workloads.filter((workload) => crashWorkloadNames.includes(workload.name));
    expect(selectedWorkloads).toHaveLength(crashWorkloadNames.length);
    await expectLaneToPass(new Counters(), "crashes", () =>
      crashLane(firstSeed, selectedWorkloads, isFullRun ? 3 : 1, isFullRun ? 1 : 8),
    );
  });
});

/** At least one workload for each operation. */
const crashWorkloadNames: readonly string[] = [
  "another size while forming",
  "grow and undo it",
  "shrink with jobs suspended",
  "shrink that refreshes a job's quorum",
  "roll",
  "stop and start",
  "stop and revert",
  "restart for a cluster-wide key",
  "scaled up manually",
  "StatefulSet orphaned",
  "StatefulSet deleted, the loss acknowledged",
  "deleted gracefully",
  "deleted gracefully and recreated",
  "surplus claims deleted",
  "a lost master, job without auto-scaling",
  "split into three, all of them smaller sides",
];
