import { afterAll, describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { crashLane, faultFreeLane, stormLane } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { requiredCases, requiredStormCases } from "./required-cases.ts";
import { firstSeed, isFullRun, killWorkloadNames, testTimeoutMillis } from "./settings.ts";
import { workloads } from "./workloads.ts";

/** The number of seeds. Each seed picks one workload, which is the same on every machine. */
const stormCount = isFullRun ? 2_000 : 45;
const reached = new Counters();

describe("the operator in the simulation", () => {
  test("every workload converges to its spec when there are no faults", { timeout: testTimeoutMillis }, async () => {
    for (const seed of isFullRun ? [firstSeed, firstSeed + 1] : [firstSeed]) {
      await expectLaneToPass(reached, "calm", () => faultFreeLane(seed));
    }
  });

  test("tolerates an operator crash at any write of a stop with an archive and of the following start", {
    timeout: testTimeoutMillis,
  }, async () => {
    const selectedWorkloads = workloads.filter((workload) => killWorkloadNames.includes(workload.name));
    expect(selectedWorkloads).toHaveLength(killWorkloadNames.length);
    await expectLaneToPass(reached, "crashes around archives", () =>
      crashLane(firstSeed, selectedWorkloads, isFullRun ? 3 : 1, isFullRun ? 1 : 7),
    );
  });

  test("keeps all invariants under random faults and converges afterward", { timeout: testTimeoutMillis }, async () => {
    await expectLaneToPass(reached, "storms", () => stormLane(firstSeed, stormCount));
  });

  test("reaches every effect and every reason", () => {
    expect([...requiredCases, ...requiredStormCases].filter((name) => reached.of(name) === 0)).toEqual([]);
  });
});

afterAll(() => {
  console.log(
    reached
      .entries()
      .map(([name, times]) => `${String(times).padStart(8)} ${name}`)
      .join("\n"),
  );
});
