import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MalformedError } from "../../../src/engine/protocol/errors.ts";
import { parseSplitReport } from "../../../src/engine/read-split-report.ts";

test("reads the agent's report, and ignores what a later agent adds", () => {
  const report = { isMerging: false, suspects: ["a"], lastSplit: { since: 50, until: 99 } };
  expect(parseSplitReport(JSON.stringify({ ...report, later: 1 }))).toEqual(report);
  expect(parseSplitReport(undefined)).toBeUndefined();
});

test("rejects any other text, and times that are no dates", async () => {
  const outOfRange = fc
    .integer({ min: 1e15, max: 9e15 })
    .map((until) => JSON.stringify({ isMerging: false, suspects: [], lastSplit: { since: 0, until } }));
  const isRejected = (text: string) => void expect(() => parseSplitReport(text)).toThrow(MalformedError);
  await fc.assert(fc.property(fc.oneof(fc.string(), fc.json(), outOfRange), isRejected), { seed: 1 });
});
