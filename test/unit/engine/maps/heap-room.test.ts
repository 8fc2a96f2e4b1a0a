import { expect, test } from "vitest";
import { type Answer, known, unknown } from "../../../../src/engine/known-or-unknown.ts";
import { createHeapCheck, type HeapNeed } from "../../../../src/engine/maps/read-structures/heap-room.ts";
import type { HeapSample } from "../../../../src/hazelcast/heap-sample.ts";

type Reading = Answer<HeapSample | undefined>;

const maps: HeapSample["maps"] = [{ name: "orders", role: "Owner", bytes: 400e6 }];
const heapAt = (usedBytes: number): Reading => known({ maxBytes: 1_000e6, usedBytes, maps } as HeapSample);
const silent = unknown("NoAnswer", "timed out");

test.each<[string, HeapNeed, Reading, Reading, string]>([
  ["measures nothing for a small response", { bytes: 1e6 }, silent, silent, "Allowed"],
  ["collects no garbage if there is ample room", { bytes: 50e6 }, heapAt(500e6), silent, "Allowed"],
  ["does not count garbage", { bytes: 300e6 }, heapAt(990e6), heapAt(500e6), "Allowed"],
  ["does not rely on an old sample", { bytes: 300e6 }, heapAt(500e6), heapAt(700e6), "ReadTooLargeError"],
  ["counts garbage that cannot be collected", { bytes: 300e6 }, heapAt(700e6), known(undefined), "ReadTooLargeError"],
  [
    "limits a guess to the heap outside of maps",
    { bytes: 9e9, isGuess: true },
    heapAt(500e6),
    heapAt(500e6),
    "Allowed",
  ],
  ["allows the read without metrics", { bytes: 9e9 }, unknown("Refused", "disabled"), silent, "Allowed"],
  ["fails if the member does not respond", { bytes: 50e6 }, silent, silent, "NoAnswerError"],
])("the heap check %s", async (_, need, withGarbage, withoutGarbage, expected) => {
  const heaps = { sample: async () => withGarbage, sampleWithoutGarbage: async () => withoutGarbage };
  const check = createHeapCheck(heaps, "orders", new AbortController().signal);
  const outcome = await check({ host: "127.0.0.1", port: 5701 }, need).then(
    () => "Allowed",
    (error: Error) => error.constructor.name,
  );
  expect(outcome).toBe(expected);
});
