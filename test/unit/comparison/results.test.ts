import { expect, test } from "vitest";
import { type Finding, findFailures, formatResults, type Result } from "../../comparison/results.ts";

const kept: Finding = { acknowledged: 9, anomalies: [], job: "exact" };
const lost: Finding = { ...kept, anomalies: [{ kind: "delete", structure: "map", key: "k" }] };
const inexact: Finding = { ...kept, job: "inexact" };
const denied = { stateLost: "False", reason: "StateKept", jobReportsLoss: false };
const reported = { ...denied, stateLost: "Unknown", reason: "ViewsDiffer" };

const results = (plain: Finding, smallest: Finding, plainAfterLeave = plain): Result[] => [
  { case: "frozen:25", variant: "plain", afterFault: plain, afterLeave: plainAfterLeave },
  { case: "frozen:25", variant: "smallest", afterFault: smallest, afterLeave: smallest },
];

test.each([
  ["no loss", results(kept, { ...kept, status: denied })],
  ["a loss of only the plain engine", results(lost, { ...kept, status: denied })],
  ["a reported loss that the plain engine has too", results(lost, { ...lost, status: reported })],
  ["a loss that the JetJob reports", results(inexact, { ...inexact, status: { ...denied, jobReportsLoss: true } })],
])("accepts %s", (_, given) => {
  expect(findFailures(given)).toEqual([]);
});

test.each<[string, Result[]]>([
  ["lost data that the plain engine kept", results(kept, { ...lost, status: reported })],
  ["lost data", results(kept, { ...lost, status: reported }, lost)],
  ["lost a job", results(lost, { ...kept, job: "stopped", status: reported })],
  ["undid acknowledged operations", results(lost, { ...lost, status: denied })],
  ["did not report that its job was inexact", results(inexact, { ...inexact, status: denied })],
  ["was not measured", [{ case: "frozen:25", variant: "smallest", error: "no merge" }]],
])("fails if a manifest %s", (text, given) => {
  expect(findFailures(given)).toEqual([expect.stringContaining(`In frozen:25, smallest ${text}`)]);
});

test("shows the second finding only if it differs from the first", () => {
  expect(formatResults(results(kept, { ...lost, status: reported }, inexact))).toContain(
    "| nothing. After the master left: nothing; job inexact | 1 delete (Unknown, ViewsDiffer) |",
  );
});
