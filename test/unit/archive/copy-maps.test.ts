import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { ProgressMeter } from "../../../src/archive/cluster/progress.ts";
import { copyMaps } from "../../../src/archive/save/copy-maps.ts";
import { createGeneration } from "../../../src/archive/volume/generations.ts";
import { localFileProcessor } from "../../../src/archive/worker/file-processor.ts";
import { someEntries, temporaryVolume } from "./archive-fixture.ts";
import { FakeCluster } from "./fake-cluster.ts";

const { signal } = new AbortController();

/** The most batches that were held at once by a copy of a map in five partitions, whose batches are so large. */
async function mostHeld(largestBatch: number): Promise<number> {
  let [held, most] = [0, 0];
  const { maps } = new FakeCluster("old", "PASSIVE").open();
  const reader = () => ({
    largestBatch,
    async *partition(index: number) {
      for (let batch = 0; batch < 3; batch++) {
        most = Math.max(most, ++held);
        await pause(1);
        yield Object.assign(someEntries(10, 100 * index + 10 * batch), { [Symbol.dispose]: () => void held-- });
      }
    },
  });
  using volume = temporaryVolume();
  const copied = await copyMaps({ ...maps, reader }, [{ name: "orders", kind: "snapshot", size: 5_000 }], {
    ...{ generation: await createGeneration(volume.path), files: localFileProcessor, signal, streams: 5, firstFile: 0 },
    meter: new ProgressMeter("copying", 150, () => {}),
    onEntries: async () => pause(1),
  });
  expect(copied.get("orders")?.files.reduce((sum, { entries }) => sum + entries, 0)).toBe(150);
  return most;
}

test("large batches are held two at a time, small ones by all streams", async () => {
  expect(await mostHeld(30_000_000)).toBe(2);
  expect(await mostHeld(1_000_000)).toBeGreaterThanOrEqual(5);
});
