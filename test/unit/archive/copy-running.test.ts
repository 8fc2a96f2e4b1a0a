import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { decodeManifest, encodeManifest } from "../../../src/archive/format/manifest.ts";
import { copyRunningFrom, type LiveBackupRequest } from "../../../src/archive/save/live-backup.ts";
import { completeGeneration, createGeneration } from "../../../src/archive/volume/generations.ts";
import { requireVerified } from "../../../src/archive/volume/verify.ts";
import { readExecutionRecord } from "../../../src/engine/jobs/job-data.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import { NoAnswerError } from "../../../src/engine/protocol/errors.ts";
import { serializeLong } from "../../../src/engine/protocol/serialization.ts";
import { naming } from "../../naming.ts";
import {
  addRecord,
  copyRequest,
  load,
  ran,
  rested,
  someEntries,
  stoppedCluster,
  stranger,
  temporaryVolume,
} from "./archive-fixture.ts";
import { executionRecord, FakeCluster } from "./fake-cluster.ts";

const chunks = 20;
const usual = { patience: 20_000, look: 1 };
const request = { ...copyRequest(), bytesPerSecond: undefined, times: usual };

/** As the engine does it: into the other map, then the record, and then the old map is cleared. */
function takeSnapshot(cluster: FakeCluster, id: JobId, number: number): void {
  const entries = someEntries(chunks + 1).map(({ key }) => ({ key, value: Buffer.from(`snapshot ${number}`) }));
  cluster.put(`__jet.snapshot.${id}.${number % 2}`, entries);
  cluster.put("__jet.executionRecords", [executionRecord(id, number, chunks, 0, number % 2)]);
  cluster.map(`__jet.snapshot.${id}.${(number + 1) % 2}`).clear();
}

/** One job runs and takes a snapshot each so many calls of ours; one is suspended. */
function runningCluster(callsBetween: number): FakeCluster {
  const cluster = stoppedCluster();
  cluster.map("__jet.results").clear();
  cluster.put("__jet.results", someEntries(3, 1_000));
  cluster.sight = { ...cluster.sight, state: "ACTIVE" };
  cluster.jobs.set(ran, "RUNNING");
  let number = 10;
  cluster.meanwhile = (call) => {
    if (call % callsBetween === 0 && cluster.jobs.has(ran)) takeSnapshot(cluster, ran, ++number);
  };
  return cluster;
}

function end(cluster: FakeCluster, id: JobId): void {
  const { key } = executionRecord(id, 0, 0);
  cluster.put("__jet.results", [{ key, value: Buffer.from("done") }]);
  for (const name of ["__jet.records", "__jet.executionRecords"]) cluster.map(name).delete(key.toString("hex"));
  for (const name of [`snapshot.${id}.0`, `snapshot.${id}.1`, `resources.${id}`]) cluster.map(`__jet.${name}`).clear();
  cluster.jobs.delete(id);
}

/** Copies it, verifies that, and restores it into an empty cluster. */
async function copied(cluster: FakeCluster, more: Partial<LiveBackupRequest> = {}) {
  using volume = temporaryVolume();
  const generation = await createGeneration(volume.path);
  const manifest = await copyRunningFrom(cluster.open(), { ...request, ...more }, generation);
  await completeGeneration(generation, manifest);
  await requireVerified(generation, manifest);
  const restored = new FakeCluster("new");
  await load(restored, { ...generation, manifest });
  expect([...restored.startedFromNothing]).toEqual([]);
  return { manifest, restored };
}

/** What a restored job goes on from: the number in its record, and those in its state. */
function stateOf(cluster: FakeCluster, id: JobId) {
  const record = cluster.map("__jet.executionRecords").get(executionRecord(id, 0, 0).key.toString("hex"));
  const { snapshot, suspension } = readExecutionRecord(record!.value);
  const state = [...cluster.map(`__jet.snapshot.${id}.${snapshot?.dataMapIndex}`).values()];
  const values = [...new Set(state.map(({ value }) => String(value)))];
  return { id: snapshot?.id, by: suspension?.by, entries: state.length, values };
}

describe("a copy of a cluster that works", () => {
  test.each([20, 37, 60])("has a whole snapshot of a job that takes one each %d calls", async (callsBetween) => {
    const cluster = runningCluster(callsBetween);
    const { manifest, restored } = await copied(cluster);
    const state = stateOf(restored, ran);
    expect(state).toMatchObject({ by: "User", entries: chunks + 1, values: [`snapshot ${state.id}`] });
    expect(stateOf(restored, rested)).toMatchObject({ id: 5, entries: chunks + 1 });
    expect([...restored.jobs.values()]).toEqual(["SUSPENDED", "SUSPENDED"]);
    expect(manifest).toMatchObject({ formatVersion: 3, live: { since: expect.any(String) }, notArchived: [] });
    expect(manifest.jobs.map(({ statusBefore, snapshotAt }) => [statusBefore, typeof snapshotAt])).toEqual([
      ["SUSPENDED", "string"],
      ["RUNNING", "string"],
    ]);
    expect(decodeManifest("manifest.json", encodeManifest(manifest))).toEqual(manifest);
    expect([cluster.sight.state, ...cluster.jobs.values()]).toEqual(["ACTIVE", "RUNNING", "SUSPENDED"]);
  });

  test.each(Array.from({ length: 20 }, (_, index) => index))(
    "is not of two snapshots with as many entries, begun %d calls after the last one",
    async (late) => {
      const cluster = runningCluster(1_000_000);
      const { calls } = cluster;
      cluster.meanwhile = (call) => {
        if ((call - calls + late) % 20 !== 0) return;
        for (const number of [2 * call, 2 * call + 1, 2 * call + 2]) takeSnapshot(cluster, ran, number);
      };
      const { restored } = await copied(cluster, { times: { patience: 0, look: 0 } });
      const { id, values } = stateOf(restored, ran);
      expect(values).toEqual([`snapshot ${id}`]);
    },
  );

  test("names a job whose snapshot is damaged", async () => {
    const cluster = runningCluster(50);
    const snapshot = cluster.map(`__jet.snapshot.${rested}.0`);
    snapshot.delete([...snapshot.keys()][0]!);
    const { manifest } = await copied(cluster, { snapshots: "Any" });
    expect(manifest.jobs.map(({ id }) => id)).toEqual([ran]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${rested}`, kind: "job" }]);
  });

  test("has no job whose result it has, though the engine has not removed its record yet", async () => {
    const cluster = runningCluster(50);
    cluster.put("__jet.results", [{ key: executionRecord(ran, 0, 0).key, value: Buffer.from("done") }]);
    const { manifest } = await copied(cluster);
    expect(manifest.jobs.map(({ id }) => id)).toEqual([rested]);
  });

  test("begins with a job right after a new snapshot, when there is most time", async () => {
    using volume = temporaryVolume();
    const cluster = runningCluster(50);
    const { meanwhile } = cluster;
    let taken = 0;
    cluster.meanwhile = (call) => {
      meanwhile(call);
      if (call % 50 === 0) taken = call;
    };
    const open = cluster.open();
    let age = Number.POSITIVE_INFINITY;
    const size = (name: string) => {
      if (name.startsWith(`__jet.snapshot.${ran}.`)) age = cluster.calls - taken;
      return open.maps.size(name);
    };
    await copyRunningFrom({ ...open, maps: { ...open.maps, size } }, request, await createGeneration(volume.path));
    expect(age).toBeLessThan(3);
  });

  test("is refused where a job's snapshots follow each other faster than one is copied, or has all others", async () => {
    const refusal = { reason: "ContentChanged", job: ran, message: naming(`job ${ran}`) };
    await expect(copied(runningCluster(3))).rejects.toMatchObject(refusal);
    const { manifest, restored } = await copied(runningCluster(3), { snapshots: "Any" });
    expect(manifest.jobs.map(({ id }) => id)).toEqual([rested]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${ran}`, kind: "job" }]);
    expect([...restored.jobs.keys()]).toEqual([rested]);
  });

  test("has maps whose entries come and go meanwhile, and one that is emptied", async () => {
    const cluster = runningCluster(50);
    const { meanwhile } = cluster;
    cluster.put("emptied", someEntries(10));
    cluster.proxies.add("emptied");
    cluster.meanwhile = (call) => {
      meanwhile(call);
      cluster.put("orders", someEntries(1, 10_000 + call));
      cluster.map("orders").delete(serializeLong(BigInt(call)).toString("hex"));
      if (call > 60) cluster.map("emptied").clear();
    };
    const { restored } = await copied(cluster);
    expect(restored.map("orders").size).toBeGreaterThan(1_000);
  });

  test.each(Array.from({ length: 12 }, (_, index) => 10 * index))(
    "fails for no job that ends, and none that comes, after call %d",
    async (at) => {
      const cluster = runningCluster(50);
      const { meanwhile, calls } = cluster;
      cluster.meanwhile = (call) => {
        meanwhile(call);
        if (call !== calls + at + 1) return;
        end(cluster, ran);
        addRecord(cluster, stranger);
        cluster.put("__jet.executionRecords", [executionRecord(stranger, 1, 0)]);
        cluster.put(`__jet.snapshot.${stranger}.0`, someEntries(1));
        cluster.jobs.set(stranger, "RUNNING");
      };
      const { manifest, restored } = await copied(cluster, { times: { patience: 500, look: 1 } });
      const ids = manifest.jobs.map(({ id }) => id);
      expect(ids).toContain(rested);
      expect([...restored.jobs.keys()].sort()).toEqual(ids.sort());
    },
  );

  const owners = ["b", "a", "b", "a", "b"];
  test.each([
    ["a stop has begun", { state: "PASSIVE" }, "ClusterState"],
    ["a member was exchanged", { members: ["a", "c"] }, "ClusterChanged"],
    ["entries move between members", { owners }, "ClusterChanged"],
  ] as const)("ends at once when %s, however slow it is", async (_, change, reason) => {
    const cluster = runningCluster(50);
    const { calls, meanwhile } = cluster;
    cluster.meanwhile = (call) => {
      meanwhile(call);
      if (call > calls + 30) cluster.sight = { ...cluster.sight, ...change };
    };
    const began = performance.now();
    await expect(copied(cluster, { every: 10, bytesPerSecond: 100 })).rejects.toMatchObject({ reason });
    expect(performance.now() - began).toBeLessThan(3_000);
  });

  test("goes on when a member is slow to answer how the cluster is", async () => {
    using volume = temporaryVolume();
    const open = runningCluster(50).open();
    let looks = 0;
    const look = async () => {
      looks += 1;
      if (looks === 2) throw new NoAnswerError("no connection within 5000 ms");
      return await open.maps.look();
    };
    const slow = { ...request, every: 1, bytesPerSecond: 10_000_000 };
    await copyRunningFrom({ ...open, maps: { ...open.maps, look } }, slow, await createGeneration(volume.path));
    expect(looks).toBeGreaterThan(3);
  });

  test("gives up a snapshot as soon as there is the next one, and leaves nothing of it", async () => {
    const cluster = runningCluster(100);
    end(cluster, rested);
    const began = performance.now();
    // Each copy of the state would take a minute.
    const slow = { bytesPerSecond: 10, times: { ...usual, check: 1 } };
    using volume = temporaryVolume();
    const generation = await createGeneration(volume.path);
    const copy = copyRunningFrom(cluster.open(), { ...request, ...slow }, generation);
    await expect(copy).rejects.toMatchObject({ reason: "ContentChanged", job: ran });
    expect(performance.now() - began).toBeLessThan(5_000);
    expect(readdirSync(generation.directory)).toEqual([]);
  });

  test("has no entry for good that a client gave a time to live while it was copied", async () => {
    using volume = temporaryVolume();
    const cluster = runningCluster(50);
    const entries = someEntries(60_000);
    cluster.put("orders", entries);
    const ending = entries.slice(0, 600).map((entry) => ({ ...entry, expiry: { ttlMillis: 9_000, maxIdleMillis: 0 } }));
    const open = cluster.open();
    const reader = (name: string) => {
      const read = open.maps.reader(name);
      const partition = (index: number) => {
        if (name === "orders") cluster.putExpiring(name, ending);
        return read.partition(index);
      };
      return { ...read, partition };
    };
    const generation = await createGeneration(volume.path);
    const manifest = await copyRunningFrom({ ...open, maps: { ...open.maps, reader } }, request, generation);
    expect(manifest.maps).toContainEqual(expect.objectContaining({ name: "orders", entries: 59_400 }));
    expect(manifest.structures).toMatchObject([{ name: "orders", entries: 600 }]);
    await completeGeneration(generation, manifest);
    await requireVerified(generation, manifest);
  });

  test("takes its time where it may copy only so many bytes a second, and for many small entries, too", async () => {
    const cluster = runningCluster(50);
    cluster.put("values", [{ key: serializeLong(1n), value: Buffer.alloc(1_000_000) }]);
    cluster.proxies.add("values");
    const began = performance.now();
    const bytesPerSecond = 10_000_000;
    const { manifest } = await copied(cluster, { bytesPerSecond });
    const orders = manifest.maps.find(({ name }) => name === "orders");
    const counted = 1_000_000 + 4_096 * (orders?.entries ?? 0);
    expect(performance.now() - began).toBeGreaterThan((1_000 * counted) / bytesPerSecond);
  });
});
