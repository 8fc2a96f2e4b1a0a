import { expect, test } from "vitest";
import { type Amounts, TimeLeft, totalsOf } from "../../../../src/archive/cluster/time-left.ts";

/** Work that proceeds evenly. */
type Phase = Amounts & { readonly seconds: number };

const large = { entries: 10_000_000, bytes: 1e9, structures: 1, seconds: 20 };
const largeValues = { entries: 30_000, bytes: 3e9, structures: 1, seconds: 20 };
const small = (seconds: number) => ({ entries: 10_000, bytes: 1e6, structures: 1_000, seconds });

/** Returns, for each second but the last, the estimate as a multiple of the time that is really left. */
function errors(...phases: readonly Phase[]): number[] {
  const sum = (field: keyof Phase) => phases.reduce((all, each) => all + each[field], 0);
  const timeLeft = new TimeLeft({ ...totalsOf(phases), structures: sum("structures") });
  const done = { entries: 0, bytes: 0, structures: 0, seconds: 0 };
  const ratios: number[] = [];
  for (const phase of phases)
    for (let second = 0; second < phase.seconds; second++) {
      for (const field of ["entries", "bytes", "structures", "seconds"] as const)
        done[field] += phase[field] / phase.seconds;
      const millis = timeLeft.estimate(
        { ...done, structures: Math.floor(done.structures + 1e-6) },
        1_000 * done.seconds,
      );
      ratios.push((millis ?? Number.NaN) / (1_000 * (sum("seconds") - done.seconds)));
    }
  return ratios.slice(0, -1);
}

test.each([
  ["one large map", errors(large)],
  ["small maps", errors(small(100))],
  ["small maps after a large one", errors(large, small(4))],
  ["small maps after large values", errors(largeValues, small(4))],
  ["small maps that turn out to be slow, from their first second", errors(large, small(140)).slice(large.seconds)],
])("is within a third of the truth for %s", (_, ratios) => {
  expect(Math.min(...ratios)).toBeGreaterThan(0.67);
  expect(Math.max(...ratios)).toBeLessThan(1.33);
});

test("has no estimate before the first entry, and none below zero if the data has grown", () => {
  const timeLeft = new TimeLeft({ entries: 10, structures: 2 });
  expect(timeLeft.estimate({ entries: 0, bytes: 0, structures: 1 }, 1_000)).toBeUndefined();
  expect(timeLeft.estimate({ entries: 20, bytes: 100, structures: 3 }, 2_000)).toBe(0);
});
