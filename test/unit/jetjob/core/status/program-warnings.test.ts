import { describe, expect, test } from "vitest";
import type { JobObservation, Preparation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { programWarnings } from "../../../../../src/jetjob/core/status/program-warnings.ts";
import { created, edit, jar } from "../job-fixture.ts";
import { run, runUntil, settle } from "../run-planner.ts";

function warnings(prepared: JobObservation) {
  return run(prepared).flatMap((observation) => {
    const step = planJob(observation);
    return step.kind === "effect" ? programWarnings(observation, step.effect) : [];
  });
}

test.each([
  [["shop.Key"], true, [{ reason: "MembersUnpatched", message: expect.stringMatching(/JobsProtected.*shop\.Key/) }]],
  [["shop.Key"], false, []],
  [[], true, []],
])(
  "the warnings for the classes %j, if members lack the patch: %s",
  (compactClasses, lacksJobClassesPatch, expected) => {
    const prepared = run(created).find(({ engine }) => engine.known && engine.preparation !== undefined)!;
    const edits = { preparation: { compactClasses }, cluster: { lacksJobClassesPatch } };
    expect(warnings(edit(prepared, edits))).toMatchObject(expected);
  },
);

describe("stateful stages without names", () => {
  const unnamed = ["map-stateful-keyed", "map-stateful-keyed-2"];

  function prepare(first: JobObservation, stages: readonly string[], rest: Partial<Preparation> = {}) {
    const prepared = run(first).find(({ engine }) => engine.known && engine.preparation !== undefined)!;
    const usual = (prepared.engine.known && prepared.engine.preparation?.vertices) || [];
    const shape = Object.fromEntries(stages.map((name) => [name, {}]));
    return edit(prepared, { preparation: { vertices: [...usual, ...stages], shape, ...rest } });
  }
  const upgrade = (before: readonly string[]) =>
    runUntil("wait Preparing", settle(prepare(created, before)), { spec: { jar: jar(2) } });

  test("are reported once when they first appear", () => {
    const message = expect.stringContaining('"map-stateful-keyed", "map-stateful-keyed-2"');
    const expected = [{ type: "Warning", reason: "StagesAmbiguous", message }];
    expect(warnings(prepare(created, unnamed))).toEqual(expected);
    expect(warnings(prepare(upgrade([]), unnamed))).toEqual(expected);
    expect(warnings(prepare(upgrade(unnamed), unnamed))).toEqual([]);
  });

  test("are not reported if they cannot exchange their state", () => {
    expect(warnings(prepare(created, ["map-stateful-keyed", "sliding-window"]))).toEqual([]);
    expect(warnings(prepare(created, ["step-1", "step-2", "top", "top-10"]))).toEqual([]);
    expect(warnings(prepare(created, unnamed, { guarantee: "NONE" }))).toEqual([]);
  });
});
