import { isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import { expect, test } from "vitest";
import { sameJson } from "../../../src/lib/same-json.ts";

test("two values are the same just where they are after a way through JSON", () => {
  const key = fc.constantFrom("a", "b", "0", "constructor");
  const value = fc.object({
    key,
    values: [fc.constantFrom(0, "0", null, undefined, Number.NaN)],
    maxKeys: 2,
    maxDepth: 2,
  });
  const sent = (each: object) => JSON.parse(JSON.stringify(each));
  const agrees = fc.property(value, value, (a, b) => {
    expect(sameJson(a, b)).toBe(isDeepStrictEqual(sent(a), sent(b)));
    expect([sameJson(a, sent(a)), sameJson(sent(a), a)]).toEqual([true, true]);
  });
  fc.assert(agrees, { numRuns: 3_000, seed: 23 });
});
