import * as fc from "fast-check";
import { expect } from "vitest";
import { MalformedError } from "../../../src/engine/protocol/errors.ts";

/** Checks that truncated or modified copies of a valid input are either parsed or reported as malformed. */
export async function expectParsedOrMalformed(whole: Buffer, parse: (data: Buffer) => unknown): Promise<void> {
  const change = fc.record({ at: fc.nat(whole.length - 1), to: fc.nat(255) });
  const length = fc.oneof(fc.constant(whole.length), fc.nat(whole.length));
  const property = fc.property(length, fc.array(change, { maxLength: 4 }), (kept, changes) => {
    const data = Buffer.from(whole);
    for (const { at, to } of changes) data[at] = to;
    try {
      parse(data.subarray(0, kept));
    } catch (error) {
      expect(error).toBeInstanceOf(MalformedError);
    }
  });
  await fc.assert(property, { numRuns: 100, seed: 1 });
}
