import { describe, expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { connectorWarning } from "../../../../../src/jetjob/core/status/connector-warnings.ts";
import { type Change, created, deleted, discarded, edit, failed, jar, ledgerOf } from "../job-fixture.ts";
import { run, runUntil, settle } from "../run-planner.ts";
import { engineUpgrade, failing, prepared } from "../situations.ts";

function warnings(first: JobObservation, ...changes: readonly Change[]) {
  return run(edit(first, ...changes)).flatMap((observation) => {
    const step = planJob(observation);
    return (step.kind === "effect" && connectorWarning(observation, step.effect)) || [];
  });
}

describe("a job with an XA sink", () => {
  const verifying = runUntil("wait Verifying", prepared, { preparation: { xaSink: true } });
  const stable = settle(verifying);
  const message = expect.stringContaining(`job ${ledgerOf(stable).job?.id} `);

  test.each<[string, JobObservation, Change]>([
    ["rolled back after a failure", verifying, { job: failed("boom") }],
    ["rolled back at its deadline", verifying, { seconds: 700 }],
    ["replaced after a failure", stable, { job: failed("boom"), spec: { jar: jar(3) } }],
    ["deleted while it runs", stable, discarded],
    [
      "orphaned after a failure",
      stable,
      { metadata: deleted, job: failed("boom"), spec: { deletionPolicy: "Orphan" } },
    ],
    ["replaced after its loss", stable, { engine: { jobs: [] }, spec: { startFrom: { empty: true, token: "1" } } }],
  ])("is reported once when it is %s", (_, observation, change) => {
    expect(warnings(observation, change)).toEqual([{ type: "Warning", reason: "TransactionsMayRemain", message }]);
  });

  test.each<[string, Change]>([
    ["upgraded", { spec: { jar: jar(3) } }],
    ["suspended", { spec: { suspend: true } }],
    ["about to be resumed after a failure", { job: failed("boom") }],
    ["deleted after a final snapshot", { ...discarded, job: { status: "SUSPENDED" } }],
    ["carried over to another engine version", engineUpgrade],
  ])("is not reported when it is %s", (_, change) => {
    expect(warnings(stable, change)).toEqual([]);
  });
});

test("a job without an XA sink is not reported when it is rolled back", () => {
  expect(warnings(failing)).toEqual([]);
});

const unpatched = { cluster: { lacksKafkaPatch: true } };

describe("a Kafka mapping with the default offset reset", () => {
  const sql = {
    statement: "SINK INTO a SELECT * FROM sales",
    mappings: ["CREATE OR REPLACE MAPPING sales TYPE Kafka"],
  };

  test("is reported once for a deployment, if members lack the patch", () => {
    const message = expect.stringContaining("'auto.offset.reset' = 'earliest' in spec.sql.mappings for sales");
    expect(warnings(created, { spec: { jar: undefined, sql } })).toEqual([]);
    expect(warnings(created, unpatched, { spec: { jar: undefined, sql } })).toEqual([
      { type: "Warning", reason: "InputMayBeSkipped", message },
    ]);
  });

  test("is not reported for a job without a guarantee", () => {
    expect(
      warnings(created, unpatched, { spec: { jar: undefined, sql, config: { processingGuarantee: "None" } } }),
    ).toEqual([]);
  });
});

test("a JAR's Kafka source that skips records is reported once, unless the job has no guarantee", () => {
  const first = run(created).find(({ engine }) => engine.known && engine.preparation !== undefined)!;
  const skippingSources = ["sales"];
  expect(warnings(first, unpatched, { preparation: { skippingSources } })).toEqual([
    { type: "Warning", reason: "InputMayBeSkipped", message: expect.stringMatching(/auto.offset.reset .* "sales"$/) },
  ]);
  expect(warnings(first, unpatched, { preparation: { skippingSources, guarantee: "NONE" } })).toEqual([]);
});
