import { describe, expect, test } from "vitest";
import { importedSnapshotName } from "../../src/jetjob/core/model/imported-state.ts";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { clearMap, fillMap, kills, promote, withdrawPromotion } from "./jetjob/histories/promotions.ts";
import { type History, type Mutation, runHistory } from "./jetjob/histories/run-history.ts";
import { deleteObject, type Step } from "./jetjob/histories/steps.ts";
import { backupOf, readLookup } from "./jetjob/imports.ts";
import type { JobWorld } from "./jetjob/job-world.ts";
import { instead, seeing } from "./jetjob/mutants.ts";
import { Tally } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

const moments = Array.from({ length: isFullRun ? 100 : 9 }, (_, index) => index * (isFullRun ? 0.25 : 2.5));

const onlyCluster: Step = {
  message: "creates only the cluster",
  act: ({ world, manifests }) => world.base.createCluster(manifests.JetCluster),
};

/** Every other history promotes to a cluster without the JetJob. */
const interrupted = (...steps: Step[]): History[] =>
  moments.map((seconds, index) => ({
    seed: firstSeed + index,
    ...(index % 2 === 1 && { first: onlyCluster }),
    steps: [{ ...promote("1"), seconds }, ...steps],
  }));

function expectAppliedOnce(world: JobWorld): void {
  const history = world.histories.get("a");
  const side = world.base.engine.largest;
  const backup = history && backupOf(history.committed);
  expect(side && readLookup(side)).toEqual({ backup, isWhole: true });
  expect(history?.jetJob.status?.startFrom).toMatchObject({
    result: "Applied",
    copy: expect.stringContaining(`backup-${backup}-`),
  });
  expect(side?.maps.exportedSnapshots.filter((name) => name.includes(".copy."))).toEqual([]);
}

describe("a start from a copy in the simulation", { timeout: testTimeoutMillis }, () => {
  test.each(["operator", "member"] as const)("is applied once and whole, whenever the %s is killed", async (victim) => {
    await expectLaneToPass(new Counters(), victim, async () => {
      const tally = new Tally();
      for (const history of interrupted(kills[victim], promote("1", "renamed"))) {
        const world = await runHistory(history);
        tally.add(world.base, { name: victim }, history.seed, noFaults);
        if (!world.base.violation) expectAppliedOnce(world);
      }
      return tally;
    });
  });

  test("rolls back if a client writes to the map between the check and the load", async () => {
    for (const history of interrupted(fillMap).filter(({ first }) => !first)) {
      const { base, histories } = await runHistory(history);
      expect(base.violation).toBeUndefined();
      if (histories.get("a")?.jetJob.status?.lastError?.message.includes("has other entries")) return;
    }
    expect.fail("no history has rolled back");
  });

  const recreated = (): History[] =>
    Array.from({ length: 60 }, (_, index) => ({
      seed: firstSeed + index,
      first: onlyCluster,
      steps: [{ ...promote("1"), seconds: 9 + (index % 8) }, deleteObject("JetJob"), withdrawPromotion],
    }));
  const withdrawn = (): History[] =>
    Array.from({ length: 60 }, (_, index) => ({
      seed: firstSeed + index,
      first: onlyCluster,
      steps: [{ ...promote("1"), seconds: 9 + (index % 8) }, { ...kills.member, seconds: 5 }, withdrawPromotion],
    }));
  const plain: History[] = [{ seed: firstSeed, steps: [promote("1"), clearMap, promote("1", "renamed")] }];

  test.each<[string, Mutation, History[]]>([
    [
      "an edit of the field applies it again",
      {
        only: "exactlyOnce",
        planJob: seeing(({ jetJob, ledger }) =>
          ledger.imported?.snapshot === importedSnapshotName(jetJob)
            ? {}
            : { ledger: { ...ledger, usedStartFrom: [], job: ledger.job && { ...ledger.job, startFrom: undefined } } },
        ),
      },
      plain,
    ],
    [
      "the job is submitted before its maps are loaded",
      {
        only: "copyAppliedWhole",
        planJob: seeing(
          ({ ledger, ledger: { rollout } }) =>
            rollout?.import?.members && {
              ledger: { ...ledger, rollout: { ...rollout, import: { ...rollout.import, task: "load" } } },
            },
        ),
      },
      plain,
    ],
    [
      "the maps come from a newer copy than the state",
      {
        only: "copyAppliedWhole",
        planJob: instead((_, step) => {
          if (step.kind !== "effect" || step.effect.kind !== "CreateHelper" || step.effect.task.task !== "load")
            return step;
          const { task } = step.effect;
          return {
            ...step,
            effect: { ...step.effect, task: { ...task, imported: { ...task.imported, copy: undefined } } },
          };
        }),
      },
      plain,
    ],
    [
      "another start follows an interrupted load unasked",
      {
        only: "copyAppliedWhole",
        planJob: seeing(
          ({ ledger, ledger: { imported } }) =>
            imported && { ledger: { ...ledger, imported: { ...imported, maps: undefined } } },
        ),
      },
      withdrawn(),
    ],
    [
      "a JetJob starts unasked on the load of a deleted one",
      {
        only: "copyAppliedWhole",
        planJob: seeing(({ cluster }) => cluster && { cluster: { ...cluster, unfinishedLoads: [] } }),
      },
      recreated(),
    ],
  ])("finds that %s", async (_, mutation, histories) => {
    for (const history of histories) {
      const { violation } = (await runHistory(history, mutation)).base;
      if (!violation) continue;
      expect(violation.invariant).toBe(mutation.only);
      expect((await runHistory(history)).base.violation).toBeUndefined();
      return;
    }
    expect.fail("no history has shown the mutation");
  });
});
