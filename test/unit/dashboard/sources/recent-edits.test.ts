import { expect, test } from "vitest";
import type { JetJob } from "../../../../src/api/jetjob/jet-job.ts";
import { createRecentEdits } from "../../../../src/dashboard/sources/recent-edits.ts";
import { findJetJobObstacles } from "../../../../src/views/jet-job-summaries.ts";
import { jetJob } from "../../cli/jetjob/job-fixture.ts";

const seen = jetJob("fraud");
const edited = (generation: number, uid = seen.metadata.uid) => ({
  ...seen,
  metadata: { ...seen.metadata, generation, uid },
});

/** Watches the versions at their seconds, and returns whether the last one is reported at the given second. */
function isReportedAt(second: number, versions: readonly (readonly [number, JetJob])[]): boolean {
  let now = 0;
  let previous: JetJob | undefined;
  const edits = createRecentEdits(() => now * 1_000);
  for (const [at, object] of versions) {
    now = at;
    edits.record(
      previous ? { type: "updated", object, previous, initial: false } : { type: "added", object, initial: true },
    );
    previous = object;
  }
  now = second;
  return findJetJobObstacles(edits.assumeSeen(previous!)).some(({ check }) => check === "NotSeenByOperator");
}

test("an edit is reported only if the operator has not seen it for half a minute", () => {
  const versions = [
    [0, seen],
    [100, edited(4)],
  ] as const;
  expect([isReportedAt(129, versions), isReportedAt(131, versions)]).toEqual([false, true]);
});

test("further edits do not extend that time", () => {
  const versions = [
    [0, seen],
    [100, edited(4)],
    [120, edited(5)],
  ] as const;
  expect([isReportedAt(129, versions), isReportedAt(131, versions)]).toEqual([false, true]);
});

test("an edit of unknown age is reported at once", () => {
  expect(
    isReportedAt(1, [
      [0, edited(4)],
      [1, edited(5)],
    ]),
  ).toBe(true);
  expect(
    isReportedAt(1, [
      [0, seen],
      [1, edited(4, "successor")],
    ]),
  ).toBe(true);
});
