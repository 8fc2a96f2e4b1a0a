/** A report stays in the cluster during an operator upgrade, so the reports of earlier releases must remain readable. */

import { expect, test } from "vitest";
import { copyReport, preparationReport } from "../../../../src/engine/deploy/staging-reports.ts";

const prepared = { kind: "Prepared", vertices: ["count"], guarantee: "EXACTLY_ONCE", snapshotIntervalMillis: 10_000 };

test.each([
  { ...prepared, jobId: "0c4f-1a2b-3c40-0001", jarSha256: "a".repeat(64) },
  { ...prepared, sqlState: ["KeyedWindow", "UnkeyedWindow", "Join"] },
])("reads all of the stored preparation report %#", (stored) => {
  expect(preparationReport.parse(stored)).toEqual(stored);
});

test.each([{ kind: "Connected" }, { kind: "Copied", snapshotId: 7, bytes: 100 }])(
  "reads all of the stored copy report $kind",
  (stored) => {
    expect(copyReport.parse(stored)).toEqual(stored);
  },
);
