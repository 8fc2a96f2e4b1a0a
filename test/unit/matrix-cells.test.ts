import { expect, test } from "vitest";
import { allCpData, judge } from "../matrix/cells.ts";

const named = new Set(["cache/sessions", "job/clicks"]);

test.each([
  ["Lost", "cache/sessions", "Archive", "LossNamed"],
  ["Lost", "cache/other", "Archive", "Failed"],
  ["Lost", "cache/sessions", "Live", "Failed"],
  ["Lost", "job/clicks", "Live", "LossNamed"],
  ["Lost", "job/other", "Live", "Failed"],
  ["Wrong", "job/clicks", "Archive", "Failed"],
] as const)("the finding %s for %s in a passage of kind %s is %s", (outcome, item, passage, verdict) => {
  expect(judge({ row: "row", outcome, item, detail: "" }, passage, named).verdict).toBe(verdict);
});

test.each([
  ["CP semaphore/slots", allCpData, "LossNamed"],
  ["CP semaphore/slots", "cache/sessions", "Failed"],
  ["map/orders", allCpData, "Failed"],
])("the loss of %s after a warning about %s is %s", (item, warning, verdict) => {
  expect(judge({ row: "row", outcome: "Lost", item, detail: "" }, "Backup", new Set([warning])).verdict).toBe(verdict);
});
