import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sameJson } from "../../../src/lib/same-json.ts";

test("treats two values as equal exactly when they are equal after a JSON round trip", async () => {
  const key = fc.constantFrom("a", "b", "0", "constructor");
  const value = fc.object({
    key,
    values: [fc.constantFrom(0, "0", null, undefined, Number.NaN)],
    maxKeys: 2,
    maxDepth: 2,
  });
  const roundTrip = (each: object) => JSON.parse(JSON.stringify(each));
  const agrees = fc.property(value, value, (a, b) => {
    expect(sameJson(a, b)).toBe(isDeepStrictEqual(roundTrip(a), roundTrip(b)));
    expect([sameJson(a, roundTrip(a)), sameJson(roundTrip(a), a)]).toEqual([true, true]);
  });
  await fc.assert(agrees, { numRuns: 3_000, seed: 23 });
});
