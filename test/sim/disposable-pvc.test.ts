import { describe, test } from "vitest";
import { killLane } from "./archive-lane.ts";
import { disposablePvcWorkloads } from "./bucket-workloads.ts";
import { Counters } from "./counters.ts";
import { crashLane, faultFreeLane, stormLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

describe("deletions with a bucket and whenDeleted: Delete", { timeout: testTimeoutMillis }, () => {
  test("converge when there are no faults", async () => {
    await expectLaneToPass(new Counters(), "calm deletions", () => faultFreeLane(firstSeed, disposablePvcWorkloads));
  });

  test("tolerate an operator crash at any write", async () => {
    await expectLaneToPass(new Counters(), "crashes around deletions", () =>
      crashLane(firstSeed, disposablePvcWorkloads, 1, isFullRun ? 4 : 61),
    );
  });

  test("tolerate the loss of any component at any step while the bucket is down", async () => {
    await expectLaneToPass(new Counters(), "kills around deletions", () =>
      killLane(firstSeed, ["disposable PVC: an outage"], isFullRun ? 11 : 211),
    );
  });

  // In 94, the only copy is on the PVC and unrecorded. In 199, the next JetCluster appears while a save terminates.
  test.each([94, 199])("converge in the rare storm %i", async (seed) => {
    await expectLaneToPass(new Counters(), "a rare storm", () => stormLane(seed, 1, disposablePvcWorkloads));
  });

  test("keep all invariants under random faults and converge afterward", async () => {
    await expectLaneToPass(new Counters(), "storms around deletions", () =>
      stormLane(firstSeed, isFullRun ? 200 : 4, disposablePvcWorkloads),
    );
  });
});
