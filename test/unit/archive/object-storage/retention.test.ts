import { expect, test } from "vitest";
import { ArchiveError } from "../../../../src/archive/format/errors.ts";
import type { StoredGeneration } from "../../../../src/archive/object-storage/bucket-generations-and-owner.ts";
import { type Retention, supersededGenerations } from "../../../../src/archive/object-storage/retention.ts";
import type { GenerationContent } from "../../../../src/archive/volume/generation-directories.ts";
import { sampleManifest } from "../format/manifest-fixture.ts";

const now = Date.parse("2026-12-23T12:00:00Z");
const contents = {
  good: { kind: "complete", verified: true, digest: "", manifest: sampleManifest() },
  interrupted: { kind: "interrupted" },
  damaged: { kind: "unreadable", error: new ArchiveError("manifest.json", "damaged") },
} satisfies Record<string, GenerationContent>;

type Kind = keyof typeof contents;

/** @param generations the kind and the age in days of each generation, newest first */
function storedGenerations(generations: readonly (readonly [Kind, number])[]): StoredGeneration[] {
  return generations.map(([kind, days], index) => ({
    number: generations.length - index,
    nonce: `00112233445566f${index}`,
    objects: [],
    content: contents[kind],
    createdAt: new Date(now - days * 86_400_000),
  }));
}

/** Returns the indexes of the generations that retention removes. */
function superseded(generations: readonly (readonly [Kind, number])[], retention: Retention): number[] {
  const all = storedGenerations(generations);
  return supersededGenerations(all, retention, now).map((each) => all.indexOf(each));
}

const good = (...days: readonly number[]) => days.map((each) => ["good", each] as const);

test.each<[string, readonly (readonly [Kind, number])[], Retention, number[]]>([
  ["keeps all if no retention is set", good(1, 2, 300), {}, []],
  ["by count", good(1, 2, 3, 4), { keep: 2 }, [2, 3]],
  ["by age", good(1, 2, 3, 4), { days: 2 }, [2, 3]],
  ["by whichever comes first", good(1, 2, 3, 4), { keep: 3, days: 1 }, [1, 2, 3]],
  ["keeps the newest valid one regardless of age", good(40, 50), { keep: 1, days: 7 }, [1]],
  ["keeps the previous one after a long stop", good(0, 40, 50), { days: 7, noted: "ffffffffffffffff" }, [2]],
  ["removes the previous one once the newest is recorded", good(0, 40), { days: 7, noted: "00112233445566f0" }, [1]],
  ["keeps the one that is about to be restored", good(1, 2, 3), { keep: 1, pinned: ["00112233445566f2"] }, [1]],
  ["does not count damaged generations", [["damaged", 1], ...good(2, 3, 4)], { keep: 2 }, [3]],
  [
    "removes nothing if there is no valid generation",
    [
      ["damaged", 40],
      ["interrupted", 50],
    ],
    { keep: 1, days: 7 },
    [],
  ],
  ["older than all retained generations", [...good(1, 2), ["damaged", 3], ["interrupted", 4]], { keep: 2 }, [2, 3]],
  [
    "removes only interrupted uploads if no retention is set",
    [...good(1), ["damaged", 2], ["interrupted", 3]],
    {},
    [2],
  ],
  ["keeps an upload that may be in progress", [...good(0), ["interrupted", 0.5], ...good(1)], { keep: 1 }, [2]],
])("%s", (_, generations, retention, expected) => {
  expect(superseded(generations, retention)).toEqual(expected);
});

test("keeps the generation that was just uploaded, even if the others are dated in the future", () => {
  const all = storedGenerations(good(-1, 0, 1));
  const superseded = supersededGenerations(all, { keep: 1 }, now, all[1]!.nonce);
  expect(superseded).toEqual([all[2]]);
});

test("keeps the generation that the operator has recorded in addition to a newer one", () => {
  const all = storedGenerations(good(0, 1, 2));
  expect(supersededGenerations(all, { keep: 1, noted: all[1]!.nonce }, now, all[0]!.nonce)).toEqual([all[2]]);
});

test("a recreated JetCluster removes its own generations, but not those of its predecessor with the same name", () => {
  const manifest = sampleManifest({ cluster: { ...sampleManifest().cluster, uid: "made-again" } });
  const all = storedGenerations(good(0, 1, 30, 31)).map((each, index) =>
    index < 2 ? { ...each, content: { ...contents.good, manifest } } : each,
  );
  expect(supersededGenerations(all, { keep: 1, days: 7 }, now, all[0]!.nonce)).toEqual([all[1]]);
});
