import * as fc from "fast-check";
import { expect, test } from "vitest";
import { splitMarker, withMarker } from "../../../../src/engine/jobs/sql-job-marker.ts";

test("a marker and its statement are read back unchanged", async () => {
  const markers = fc.stringMatching(/^[A-Za-z0-9/-]{1,60}$/);
  const roundTrip = fc.property(markers, fc.string(), (marker, statement) => {
    expect(splitMarker(withMarker(statement, marker))).toEqual({ marker, statement });
  });
  await fc.assert(roundTrip, { seed: 1 });
});

test("reads the marker that earlier releases have stored with a job", () => {
  const stored = "/* jet-operator 0b1c-4d2e/7 */ CREATE JOB a AS x";
  expect(splitMarker(stored)).toEqual({ marker: "0b1c-4d2e/7", statement: "CREATE JOB a AS x" });
});

test.each(["CREATE JOB a AS x", "/* mine */ CREATE JOB a AS x", "CREATE JOB a AS /* jet-operator 1 */ x"])(
  "%s has no marker",
  (statement) => {
    expect(splitMarker(statement)).toEqual({ marker: undefined, statement });
  },
);

test.each(["", "a */ b", "a\n"])("the marker %j is rejected", (marker) => {
  expect(() => withMarker("CREATE JOB a AS x", marker)).toThrow(RangeError);
});
