import { expect, test } from "vitest";
import { skippedField } from "../../../../src/archive/object-storage/describe-copies.ts";

test("cuts a long list of skipped copies between two of them, and counts them all", () => {
  const skips = Array.from({ length: 40 }, (_, index) => `backup-${index} was discarded by a restore`);
  const [, shown = ""] = /^(.+) \(40 in all\)$/.exec(skippedField(skips).skipped ?? "") ?? [];
  const items = shown.split("; ");
  expect(items.length).toBeGreaterThan(10);
  expect(items).toEqual(skips.slice(0, items.length));
});
