import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteCopier } from "../../../../src/engine/protocol/fast-buffer-copy.ts";

const maxBytes = 600;

test("copies ranges of any length between any offsets", async () => {
  const piece = fc.record({ start: fc.nat(maxBytes), length: fc.nat(maxBytes), gap: fc.nat(3) });
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: maxBytes, maxLength: maxBytes }), fc.array(piece), (source, pieces) => {
      const from = Buffer.from(source);
      const cut = pieces.map(({ start, length, gap }) => ({ start, end: Math.min(start + length, maxBytes), gap }));
      const into = Buffer.alloc(cut.reduce((sum, { start, end, gap }) => sum + end - start + gap, 0));
      const copier = new ByteCopier(from, into);
      let at = 0;
      const places = cut.map(({ start, end, gap }) => {
        const place = at + gap;
        copier.copy(start, end, place);
        at = place + end - start;
        return place;
      });
      for (const [index, { start, end }] of cut.entries()) {
        const place = places[index] ?? 0;
        expect(into.subarray(place, place + end - start).equals(from.subarray(start, end))).toBe(true);
      }
    }),
  );
});
