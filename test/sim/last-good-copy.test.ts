/** A save with a deadline goes ahead after a loss. These workloads check that the copy from before the loss outlives it. */

import { expect, test } from "vitest";
import { withNextEpoch } from "../../src/jetcluster/core/ledger/transition-helpers.ts";
import { clusterContext } from "../../src/jetcluster/core/model/cluster-context.ts";
import { planEffect } from "../../src/jetcluster/core/plan/step/build-effect-step.ts";
import { archiveMutants } from "./archive-mutants.ts";
import { backupMutants } from "./backup-mutants.ts";
import { exportObjects, replaceWithExport } from "./bucket-user-actions.ts";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { historyLane } from "./histories.ts";
import { invariants } from "./invariants/all.ts";
import { crashLane, faultFreeLane, mutationOptions } from "./lanes.ts";
import { lossWorkloads } from "./loss-workloads.ts";
import type { Planner } from "./operator.ts";
import { expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";
import { edit, isSteady, isStopped } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";

test.each(lossWorkloads)("$name", async (workload) => {
  const counters = new Counters();
  await expectLaneToPass(counters, "losses", () => faultFreeLane(firstSeed, [workload]));
  expect([counters.of("doubtful archive") > 0, counters.of("the lost job is back")]).toEqual([true, 1]);
});

test("tolerates an operator crash at any write between a loss and its restore", {
  timeout: testTimeoutMillis,
}, async () => {
  await expectLaneToPass(new Counters(), "crashes after a loss", () =>
    crashLane(firstSeed, lossWorkloads.slice(0, 1), 1, isFullRun ? 1 : 29),
  );
});

test("random histories keep the last good copy", { timeout: testTimeoutMillis }, async () => {
  await expectLaneToPass(new Counters(), "histories", () => historyLane(firstSeed, isFullRun ? 300 : 6));
});

test.each([
  "a save for deleted pods forgets the copy from before the loss",
  "the exported ledger of a running cluster decides which copy is restored",
])("random histories find that %s", { timeout: testTimeoutMillis }, async (name) => {
  const mutant = [...archiveMutants, ...backupMutants].find((each) => each.name === name)!;
  const { failures } = await historyLane(1, 60, mutationOptions(mutant));
  expect(failures.map(({ world }) => world.violation?.invariant)).toEqual([mutant.caughtBy]);
  expect((await historyLane(failures[0]!.seed, 1)).failures).toHaveLength(0);
});

test("a start that keeps writing the ledger while its archive is lost is detected", {
  timeout: testTimeoutMillis,
}, async () => {
  const workload: Workload = {
    name: "a stopped cluster is recreated on an empty volume, and started",
    spec: { replicas: 3 },
    acts: [
      edit({ suspend: true }, { when: isSteady }),
      exportObjects(isStopped),
      replaceWithExport({ objects: "all objects", volume: "an empty volume" }, isStopped),
      edit({ suspend: false }),
    ],
  };
  const options = { seed: firstSeed, faults: noFaults, invariants, restMillis: 60_000 };
  let writtenAt = 0;
  const plan =
    (real: Planner): Planner =>
    (observation) => {
      const step = real(observation);
      const context = clusterContext(observation);
      const hasFailed = step.kind === "blocked" && step.by.some(({ check }) => check === "RestoreFailed");
      if (!context.ledger || !hasFailed || context.now < writtenAt + 20_000) return step;
      writtenAt = context.now;
      return planEffect(context, { kind: "WriteLedger", ledger: withNextEpoch(context.ledger) }, "written again");
    };
  expect((await runSchedule(workload, { ...options, plan })).violation?.invariant).toBe("noWritesWhenIdle");
  expect((await runSchedule(workload, options)).violation).toBeUndefined();
});
