import { expect, test } from "vitest";
import { startFromPatch } from "../../../../../src/api/jetjob/start-from.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { blockerOf, type Change, created, failed, jar, sql } from "../job-fixture.ts";
import { commands, settle } from "../run-planner.ts";
import { rolledBack, stable, upgraded } from "../situations.ts";

const fail = (running: JobObservation, lastInputRevision?: number) =>
  settle(running, { job: failed("boom"), status: { flow: lastInputRevision ? { lastInputRevision } : {} } });
const patchOf = (failing: JobObservation) =>
  JSON.parse(/--patch='(.*)'/.exec(blockerOf(failing).command ?? "")?.[1] ?? "{}").spec;
const upgrade = (from: NonNullable<Change["spec"]>, to: NonNullable<Change["spec"]>) =>
  settle(settle(created, { spec: from }), { spec: to });
const startFrom = { snapshot: "fraud.r2", token: "undo-revision-2" };
const aDay = { seconds: 25 * 3_600 };

test("a revision that fails on its first input gets a command that restores the program and the state", () => {
  const failing = fail(upgraded, 1);
  expect(patchOf(failing)).toEqual({ jar: { image: jar(1).image }, startFrom: startFromPatch(startFrom) });
  expect(commands(failing, { spec: { jar: jar(1), startFrom } })).toContain("Submit 3 from fraud.r2");
});

test("the patch removes what the revision has added", () => {
  const added = { ...sql("a"), config: { snapshotIntervalSeconds: 1 }, pod: { env: [{ name: "A", value: "b" }] } };
  expect(patchOf(fail(upgrade({}, added)))).toEqual({ jar: jar(1), sql: null, config: null, pod: { env: null } });
});

test("the patch has the checksum of an uploaded JAR", () => {
  const uploaded = (digits: string) => ({ jar: { upload: "fraud.jar", sha256: digits.repeat(16) } });
  expect(patchOf(fail(upgrade(uploaded("9eb0"), uploaded("f4e2"))))).toEqual({ jar: { sha256: "9eb0".repeat(16) } });
});

test("the current state is kept if the copy has expired, or if input may have gone uncounted", () => {
  expect(patchOf(fail(settle(upgraded, aDay), 1))).toEqual({ jar: { image: jar(1).image } });
  expect(patchOf(fail(upgraded))).toEqual({ jar: { image: jar(1).image } });
});

test.each([
  ["has processed input", () => fail(upgraded, 2)],
  ["is the first", () => fail(stable)],
  ["runs again after a rollback", () => fail(settle(rolledBack, { spec: { jar: jar(1) } }))],
  [
    "has returned to the previous program",
    () => fail(settle(fail(upgraded, 1), { spec: { jar: jar(1), startFrom } }), 1),
  ],
])("nothing is offered for a revision that %s", (_, failing) => {
  expect(blockerOf(failing())).toMatchObject({ check: "JobFailed", remedy: expect.not.stringContaining("roll") });
});

test.each([
  ["has a variable's value", { pod: { env: [{ name: "LOGIN", value: "hunter2" }] } }],
  ["has a password", { jar: { ...jar(1), arguments: ["--password", "hunter2"] } }],
  [
    "has other mappings",
    { jar: undefined, sql: { ...sql("a").sql, mappings: ["CREATE OR REPLACE MAPPING a TYPE IMap"] } },
  ],
  ["is too long", sql("a".repeat(3_000))],
  ["was uploaded and has expired", { jar: { upload: "fraud.jar", sha256: "b".repeat(64) } }],
])("the steps are given in words if the old program %s", (_, old) => {
  const accepted = { ...old, acceptFindings: ["PlainPassword"] };
  const failing = fail(settle(upgrade(accepted, { jar: jar(2), sql: undefined, pod: undefined }), aDay), 1);
  expect(patchOf(failing)).toBeUndefined();
  expect(blockerOf(failing).remedy).toContain("deploy the program of revision 1 again");
});
