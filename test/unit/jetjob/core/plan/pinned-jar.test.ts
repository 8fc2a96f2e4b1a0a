import { expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { naming } from "../../../../naming.ts";
import { blockerOf, created, failed, jar, nextStep } from "../job-fixture.ts";
import { commands, run, runUntil, settle } from "../run-planner.ts";
import { rollingBack, stable } from "../situations.ts";

const pinnedImage = `example.com/fraud@sha256:${"1".repeat(64)}`;
const deploying = runUntil("wait Preparing", created);
const pinned = settle({ ...deploying, helpers: deploying.helpers.map((helper) => ({ ...helper, pinnedImage })) });

/** Returns an upgrade whose preparation has found a jar with this checksum under the tag. */
function upgrade(from: JobObservation, tag: number, digit: string): JobObservation {
  const prepared = runUntil("wait WaitingForLock", from, { spec: { jar: { ...jar(tag), arguments: ["new"] } } });
  return runUntil("wait WaitingForLock", prepared, { preparation: { jarSha256: digit.repeat(64) } });
}

const warningsAndStops = (from: JobObservation) =>
  run(from).flatMap((one) => /RollbackUnavailable|^Suspend/.exec(nextStep(one))?.[0] ?? []);

test("rolls back by digest although the tag has new content", () => {
  const verifying = runUntil("wait Verifying", upgrade(pinned, 1, "b"));
  expect(planJob(runUntil("CreateHelper", verifying, { job: failed("boom") }))).toMatchObject({
    effect: { task: { program: { jar: { image: pinnedImage, sha256: "a".repeat(64) } } } },
  });
});

test("warns before the old job stops if the tag has new content and no digest is known", () => {
  expect(warningsAndStops(upgrade(stable, 1, "b"))).toEqual(["RollbackUnavailable", "Suspend"]);
});

test.each([
  ["the digest is known", upgrade(pinned, 1, "b")],
  ["the tag is new", upgrade(stable, 2, "b")],
  ["the content is the same", upgrade(stable, 1, "a")],
])("does not warn if %s", (_, observation) => {
  expect(warningsAndStops(observation)).toEqual(["Suspend"]);
});

const stuck = settle(rollingBack, { helperFailure: "another checksum" });

test("names the jar that a failed rollback needs", () => {
  expect(blockerOf(stuck).remedy).toEqual(naming(jar(1).image, "spec.jar"));
});

test("runs the tag's current content as a new revision once the spec is set back", () => {
  const reverted = runUntil("CreateHelper", stuck, { spec: { jar: jar(1) } });
  expect(planJob(reverted)).toHaveProperty("effect.task.program.jar", jar(1));
  const prepared = {
    preparation: { jobId: "new", vertices: ["count"], guarantee: "EXACTLY_ONCE", snapshotIntervalMillis: 1 },
  } as const;
  expect(commands(reverted, { engine: prepared })).toEqual(["Cancel", "Submit 3 from fraud.r2", "done"]);
  expect(commands(reverted, { engine: { ...prepared, statefulVertices: ["total"] } })).toEqual([
    "wait StateWouldBeDropped",
  ]);
});

test("rolls back a restart that has found new content under the tag", () => {
  const restart = { metadata: { annotations: { "jet-operator.io/restart-at": "1" } } };
  const prepared = runUntil("wait WaitingForLock", pinned, restart);
  const verifying = runUntil("wait Verifying", prepared, { preparation: { jarSha256: "b".repeat(64) } });
  expect(commands(verifying, { job: failed("boom") }).slice(-2)).toEqual(["Submit 1 from fraud.r2", "wait RolledBack"]);
});
