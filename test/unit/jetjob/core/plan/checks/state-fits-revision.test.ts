import { expect, test } from "vitest";
import { type Change, created, ledgerOf, nextStep, sql } from "../../job-fixture.ts";
import { commands, runUntil, settle } from "../../run-planner.ts";
import { copied, prepared } from "../../situations.ts";

const withState = (...statefulVertices: string[]) => ({ engine: { statefulVertices } });

test.each<readonly [string, Change, string]>([
  ["accepts an added stage", { ...withState("count"), preparation: { vertices: ["count", "filter"] } }, "done"],
  [
    "refuses a renamed stage",
    { ...withState("count"), preparation: { vertices: ["total"] } },
    "wait StateWouldBeDropped",
  ],
  ["accepts a stage in dropStateOf", { ...withState("sum"), spec: { upgrade: { dropStateOf: ["sum"] } } }, "done"],
  [
    "accepts more stateless stages of one name",
    { ...withState("count"), preparation: { vertices: ["source", "source-2", "count"] } },
    "done",
  ],
  [
    "refuses to keep the state of a job without a guarantee",
    { details: { takesSnapshots: false } },
    "wait NoGuarantee",
  ],
])("%s", (_, change, expected) => {
  expect(nextStep(settle(prepared, change))).toBe(expected);
});

test("resumes the old job if only its final snapshot has the state that would be dropped", () => {
  expect(commands(copied, withState("window"))).toEqual(["Resume", "Delete fraud.r2", "wait StateWouldBeDropped"]);
  const refused = settle(settle(copied, withState("window")), withState());
  expect(nextStep(refused)).toBe("wait StateWouldBeDropped");
  expect(ledgerOf(refused).rollout?.lock).toBeUndefined();
});

const stableSql = settle(created, { spec: sql("alerts") });
const newStatement = { spec: sql("alarms") };
const newInterval = { spec: { config: { snapshotIntervalSeconds: 5 } } };

test.each([
  ["a changed statement without state", newStatement, [], "", "done"],
  ["a changed statement with a join", newStatement, ["Join"], "", "wait SqlStateUnverified"],
  ["an accepted change", newStatement, ["Join"], "other, keep-sql-state:2", "done"],
  ["an acceptance for another revision", newStatement, ["Join"], "keep-sql-state:1", "wait SqlStateUnverified"],
  ["an unchanged statement with a keyed window", newInterval, ["KeyedWindow"], "", "done"],
  ["an unchanged statement with an unkeyed window", newInterval, ["UnkeyedWindow"], "", "wait SqlStateUnverified"],
] as const)("decides about %s", (_, change, sqlState, accept, expected) => {
  const checked = runUntil("wait WaitingForLock", stableSql, change);
  expect(nextStep(settle(checked, { preparation: { sqlState }, accept }))).toBe(expected);
});
