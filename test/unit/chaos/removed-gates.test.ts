import { expect, test } from "vitest";
import { patchedSource, removedGates } from "../../chaos/removed-gates.ts";

const patches = removedGates.flatMap((gate) => gate.patches);

test.each(patches)("the patch of $file applies to the current source", (patch) => {
  expect(patchedSource(patch)).toContain(patch.replacement);
  expect(patchedSource(patch)).not.toContain(patch.original);
});

test("refuses a patch whose text is not in the source", () => {
  expect(() => patchedSource({ ...patches[0]!, original: "no such gate" })).toThrow(/"no such gate" 0 times/);
});
