import { expect, test } from "vitest";
import { createJobStatement } from "../../../../src/engine/deploy/create-job-statement.ts";
import type { SqlSubmission } from "../../../../src/engine/deploy/job-deployer.ts";
import { withInitialSnapshot } from "../../../../src/jetcluster/core/model/jobs/create-job-sql-statements.ts";

const submission: SqlSubmission = {
  name: "sums",
  statement: "SINK INTO sums SELECT * FROM ticks -- the end",
  marker: "uid/7",
  guarantee: "AT_LEAST_ONCE",
  splitBrainProtection: false,
  snapshotIntervalMillis: 5_000,
  snapshot: undefined,
};

test("sets the configuration, always with metrics and suspend-on-failure", () => {
  expect(createJobStatement(submission)).toBe(
    `/* jet-operator uid/7 */ CREATE JOB "sums" OPTIONS ('processingGuarantee'='atLeastOnce', ` +
      "'snapshotIntervalMillis'='5000', 'splitBrainProtectionEnabled'='false', " +
      `'suspendOnFailure'='true', 'metricsEnabled'='true') AS ${submission.statement}`,
  );
});

test("escapes quotes in the names of the job and the snapshot", () => {
  const statement = createJobStatement({ ...submission, name: `a"b'`, snapshot: `c'd"` });
  expect(statement).toContain(`CREATE JOB "a""b'" OPTIONS`);
  expect(statement).toContain(`'initialSnapshotName'='c''d"') AS SINK`);
});

test("can be rewritten for a resubmission after an engine upgrade", () => {
  const statement = createJobStatement({ ...submission, snapshot: "sums.r2" });
  expect(withInitialSnapshot(statement, "sums")).toBe(createJobStatement({ ...submission, snapshot: "sums" }));
});
