import { afterAll, beforeAll, expect, test } from "vitest";
import type { Progress } from "../../../../src/archive/cluster/progress-meter.ts";
import { type RestoreRequest, restoreInto } from "../../../../src/archive/restore/restore.ts";
import { copyFrom } from "../../../../src/archive/save/copy-quiesced-cluster.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import type { VerifiedGeneration } from "../../../../src/archive/volume/verified-generations.ts";
import type { ClusterMaps } from "../../../../src/engine/maps/client.ts";
import { EngineError } from "../../../../src/engine/protocol/errors.ts";
import { FakeCluster } from "../fake-cluster.ts";
import { restoreCluster, sampleEntries, saveRequest, temporaryVolume } from "../save-restore-fixture.ts";

const nextTurn = () => new Promise(setImmediate);
const volume = temporaryVolume();
const original = new FakeCluster("old", "PASSIVE");
let archive: VerifiedGeneration;
let mostReads = 0;

beforeAll(async () => {
  for (let number = 0; number < 20; number++) {
    const value = Buffer.alloc(number === 10 ? 3_000_000 : 10, number);
    original.proxies.add(`map-${number}`);
    original.put(
      `map-${number}`,
      sampleEntries(3, number).map(({ key }) => ({ key, value })),
    );
    original.structures.hold({ kind: "queue", name: `queue-${number}` }, ["a", "b", "a", String(number)]);
  }
  const open = original.open();
  const { structures } = open.maps;
  let reads = 0;
  const read: typeof structures.read = async function* (structure) {
    mostReads = Math.max(mostReads, ++reads);
    await nextTurn();
    yield* structures.read(structure);
    reads--;
  };
  const generation = { ...(await createGeneration(volume.path)), encrypts: true } as const;
  const cluster = { ...open, maps: { ...open.maps, structures: { ...structures, read } } };
  archive = { ...generation, manifest: await copyFrom(cluster, saveRequest(), generation) };
});
afterAll(() => volume[Symbol.dispose]());

function restore(
  cluster: FakeCluster,
  change: (maps: ClusterMaps) => Partial<ClusterMaps>,
  more: Partial<RestoreRequest> = {},
) {
  const open = cluster.open();
  const request = { streams: 4, mapStores: {}, signal: open.signal, onProgress() {}, ...more };
  return restoreInto({ ...open, maps: { ...open.maps, ...change(open.maps) } }, request, archive);
}

test("a save reads one structure at a time, and lists the files in the order of the structures", () => {
  expect(mostReads).toBe(1);
  const paths = archive.manifest.structures?.flatMap(({ files }) => files.map(({ path }) => path));
  expect(paths).toHaveLength(20);
  expect(paths).toEqual(paths?.toSorted());
});

test("writes small maps side by side, but a large one and one with a store alone", async () => {
  const writing = new Set<string>();
  const accompanied = new Set<string>();
  const reports: Progress[] = [];
  const cluster = new FakeCluster("new");
  const observe = (maps: ClusterMaps): Partial<ClusterMaps> => ({
    async createProxy(name) {
      if (writing.add(name).size > 1) for (const each of writing) accompanied.add(each);
    },
    size: (name) => maps.size(name).finally(() => writing.delete(name)),
  });
  await restore(cluster, observe, {
    mapStores: { "map-3": true },
    include: ["map-3"],
    onProgress: (each) => reports.push(each),
  });
  expect([...original.proxies].filter((name) => !accompanied.has(name))).toEqual(["map-3", "map-10"]);
  expect([cluster.text(), cluster.structures.text()]).toEqual([original.text(), original.structures.text()]);
  expect(reports.at(-1)).toMatchObject({ entries: 140, millisLeft: 0 });
});

test("restores the rest if the members reject some maps, and lists those in the order of the archive", async () => {
  const cluster = new FakeCluster("new");
  const rejecting = (maps: ClusterMaps): Partial<ClusterMaps> => ({
    writer(name) {
      if (["map-2", "map-10"].includes(name)) throw new EngineError("HazelcastSerializationException", "no class");
      return maps.writer(name);
    },
  });
  expect(await restore(cluster, rejecting, { skipsUnrestorable: true })).toEqual({
    skipped: ["map/map-2", "map/map-10"],
  });
  expect(Object.keys(cluster.text())).toHaveLength(18);
});

test("sends nothing after a failure is reported, and leaves no duplicates when it is repeated", async () => {
  for (const failsAt of [25, 50, 90, 120]) {
    const cluster = Object.assign(new FakeCluster("new"), { failsAt });
    await expect(restoreCluster(cluster, archive)).rejects.toThrow("the connection failed");
    const { calls } = cluster;
    for (let turns = 0; turns < 50; turns++) await nextTurn();
    expect(cluster.calls).toBe(calls);
    cluster.failsAt = Number.POSITIVE_INFINITY;
    await restoreCluster(cluster, archive);
    expect([cluster.text(), cluster.structures.text()]).toEqual([original.text(), original.structures.text()]);
  }
});
