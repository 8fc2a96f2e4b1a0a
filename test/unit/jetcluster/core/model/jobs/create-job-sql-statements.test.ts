import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  recordedStatements,
  withInitialSnapshot,
} from "../../../../../../src/jetcluster/core/model/jobs/create-job-sql-statements.ts";

const query = "AS SINK INTO t SELECT 'OPTIONS (' FROM s";
const option = "'initialSnapshotName'='it''s'";

test.each([
  [`CREATE JOB j ${query}`, `CREATE JOB j OPTIONS (${option}) ${query}`],
  [`create job if not exists "a ""b"""\n${query}`, `create job if not exists "a ""b""" OPTIONS (${option}) ${query}`],
  [
    `CREATE JOB j OPTIONS ( 'a' = 'b)', -- it's\n 'c'='' )${query}`,
    `CREATE JOB j OPTIONS ('a'='b)', 'c'='', ${option}) ${query}`,
  ],
  [
    `/* v2 */ CREATE JOB j OPTIONS ('initialSnapshotName'='old') ${query}`,
    `/* v2 */ CREATE JOB j OPTIONS (${option}) ${query}`,
  ],
  ["SELECT 1", undefined],
  ["", undefined],
])("adds the snapshot to %j", (statement, expected) => {
  expect(withInitialSnapshot(statement, "it's")).toBe(expected);
});

test("removes an earlier snapshot from a job that has no state", () => {
  expect(withInitialSnapshot(`CREATE JOB j OPTIONS ('initialSnapshotName'='old') ${query}`, undefined)).toBe(
    `CREATE JOB j ${query}`,
  );
});

test("the last snapshot wins, whatever the earlier names contain", async () => {
  await fc.assert(
    fc.property(fc.string(), fc.string(), (first, second) => {
      const once = withInitialSnapshot(`CREATE JOB j ${query}`, first) ?? "";
      expect(withInitialSnapshot(once, second)).toBe(withInitialSnapshot(`CREATE JOB j ${query}`, second));
    }),
    { seed: 1 },
  );
});

test("the ledger keeps a bounded amount of statements, and no secrets", () => {
  const jobs = Array.from({ length: 100 }, (_, id) => ({ id: String(id), statement: "x".repeat(2_000) }));
  expect([...recordedStatements(jobs).values()].filter((statement) => statement !== "")).toHaveLength(9);
  expect(
    recordedStatements([{ id: "a", statement: "CREATE JOB j AS SELECT 'password=hunter2'" }]).get("a"),
  ).not.toContain("hunter2");
});
