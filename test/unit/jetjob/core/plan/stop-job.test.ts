import { expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { naming } from "../../../../naming.ts";
import { blockerOf, type Change, discarded, edit, jar, ledgerOf, nextStep } from "../job-fixture.ts";
import { commands, settle } from "../run-planner.ts";
import { canceling, copying, edited, prepared, stable, upgraded } from "../situations.ts";

const late: Change = { job: { snapshotDelay: "Late" } };
const blocked: Change = { job: { snapshotDelay: "Blocked" } };
const hanging: Change = { job: { status: "COMPLETING", snapshotDelay: "Blocked" } };
const forced: Change = { job: { status: "SUSPENDED", snapshotDelay: "Late" } };
const suspended = edit(stable, { spec: { suspend: true } });
const replacement = ["Cancel", "Submit 2 from fraud.r2", "done"];

test("replaces a blocked job from its last snapshot, and reports what may be repeated", () => {
  expect(commands(edited, blocked)).toEqual(["SuspendForcefully", ...replacement]);
  expect(ledgerOf(settle(edited, blocked)).lastError?.message).toEqual(naming("2026-01-01T12:00:00.000Z", "repeat"));
});

test("replaces a blocked job without a snapshot from the copy that it started from", () => {
  const sent = commands(upgraded, blocked, { details: { snapshot: undefined }, spec: { jar: jar(3) } });
  expect(sent.slice(0, 3)).toEqual(["SuspendForcefully", "Cancel", "Submit 3 from fraud.r2"]);
});

test("asks before it replaces a blocked job whose state is in no known snapshot", () => {
  expect(commands(edited, blocked, { details: { snapshot: undefined } })).toEqual(["wait NoGuarantee"]);
});

test("waits for a late snapshot without the lock and without a request", () => {
  expect(commands(prepared, late)).toEqual(["wait Suspending"]);
  expect(ledgerOf(settle(prepared, late)).rollout?.lock).toBeUndefined();
  expect(commands(suspended, late)).toEqual(["wait Suspending"]);
});

test("forces a suspension only on versions on which that is safe", () => {
  expect(commands(suspended, blocked)).toEqual(["SuspendForcefully", "done"]);
  expect(commands(suspended, blocked, { cluster: { version: "5.2.5" } })).toEqual(["Suspend", "done"]);
});

test("leaves a blocked job alone while nothing waits for it", () => {
  expect([blocked, hanging].map((change) => nextStep(edit(stable, change)))).toEqual(["done", "wait JobNotRunning"]);
});

test.each<[string, JobObservation, string[]]>([
  ["before an upgrade", prepared, replacement],
  ["during the copy", copying, replacement],
  ["for a suspension", suspended, ["done"]],
  ["for a deletion", edit(settle(stable, { spec: discarded.spec }), discarded), ["Cancel", "done"]],
])("ends a hanging job %s", (_, observation, expected) => {
  expect(nextStep(edit(observation, hanging))).toBe("CreateHelper SuspendingForcefully");
  const waiting = settle(observation, hanging);
  expect(commands(waiting, forced)).toEqual(expected);
  expect(settle(waiting, forced).helpers.map(({ task }) => task)).not.toContain("force");
});

test.each<[string, Change]>([
  ["4.5.4", { cluster: { version: "4.5.4" } }],
  ["5.8.0", { cluster: { version: "5.8.0" } }],
  ["resourceUpload", { cluster: { refusesUploads: true } }],
  ["quota", { helperFailure: "exceeded quota" }],
  ["fraud-force-0", { seconds: 121 }],
])("releases the lock and names the cause if the job keeps hanging: %s", (cause, change) => {
  for (const observation of [copying, canceling]) {
    const waiting = settle(observation, hanging);
    expect(ledgerOf(waiting).rollout?.lock).toBeDefined();
    const givenUp = settle(waiting, change);
    expect(ledgerOf(givenUp).rollout?.lock).toBeUndefined();
    expect(blockerOf(givenUp)).toMatchObject({ observed: naming(cause), remedy: naming("delete the pod") });
  }
});

test("keeps the copy while a cancellation hangs", () => {
  const givenUp = settle(canceling, hanging, { cluster: { refusesUploads: true } });
  expect(ledgerOf(givenUp).copies).toEqual(ledgerOf(canceling).copies);
});

test("replaces a pod that has failed", () => {
  const retried = settle(settle(suspended, hanging), { helperFailure: "evicted", seconds: 181 });
  expect(retried.helpers.at(-1)).toMatchObject({ task: "force", failure: undefined, createdAt: retried.now });
});
