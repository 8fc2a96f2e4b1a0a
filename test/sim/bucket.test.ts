import { describe, expect, test } from "vitest";
import { bucketWorkloads, canceledRestore } from "./bucket-workloads.ts";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { crashLane, faultFreeLane, stormLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

describe("restores by name and from exported objects in the simulation", { timeout: testTimeoutMillis }, () => {
  test.each(bucketWorkloads.map((each) => [each.name, each] as const))("%s", async (_, workload) => {
    for (let seed = firstSeed; seed < firstSeed + (isFullRun ? 10 : 1); seed++) {
      const counters = new Counters();
      await expectLaneToPass(counters, workload.name, () => faultFreeLane(seed, [workload]));
      expect(counters.of("restore of an earlier state")).toBeGreaterThan(0);
    }
  });

  test.each(["a second writer", "a damaged upload", "the bucket refuses"])(
    "the status names the skip for %s",
    async (name) => {
      const workload = bucketWorkloads.find((each) => each.name === `export: ${name}`)!;
      const { cluster } = await runSchedule(workload, { seed: firstSeed, faults: noFaults, invariants, restMillis: 0 });
      expect(cluster?.status?.lastRestore?.skipped).toBeDefined();
    },
  );

  test.each([undefined, "Preparing", "Quiescing"])(
    "a restore that is canceled at the step %s stops no member",
    async (step) => {
      const { ledger } = await runSchedule(canceledRestore(step), {
        seed: firstSeed,
        faults: noFaults,
        invariants,
        restMillis: 0,
      });
      expect(ledger?.canceledRestore).toBeUndefined();
      expect(ledger?.lastOperation?.kind).not.toBe("Start");
    },
  );

  test("restores by name and recoveries from the bucket alone keep all invariants under random faults", async () => {
    const selectedWorkloads = bucketWorkloads.filter(({ name }) => /^(by name|bucket alone):/.test(name));
    await expectLaneToPass(new Counters(), "storms around recoveries", () =>
      stormLane(firstSeed, isFullRun ? 200 : 4, selectedWorkloads),
    );
  });

  test("tolerates an operator crash at any write", async () => {
    await expectLaneToPass(new Counters(), "crashes around exports", () =>
      crashLane(firstSeed, bucketWorkloads.slice(0, 2), 1, isFullRun ? 1 : 61),
    );
  });
});
