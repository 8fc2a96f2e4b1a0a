import { describe, expect, test } from "vitest";
import type { HealthSample } from "../../e2e/support/members/health-sampler.ts";
import { type Departure, findSimultaneousDepartures, findUnsafeDepartures } from "../../e2e/support/members/leaving.ts";

/** Returns health samples in which the members `0…size-1` each report a safe cluster at these times. */
function safeSamples(size: number, times: readonly number[], change: Partial<HealthSample> = {}): HealthSample[] {
  return times.flatMap((at) =>
    Array.from({ length: size }, (_, ordinal) => ({
      pod: `orders-${ordinal}`,
      uid: `uid-${ordinal}`,
      askedAt: at,
      answeredAt: at + 10,
      safe: true,
      size,
      ...change,
    })),
  );
}

const departure = (pod: number, at: number, goneAt: number | undefined): Departure => ({
  at,
  pods: [`orders-${pod}`],
  goneAt,
});
const withFirstMemberUnsafe = (samples: readonly HealthSample[], from: number, to: number) =>
  samples.map((s) => (s.uid === "uid-0" && s.askedAt >= from && s.askedAt <= to ? { ...s, safe: false } : s));

const allSafe = [...safeSamples(3, [900, 1_100, 1_900]), ...safeSamples(2, [7_900, 8_100], { size: 2 })];
const twoDepartures = [departure(2, 1_000, 2_000), departure(1, 8_000, 9_000)];

describe("unsafe departures", () => {
  const cases: [string, readonly Departure[], readonly HealthSample[], RegExp | undefined][] = [
    ["none: one after the other, all safe", twoDepartures, allSafe, undefined],
    ["two at once", [{ at: 1_000, pods: ["orders-1", "orders-2"], goneAt: 2_000 }], allSafe, /2 at once/],
    ["one before the last was gone", [departure(2, 1_000, 8_500), twoDepartures[1]!], allSafe, /orders-2 was there/],
    [
      "one after one that never went",
      [departure(2, 1_000, undefined), twoDepartures[1]!],
      allSafe,
      /orders-2 was there/,
    ],
    [
      "one while a member said unsafe",
      twoDepartures,
      withFirstMemberUnsafe(allSafe, 800, 1_200),
      /orders-2 at .*: orders-0 said unsafe/,
    ],
    ["none: unsafe a moment before, safe after", twoDepartures, withFirstMemberUnsafe(allSafe, 800, 950), undefined],
    ["none: unsafe only afterwards", twoDepartures, withFirstMemberUnsafe(allSafe, 1_050, 1_950), undefined],
    [
      "one before which no member was queried",
      twoDepartures,
      safeSamples(3, [900]),
      /orders-1 at .*: only 0 of 2 members responded/,
    ],
  ];

  test.each(cases)("%s", (_, all, samples, expectedProblem) => {
    const lines = findUnsafeDepartures(all, samples, [3, 2]);
    if (expectedProblem) expect(lines).toEqual([expect.stringMatching(expectedProblem)]);
    else expect(lines).toEqual([]);
  });

  test("ignores an unsafe report from a member that has left", () => {
    const late = [{ ...safeSamples(3, [7_000]).at(-1)!, safe: false }];
    expect(
      findUnsafeDepartures([departure(2, 1_000, 7_500), twoDepartures[1]!], [...allSafe, ...late], [3, 2]),
    ).toEqual([]);
  });
});

test("detects simultaneous departures from each remaining member's cluster size, ignoring members that are leaving", () => {
  expect(findSimultaneousDepartures(allSafe, twoDepartures)).toEqual([]);
  const before = safeSamples(5, [1]);
  const after = safeSamples(3, [2], { size: 3 });
  expect(findSimultaneousDepartures([...before, ...after], [])).toHaveLength(3);
  expect(findSimultaneousDepartures([...before, ...after], [departure(2, 10, 20)])).toEqual([
    expect.stringMatching(/^orders-0 saw 5 members at .* and 3 at /),
    expect.stringMatching(/^orders-1 /),
  ]);
});
