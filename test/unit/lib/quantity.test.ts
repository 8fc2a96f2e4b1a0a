import { expect, test } from "vitest";
import { parseQuantity } from "../../../src/lib/quantity.ts";

test.each([
  ["10Gi", 10 * 2 ** 30],
  ["1.5Gi", 1536 * 2 ** 20],
  ["1536Mi", 1.5 * 2 ** 30],
  ["1024", 1024],
  ["500m", 0.5],
  ["2e3", 2000],
  ["1E3", 1000],
  ["1E", 1e18],
  [".5k", 500],
  ["+1", 1],
])("parses %s as %d", (text, number) => {
  expect(parseQuantity(text)).toBeCloseTo(number);
});

test.each(["", "Gi", "1X", "1.2.3"])("returns undefined for %j", (text) => {
  expect(parseQuantity(text)).toBeUndefined();
});
