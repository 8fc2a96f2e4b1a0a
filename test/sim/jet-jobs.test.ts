import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { faultKinds } from "./faults.ts";
import { jobExemptionMutants } from "./jetjob/exemption-mutants.ts";
import { calmJobLane, crashJobLane, detectJobMutant, runJobSchedule, stormJobLane } from "./jetjob/lanes.ts";
import { jetJobMutants } from "./jetjob/mutants.ts";
import { jobWorkloadNamed, jobWorkloads } from "./jetjob/workloads.ts";
import type { WriteOutcome } from "./model/client.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

/**
 * Storms that reach rare cases. In 528, a job that applied `startFrom` takes a snapshot after its rollback was dropped.
 * In 562, the engine is upgraded while a job that was never verified has a damaged snapshot. In 286, the copy for the
 * rollback of a `FromScratch` upgrade fails once. In 433, a loss is accepted while a stop waits for the job lock.
 * In 583, members are lost before a revision that could not start is rolled back.
 */
const rareSeeds = [286, 433, 528, 562, 583];
const consecutiveSeeds = Array.from({ length: isFullRun ? 1_000 : 6 }, (_, index) => firstSeed + index);
const stormSeeds = [...new Set([...consecutiveSeeds, ...rareSeeds])];
/** A crash before a write leaves nearly the same state as one after the previous write, so the short run omits it. */
const outcomes: readonly WriteOutcome[] = isFullRun
  ? ["crash-before", "crash-after", "response-lost", "held", "not-sent"]
  : ["crash-after"];

const requiredCases = [
  ...["Adopted", "JobFailed", "JobRestored", "Resubmitting", "RollbackUnavailable", "RolledBack", "StateReplaced"].map(
    (reason) => `JetJob event: ${reason}`,
  ),
  ...["ClusterBusy", "ClusterStopped", "NameInUse", "PreparationFailed", "StateLost", "WaitingForLock"].map(
    (reason) => `JetJob waits: ${reason}`,
  ),
  "wait: JobLockHeld",
];

describe("JetJobs in the simulation", { timeout: testTimeoutMillis }, () => {
  test("every workload ends as expected when there are no faults", async () => {
    const reached = new Counters();
    await expectLaneToPass(reached, "calm JetJobs", () => calmJobLane(firstSeed, jobWorkloads));
    expect(requiredCases.filter((name) => reached.of(name) === 0)).toEqual([]);
  });

  test.each(isFullRun ? ["deployment", "upgrade", "rollback"] : ["upgrade"])(
    "the operator can crash at any write or command of the %s",
    async (name) => {
      await expectLaneToPass(new Counters(), `crashes in the ${name}`, () =>
        crashJobLane(firstSeed, jobWorkloadNamed(name), outcomes),
      );
    },
  );

  test("random actions and faults keep all invariants, and every JetJob converges afterward", async () => {
    await expectLaneToPass(new Counters(), "JetJob storms", () => stormJobLane(stormSeeds));
  });

  test("a seed reproduces its schedule, even with all faults enabled", async () => {
    const run = () => runJobSchedule(jobWorkloadNamed("upgrade"), { seed: firstSeed, faults: new Set(faultKinds) });
    const first = await run();
    const second = await run();
    expect(second.base.trace).toEqual(first.base.trace);
    expect(second.base.timeline.events).toBe(first.base.timeline.events);
  });

  test.each([...jetJobMutants, ...Object.values(jobExemptionMutants).flat()])(
    "$caughtBy detects that $name",
    async (mutant) => {
      expect(await detectJobMutant(mutant)).toBe(mutant.caughtBy);
    },
  );
});
