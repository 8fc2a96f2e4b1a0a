import { expect, test } from "vitest";
import { searchRows, sortRows } from "../../../../../src/dashboard/browser/model/rows.ts";
import { clusterRow, overviewRows } from "../../../../integration/dashboard/cluster-fixtures.ts";

test("sorts by urgency, and then by name with numbers in their order", () => {
  const rows = [
    clusterRow("a", { severity: "idle" }),
    clusterRow("b10"),
    clusterRow("b9"),
    clusterRow("z", { severity: "problem" }),
  ];
  expect(sortRows(rows).map(({ name }) => name)).toEqual(["z", "b9", "b10", "a"]);
});

test.each([
  ["PAYMENTS", ["payments", "refunds"]],
  [" payments  rolledback ", ["refunds"]],
  ["analytics/cl", ["clicks"]],
  [".*", []],
])("the query %j finds %j", (query, names) => {
  expect(searchRows(overviewRows, query).map(({ name }) => name)).toEqual(names);
});
