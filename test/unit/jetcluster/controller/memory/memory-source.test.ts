import { setImmediate as settle } from "node:timers/promises";
import { expect, test } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { CollectionKind, HeapClient } from "../../../../../src/engine/metrics/heap-client.ts";
import type { HeapSample } from "../../../../../src/hazelcast/heap-sample.ts";
import { hasRoom, memoryRequest } from "../../../../../src/jetcluster/controller/memory/memory-request.ts";
import { createMemorySource } from "../../../../../src/jetcluster/controller/memory/memory-source.ts";
import { baselineBytes } from "../../../../../src/jetcluster/core/model/memory/estimate-memory-usage.ts";
import { type Case, observe } from "../../core/observation-fixture.ts";

const megabyte = 1_000_000;
const scaleDown = { spec: { replicas: 1 }, metadata: { generation: 2 } };

/** Three equal members with heaps of 1,000 MB. The sizes are in megabytes. */
function setUp() {
  const heap = {
    maps: { orders: 100 } as Record<string, number>,
    queues: 0,
    garbage: 0,
    /** The garbage that each kind of collection leaves. A missing kind is not supported. */
    leftBy: { full: 0 } as Partial<Record<CollectionKind, number>>,
    finishesCollection: true,
    fullCollections: 0,
    responds: true,
    agent: undefined as HeapSample["agent"],
    errorAge: undefined as number | undefined,
  };
  const counts = { changes: 0, collections: 0 };
  const sample = (garbage: number): HeapSample => ({
    maxBytes: 1_000 * megabyte,
    usedBytes: baselineBytes + Object.values(heap.maps).reduce((a, b) => a + b, heap.queues + garbage) * megabyte,
    maps: Object.entries(heap.maps).flatMap(([name, size]) =>
      (["Owner", "Backup"] as const).map((role) => ({ name, role, bytes: (size * megabyte) / 2 })),
    ),
    entries: 0,
    indexBytes: 0,
    replicatedBytes: 0,
    unsizedReplicatedBytes: 0,
    units: [],
    agent: heap.agent,
    outOfMemoryAgeMillis: heap.errorAge,
    allCollections: 0,
    fullCollections: heap.fullCollections,
  });
  const client: HeapClient = {
    sample: async () => (heap.responds ? known(sample(heap.garbage)) : unknown("NoAnswer", "timed out")),
    collectionSizes: async () => [],
    async sampleWithoutGarbage(_member, _signal, kind = "full") {
      const garbage = heap.leftBy[kind];
      if (kind === "full") {
        const own = ++counts.collections;
        await Promise.resolve();
        expect(counts.collections, "full collections must not overlap").toBe(own);
      }
      if (!heap.finishesCollection) return unknown("NoAnswer", "timed out");
      return known(garbage === undefined ? undefined : sample(garbage));
    },
  };
  let time = 0;
  const onChange = () => void counts.changes++;
  const source = createMemorySource({
    client,
    now: () => time,
    onChange,
    onError: (_, error) => expect.fail(String(error)),
  });
  const state = { key: "shop/orders", lifetime: new AbortController().signal };
  const read = (more: Case = {}) => {
    const observation = observe({ size: 3, ...more });
    return source.observe(
      state,
      memoryRequest(
        observation,
        observation.members.filter((member) => member.known),
      ),
    );
  };
  /** Lets time pass, by default two minutes, and returns the first member's data in megabytes. */
  const measure = async (more: Case = {}, millis = 120_000) => {
    time += millis;
    read(more);
    await settle();
    return ((read(more)?.usage?.members[0]?.usedBytes ?? Number.NaN) - baselineBytes) / megabyte;
  };
  return { heap, counts, read, measure };
}

test("a late report of the agents triggers a reconcile", async () => {
  const { heap, counts, measure, read } = setUp();
  await measure();
  heap.agent = { version: 2, snapshotsPatched: true, jobClassesPatched: false, resultsPatched: false };
  await measure();
  expect(counts.changes).toBe(2);
  expect(read()?.agents).toEqual(observe({ size: 3 }).pods.map(({ uid }) => ({ ...heap.agent, podUid: uid })));
});

test("asks new members again with their next metrics if the agents had not reported, but only once", async () => {
  const agent = { version: 8, snapshotsPatched: true, jobClassesPatched: true, resultsPatched: true };
  const reportsAfter = async (silentSamples: number) => {
    const { heap, measure, read } = setUp();
    for (let sample = 0; sample < silentSamples; sample++) await measure({}, 6_000);
    heap.agent = agent;
    await measure({}, 6_000);
    return read()?.agents?.length;
  };
  expect([await reportsAfter(1), await reportsAfter(2)]).toEqual([3, 0]);
});

test("garbage changes nothing and pauses no member", async () => {
  const { heap, counts, measure } = setUp();
  for (const garbage of [0, 850, 300, 860]) {
    heap.garbage = garbage;
    expect(await measure()).toBe(100);
  }
  expect(counts).toEqual({ changes: 1, collections: 0 });
});

test("reports growth only when it is significant", async () => {
  const { heap, measure } = setUp();
  await measure();
  heap.maps = { orders: 120 };
  expect(await measure()).toBe(100);
  heap.maps = { orders: 140 };
  expect(await measure()).toBe(140);
});

test("counts two snapshots and the working state at any moment of a job's snapshot interval", async () => {
  const { heap, measure } = setUp();
  for (const [first, second] of [
    [100, 0],
    [100, 60],
    [0, 100],
  ] as const) {
    heap.maps = { "__jet.snapshot.a.0": first, "__jet.snapshot.a.1": second };
    expect(await measure()).toBe(250);
  }
});

test("holds a change until it has measured again, without a collection if even the garbage fits", async () => {
  const { counts, read, measure } = setUp();
  await measure();
  expect(read(scaleDown)?.pending).toBeDefined();
  await measure(scaleDown);
  expect(read(scaleDown)?.pending).toBeUndefined();
  expect(counts.collections).toBe(0);
});

test("finds data without statistics before a change, and notices when it is removed", async () => {
  const { heap, measure } = setUp();
  Object.assign(heap, { queues: 500, garbage: 200 });
  expect(await measure(scaleDown)).toBe(600);
  Object.assign(heap, { queues: 0, garbage: 700 });
  expect(await measure(scaleDown)).toBe(100);
});

test.each([
  [{ young: 50, full: 0 }, 0],
  [{ young: 800, concurrent: 50, full: 0 }, 0],
  [{ young: 800, concurrent: 800, full: 0 }, 3],
])("counts no garbage as data if collections leave %o, and needs %i full ones", async (leftBy, collections) => {
  const { heap, counts, measure } = setUp();
  Object.assign(heap, { garbage: 850, leftBy });
  expect(await measure(scaleDown)).toBe(100);
  expect(counts.collections).toBe(collections);
});

test("refuses the same changes as full collections alone, whatever the other collections leave", async () => {
  const request = memoryRequest(observe({ size: 3, ...scaleDown }), []);
  const isAllowed = async (contents: object) => {
    const { heap, measure, read } = setUp();
    Object.assign(heap, contents);
    await measure(scaleDown);
    return hasRoom({ ...request, change: "ScaleDown" }, read(scaleDown)!.usage!);
  };
  const verdicts = new Set<boolean>();
  for (let queues = 0; queues <= 500; queues += 20) {
    const expected = await isAllowed({ queues });
    verdicts.add(expected);
    for (const young of [0, 30, 100, 300])
      expect(await isAllowed({ queues, garbage: 350, leftBy: { young, concurrent: young / 2, full: 0 } })).toBe(
        expected,
      );
  }
  expect(verdicts.size).toBe(2);
});

test("counts the garbage before a change if no collection finishes", async () => {
  const { heap, measure } = setUp();
  Object.assign(heap, { garbage: 800, finishesCollection: false });
  expect(await measure(scaleDown)).toBe(900);
});

test("finds such data without a change when the members run full collections on their own", async () => {
  const { heap, measure } = setUp();
  Object.assign(heap, { queues: 500, fullCollections: 1 });
  expect(await measure()).toBe(600);
});

test("collects less and less often while a change stays refused", async () => {
  const { heap, counts, measure } = setUp();
  heap.queues = 500;
  for (let minutes = 0; minutes < 24 * 60; minutes += 2) await measure(scaleDown);
  expect(counts.collections / 3).toBe(11);
});

test("does not rely on an old measurement while a member does not respond", async () => {
  const { heap, read, measure } = setUp();
  await measure();
  heap.responds = false;
  expect(await measure(scaleDown)).toBe(100);
  expect(read(scaleDown)?.pending).toContain("orders-0");
});

test("continues from the status after a restart", async () => {
  const before = setUp();
  await before.measure();
  const status = { memory: before.read()!.usage! };
  const { heap, read, measure } = setUp();
  heap.maps = { orders: 110 };
  expect(read({ status })?.usage).toBe(status.memory);
  expect(await measure({ status })).toBe(100);
});

test.each<[string, Case]>([
  ["at rest", {}],
  ["while partitions migrate", { member: { 1: { safe: false } } }],
])("reports recent OutOfMemoryErrors %s", async (_, situation) => {
  const { heap, counts, read, measure } = setUp();
  await measure(situation);
  const { changes } = counts;
  heap.errorAge = 1_000;
  await measure(situation);
  expect(read(situation)?.outOfMemory).toHaveLength(3);
  expect(counts.changes).toBe(changes + 1);
  heap.errorAge = 3_600_000;
  await measure(situation);
  expect(read(situation)?.outOfMemory).toBeUndefined();
});
