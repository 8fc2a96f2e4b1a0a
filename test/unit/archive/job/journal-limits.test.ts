import { expect, test } from "vitest";
import { timeForJournals } from "../../../../src/archive/job/journal-limits.ts";

test.for([
  [undefined, 120_000],
  ["2026-01-01T13:00:00Z", 120_000],
  ["2026-01-01T12:00:20Z", 20_000],
  ["2026-01-01T11:00:00Z", 3_000],
] as const)("at noon, a save that may copy journals until %s gives them %d ms", ([journalsUntil, millis]) => {
  expect(timeForJournals({ journalsUntil }, Date.parse("2026-01-01T12:00:00Z"))).toBe(millis);
});
