import { expect, test } from "vitest";
import { ArchiveError } from "../../../../src/archive/format/errors.ts";
import { type Retention, supersededGenerations } from "../../../../src/archive/object-storage/retention.ts";
import type { StoredGeneration } from "../../../../src/archive/object-storage/stored-generations.ts";
import type { GenerationContent } from "../../../../src/archive/volume/generations.ts";
import { manifestOf } from "../manifest-fixture.ts";

const now = Date.parse("2026-12-23T12:00:00Z");
const contents = {
  good: { kind: "complete", verified: true, digest: "", manifest: manifestOf() },
  interrupted: { kind: "interrupted" },
  damaged: { kind: "unreadable", error: new ArchiveError("manifest.json", "damaged") },
} satisfies Record<string, GenerationContent>;

type Kind = keyof typeof contents;

/** @param generations newest first: what it is, and how many days old */
function generationsOf(generations: readonly (readonly [Kind, number])[]): StoredGeneration[] {
  return generations.map(([kind, days], index) => ({
    ...{ number: generations.length - index, nonce: `00112233445566f${index}`, objects: [] },
    content: contents[kind],
    madeAt: new Date(now - days * 86_400_000),
  }));
}

/** @returns places of those that go */
function going(generations: readonly (readonly [Kind, number])[], retention: Retention): number[] {
  const all = generationsOf(generations);
  return supersededGenerations(all, retention, now).map((each) => all.indexOf(each));
}

const good = (...days: readonly number[]) => days.map((each) => ["good", each] as const);

test.each<[string, readonly (readonly [Kind, number])[], Retention, number[]]>([
  ["all stay where nothing is said", good(1, 2, 300), {}, []],
  ["by count", good(1, 2, 3, 4), { keep: 2 }, [2, 3]],
  ["by age", good(1, 2, 3, 4), { days: 2 }, [2, 3]],
  ["by whichever comes first", good(1, 2, 3, 4), { keep: 3, days: 1 }, [1, 2, 3]],
  ["the newest good one stays, however old", good(40, 50), { keep: 1, days: 7 }, [1]],
  ["what is damaged does not count", [["damaged", 1], ...good(2, 3, 4)], { keep: 2 }, [3]],
  [
    "without a good one nothing goes",
    [
      ["damaged", 40],
      ["interrupted", 50],
    ],
    { keep: 1, days: 7 },
    [],
  ],
  ["older than all that stay", [...good(1, 2), ["damaged", 3], ["interrupted", 4]], { keep: 2 }, [2, 3]],
  ["where nothing is said, only what was interrupted", [...good(1), ["damaged", 2], ["interrupted", 3]], {}, [2]],
  ["what may be under way stays", [...good(0), ["interrupted", 0.5], ...good(1)], { keep: 1 }, [2]],
])("%s", (_, generations, retention, expected) => {
  expect(going(generations, retention)).toEqual(expected);
});

test("what was just brought stays, although the clock that dated the others was ahead", () => {
  const all = generationsOf(good(-1, 0, 1));
  const going = supersededGenerations(all, { keep: 1 }, now, all[1]!.nonce);
  expect(going).toEqual([all[2]]);
});

test("the one that the operator has noted stays beside a newer one", () => {
  const all = generationsOf(good(0, 1, 2));
  expect(supersededGenerations(all, { keep: 1, noted: all[1]!.nonce }, now, all[0]!.nonce)).toEqual([all[2]]);
});

test("a JetCluster that was made again pushes out its own, and none of the one that had its name", () => {
  const manifest = manifestOf({ cluster: { ...manifestOf().cluster, uid: "made-again" } });
  const all = generationsOf(good(0, 1, 30, 31)).map((each, index) =>
    index < 2 ? { ...each, content: { ...contents.good, manifest } } : each,
  );
  expect(supersededGenerations(all, { keep: 1, days: 7 }, now, all[0]!.nonce)).toEqual([all[1]]);
});
