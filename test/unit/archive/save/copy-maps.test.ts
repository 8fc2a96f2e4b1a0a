import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { ProgressMeter } from "../../../../src/archive/cluster/progress-meter.ts";
import { SchemaCollection } from "../../../../src/archive/save/collect-compact-schemas.ts";
import { copyMaps } from "../../../../src/archive/save/maps/copy-maps.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import { singleLane } from "../../../../src/archive/worker/lanes.ts";
import { FakeCluster } from "../fake-cluster.ts";
import { sampleEntries, temporaryVolume } from "../save-restore-fixture.ts";

const { signal } = new AbortController();

/** Copies a map with five partitions and the given batch size, and returns the peak number of batches in memory. */
async function peakBatchesInMemory(largestBatch: number): Promise<number> {
  let held = 0;
  let peak = 0;
  const { maps } = new FakeCluster("old", "PASSIVE").open();
  const reader = () => ({
    largestBatch,
    async *partition(index: number) {
      for (let batch = 0; batch < 3; batch++) {
        peak = Math.max(peak, ++held);
        await pause(1);
        yield Object.assign(sampleEntries(10, 100 * index + 10 * batch), { [Symbol.dispose]: () => void held-- });
      }
    },
  });
  using volume = temporaryVolume();
  const copied = await copyMaps({ ...maps, reader }, [{ name: "orders", kind: "snapshot", size: 5_000 }], {
    generation: await createGeneration(volume.path),
    lanes: singleLane,
    signal,
    streams: 5,
    firstFile: 0,
    meter: new ProgressMeter("copying", { entries: 150, structures: 1 }, () => {}),
    schemas: new SchemaCollection(maps),
    throttle: () => pause(1),
  });
  expect(copied.get("orders")?.files.reduce((sum, { entries }) => sum + entries, 0)).toBe(150);
  return peak;
}

test("holds only two large batches at a time, but reads small ones on all streams", async () => {
  expect(await peakBatchesInMemory(30_000_000)).toBe(2);
  expect(await peakBatchesInMemory(1_000_000)).toBeGreaterThanOrEqual(5);
});
