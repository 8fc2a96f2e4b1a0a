import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { readJobLedger } from "../../../../../src/jetjob/core/ledger/ledger.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { blockerOf, canceled, discarded, edit, jar, ledgerOf } from "../job-fixture.ts";
import { commands, settle } from "../run-planner.ts";
import { copying, stable, submitting, upgraded, verifying } from "../situations.ts";

describe("reading a ledger", () => {
  const ledger = ledgerOf(copying);
  const text = JSON.stringify(ledger);

  test.each([
    undefined,
    "",
    "null",
    "[]",
    '{"v":1}',
    '{"v":"2"}',
    text.slice(0, -1),
    text.replace("Copying", "Flying"),
  ])("treats damaged text %# as absent", (damaged) => {
    expect(readJobLedger(damaged)).toEqual({ kind: "absent" });
  });

  test("recognizes a newer version whatever its content", () => {
    expect(readJobLedger('{"v":99,"job":8}')).toEqual({ kind: "tooNew", version: 99 });
  });

  test("ignores a field that a newer operator has added", () => {
    expect(readJobLedger(JSON.stringify({ ...ledger, added: 1 }))).toEqual({ kind: "ledger", ledger });
  });

  test("gives the planner something that it can decide on, whatever a field contains", async () => {
    const field = fc.constantFrom(...Object.keys(ledger), "saved", "sent", "rejected", "seek", "kafka", "seeks");
    const property = fc.property(fc.constantFrom(6, 7), field, fc.jsonValue(), (v, key, value) => {
      const reading = readJobLedger(JSON.stringify({ ...ledger, v, [key]: value }));
      expect(["effect", "wait", "done"]).toContain(planJob({ ...copying, ledger: reading }).kind);
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

test("keeps only the programs that are still needed, and ten revisions", () => {
  const versions = Array.from({ length: 12 }, (_, at) => at + 2);
  const { programs, history } = ledgerOf(
    versions.reduce((before, version) => settle(before, { spec: { jar: jar(version) } }), stable),
  );
  expect(Object.values(programs)).toEqual([{ jar: jar(13) }]);
  expect(history).toHaveLength(10);
});

describe("after the ledger is deleted", () => {
  const withoutLedger = (observation: JobObservation) =>
    edit(observation, {
      status: buildJobStatus(observation, planJob(observation)),
      engine: { preparation: undefined, copy: undefined },
      observation: { ledger: { kind: "absent" } },
    });

  test.each<readonly [string, JobObservation, readonly string[]]>([
    ["a stable job keeps running", upgraded, ["done"]],
    ["startFrom is not applied again", settle(stable, { spec: { startFrom: { empty: true, token: "1" } } }), ["done"]],
    ["a lost job stays lost", edit(stable, { job: canceled }), ["wait StateLost"]],
    ["a completed job stays completed", settle(stable, { job: { status: "COMPLETED", details: undefined } }), ["done"]],
    [
      "an interrupted copy is begun again, and the first one is deleted",
      copying,
      ["Cancel", "Submit 3 from fraud.r3", "Delete fraud.r2", "done"],
    ],
    ["nothing is submitted between two jobs", submitting, ["wait StateLost"]],
    ["a job that is being verified is recognized", verifying, ["wait Verifying"]],
    ["a deletion still cancels the job", edit(upgraded, discarded), ["Cancel", "Delete fraud.r2", "done"]],
  ])("%s", (_, observation, expected) => expect(commands(withoutLedger(observation))).toEqual(expected));

  test("a copy that an outdated status shows as unfinished is kept if it is the only state", () => {
    const { status } = withoutLedger(copying).jetJob;
    const lost = edit(withoutLedger(submitting), { ...(status && { status }), seconds: 100_000 });
    expect(commands(lost)).toEqual(["wait StateLost"]);
    expect(blockerOf(settle(lost)).command).toContain('"snapshot":"fraud.r2"');
    const startFrom = { snapshot: "fraud.r2", token: "1" };
    expect(commands(settle(lost), { spec: { startFrom } })[0]).toBe("Submit 3 from fraud.r2");
  });

  test("no attempt is used again", () => {
    expect(ledgerOf(settle(withoutLedger(upgraded))).epoch).toBeGreaterThan(ledgerOf(upgraded).epoch);
  });
});
