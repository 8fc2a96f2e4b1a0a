import { expect, test } from "vitest";
import { drainQueues, requireAllWritten } from "../../../../src/archive/save/drain-write-behind-queues.ts";
import { type ClusterMaps, mapService } from "../../../../src/engine/maps/client.ts";

/** Drains a PASSIVE cluster whose metrics always show an empty queue. */
function drain(collectionTimes: (read: number) => (number | undefined)[]) {
  let reads = 0;
  const settings = { "map-store/write-delay-seconds": "0.001", "statistics-enabled": "true" };
  const maps = {
    state: async () => "PASSIVE",
    objects: async () => [{ service: mapService, name: "orders" }],
    configs: async () => [{ section: "map", name: "orders", settings }],
    dirtyEntries: async () => ({ entries: new Map(), collectedAt: collectionTimes(reads++) }),
  } as unknown as ClusterMaps;
  return drainQueues(maps, {
    timeoutMillis: 0,
    awaitsProgress: true,
    hasDeadline: () => false,
    signal: new AbortController().signal,
  });
}

test("accepts an empty queue that every member has measured since the last write", async () => {
  expect(await drain((read) => [read, read])).toEqual(new Map());
});

test.each([
  ["collects no new metrics", (read: number) => [read, 1]],
  ["no longer reports metrics", (read: number) => [read, read < 2 ? 1 : undefined]],
])("refuses the stop if one member %s", async (_, times) => {
  const unwritten = await drain(times);
  expect(() => requireAllWritten(unwritten)).toThrow(/orders may have.*collection-frequency-seconds/);
});

test("stops waiting for a store with a long delay when a deletion begins", async () => {
  let reports = 0;
  const maps = {
    state: async () => "PASSIVE",
    objects: async () => [{ service: mapService, name: "orders" }],
    configs: async () => [{ section: "map", name: "orders", settings: { "map-store/write-delay-seconds": "600" } }],
    dirtyEntries: async () => ({ entries: new Map(), collectedAt: [1] }),
    stopReport: async () => ({ queued: new Map([["orders", ++reports]]) }),
  } as unknown as ClusterMaps;
  const options = { timeoutMillis: 0, awaitsProgress: true, signal: new AbortController().signal };
  expect(await drainQueues(maps, { ...options, hasDeadline: () => reports > 0 })).toEqual(new Map());
  expect(await drainQueues(maps, { ...options, hasDeadline: () => false })).toEqual(new Map([["orders", 3]]));
});
