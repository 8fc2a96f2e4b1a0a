import { describe, expect, test } from "vitest";
import { Counters } from "./counters.ts";
import { noFaults } from "./faults.ts";
import { historyMutants } from "./jetjob/histories/mutants.ts";
import { type History, randomHistory, runHistory } from "./jetjob/histories/run-history.ts";
import {
  applyAgain,
  applyOnlyProgram,
  applyProgram,
  deleteObject,
  rollBack,
  type Step,
  suspendCluster,
} from "./jetjob/histories/steps.ts";
import { Tally } from "./lanes.ts";
import { expectLaneToPass } from "./report.ts";
import { firstSeed, isFullRun, testTimeoutMillis } from "./settings.ts";

/** Runs the histories, and returns the programs that have committed output in the last one. */
async function expectToPass(name: string, histories: readonly History[], reached = new Counters()): Promise<string> {
  let programs = "";
  await expectLaneToPass(reached, name, async () => {
    const tally = new Tally();
    for (const history of histories) {
      if (tally.full) break;
      const world = await runHistory(history);
      tally.add(world.base, { name }, history.seed, noFaults);
      const jobs = world.histories.get("a")?.jobs ?? [];
      programs = jobs.flatMap(({ program, hasCommitted }) => (hasCommitted ? program : [])).join(" ");
    }
    return tally;
  });
  return programs;
}

const searchedSeeds = 200;

const requiredCases = [
  ...["onlyNamedPrograms", "backlogGoesToEdit", "keptCanBeReturnedTo", "deletedStartsClean", "copyAppliedWhole"].map(
    (name) => `checked: ${name}`,
  ),
  ...["PositionMoved", "Retained", "RolledBack", "StateReplaced"].map((reason) => `JetJob event: ${reason}`),
  "person: runs a printed command",
];

describe("a user's histories in the simulation", { timeout: testTimeoutMillis }, () => {
  test.each<[string, Step[], string]>([
    [
      "a rollback after two failed upgrades returns to the program and the state before the successful one",
      [applyProgram("healthy_2"), applyProgram("incompatible_3"), applyProgram("unloadable_4"), rollBack("previous")],
      "healthy_1 healthy_2 healthy_2 healthy_2 healthy_1",
    ],
    [
      "a deleted program stays suspended while its successor is refused",
      [
        deleteObject("JetJob"),
        applyProgram("renamed_2"),
        applyAgain,
        applyAgain,
        applyAgain,
        applyProgram("healthy_3"),
      ],
      "healthy_1 healthy_3",
    ],
    [
      "another main class takes over no position unasked",
      [deleteObject("JetJob"), applyProgram("healthy_2_Other")],
      "healthy_1 healthy_2_Other",
    ],
    [
      "neither a new cluster nor a rollback starts a deleted program",
      [deleteObject("JetCluster"), deleteObject("JetJob"), applyProgram("incompatible_2"), applyProgram("healthy_3")],
      "healthy_1 healthy_3",
    ],
    [
      "an edit while the cluster is stopped takes over the backlog",
      [suspendCluster(true), applyOnlyProgram("healthy_2"), suspendCluster(false)],
      "healthy_1 healthy_2",
    ],
    [
      "the same manifests start after everything was deleted",
      [deleteObject("JetCluster"), deleteObject("JetJob"), deleteObject("PVC"), applyAgain],
      "healthy_1 healthy_1",
    ],
    [
      "the status leads out of a stopped cluster whose PVC was deleted",
      [suspendCluster(true), deleteObject("PVC")],
      "healthy_1 healthy_1",
    ],
  ])("%s", async (name, steps, programs) => {
    expect(await expectToPass(name, [{ seed: firstSeed, steps }])).toBe(programs);
  });

  test("generated histories keep the manual's promises", async () => {
    const reached = new Counters();
    const histories = Array.from({ length: isFullRun ? 2_000 : 24 }, (_, index) => randomHistory(firstSeed + index));
    await expectToPass("generated histories", histories, reached);
    expect(requiredCases.filter((name) => reached.of(name) === 0)).toEqual([]);
  });

  test.each(historyMutants)("$only finds that $name", async ({ name: _, seed: first, ...mutation }) => {
    let found: string | undefined;
    for (let seed = first; seed < first + searchedSeeds && found === undefined; seed++) {
      const { violation } = (await runHistory(randomHistory(seed), mutation)).base;
      // A history that also fails without the mutation proves nothing.
      if (violation && !(await runHistory(randomHistory(seed), { only: mutation.only })).base.violation)
        found = violation.invariant;
    }
    expect(found).toBe(mutation.only);
  });
});
