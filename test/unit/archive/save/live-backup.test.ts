import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { decodeManifest, encodeManifest } from "../../../../src/archive/format/manifest.ts";
import { copyRunningFrom, type LiveBackupRequest } from "../../../../src/archive/save/live-backup.ts";
import { completeGeneration, createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import { requireVerified } from "../../../../src/archive/volume/verify-generation-files.ts";
import { readExecutionRecord } from "../../../../src/engine/jobs/job-config-and-record-codec.ts";
import type { JobId } from "../../../../src/engine/jobs/job-id.ts";
import { NoAnswerError } from "../../../../src/engine/protocol/errors.ts";
import { serializeLong } from "../../../../src/engine/protocol/hazelcast-serialization.ts";
import { naming } from "../../../naming.ts";
import { executionRecord, FakeCluster } from "../fake-cluster.ts";
import {
  addJobRecord,
  otherJobId,
  restoreCluster,
  runningJobId,
  sampleEntries,
  saveRequest,
  stoppedCluster,
  suspendedJobId,
  temporaryVolume,
} from "../save-restore-fixture.ts";

const chunks = 20;
const defaultTimes = { snapshotWaitMillis: 20_000, pollMillis: 1 };
const request = { ...saveRequest(), bytesPerSecond: undefined, times: defaultTimes };

/** Takes a snapshot as the engine does: writes the other snapshot map, updates the record, then clears the old map. */
function takeSnapshot(cluster: FakeCluster, id: JobId, number: number): void {
  const entries = sampleEntries(chunks + 1).map(({ key }) => ({ key, value: Buffer.from(`snapshot ${number}`) }));
  cluster.put(`__jet.snapshot.${id}.${number % 2}`, entries);
  cluster.put("__jet.executionRecords", [executionRecord(id, number, chunks, 0, number % 2)]);
  cluster.map(`__jet.snapshot.${id}.${(number + 1) % 2}`).clear();
}

/** Creates a cluster with one suspended job and one running job that takes a snapshot every `callsBetween` calls. */
function runningCluster(callsBetween: number): FakeCluster {
  const cluster = stoppedCluster();
  cluster.map("__jet.results").clear();
  cluster.put("__jet.results", sampleEntries(3, 1_000));
  cluster.view = { ...cluster.view, state: "ACTIVE" };
  cluster.jobs.set(runningJobId, "RUNNING");
  let number = 10;
  cluster.meanwhile = (call) => {
    if (call % callsBetween === 0 && cluster.jobs.has(runningJobId)) takeSnapshot(cluster, runningJobId, ++number);
  };
  return cluster;
}

function completeJob(cluster: FakeCluster, id: JobId): void {
  const { key } = executionRecord(id, 0, 0);
  cluster.put("__jet.results", [{ key, value: Buffer.from("done") }]);
  for (const name of ["__jet.records", "__jet.executionRecords"]) cluster.map(name).delete(key.toString("hex"));
  for (const name of [`snapshot.${id}.0`, `snapshot.${id}.1`, `resources.${id}`]) cluster.map(`__jet.${name}`).clear();
  cluster.jobs.delete(id);
}

/** Backs up the cluster, verifies the backup, and restores it into an empty cluster. */
async function backUpAndRestore(cluster: FakeCluster, overrides: Partial<LiveBackupRequest> = {}) {
  using volume = temporaryVolume();
  const generation = await createGeneration(volume.path);
  const manifest = await copyRunningFrom(cluster.open(), { ...request, ...overrides }, generation);
  await completeGeneration(generation, manifest);
  await requireVerified(generation, manifest);
  const restored = new FakeCluster("new");
  await restoreCluster(restored, { ...generation, manifest });
  expect([...restored.startedFromNothing]).toEqual([]);
  return { manifest, restored };
}

/** Returns the snapshot from which a restored job resumes: the ID in its record and the IDs in its state entries. */
function restoredJobState(cluster: FakeCluster, id: JobId) {
  const record = cluster.map("__jet.executionRecords").get(executionRecord(id, 0, 0).key.toString("hex"));
  const { snapshot, suspension } = readExecutionRecord(record!.value);
  const state = [...cluster.map(`__jet.snapshot.${id}.${snapshot?.dataMapIndex}`).values()];
  const values = [...new Set(state.map(({ value }) => String(value)))];
  return { id: snapshot?.id, by: suspension?.by, entries: state.length, values };
}

describe("a backup of a running cluster", () => {
  test.each([20, 37, 60])(
    "contains a complete snapshot of a job that takes one every %d calls",
    async (callsBetween) => {
      const cluster = runningCluster(callsBetween);
      const { manifest, restored } = await backUpAndRestore(cluster);
      const state = restoredJobState(restored, runningJobId);
      expect(state).toMatchObject({ by: "User", entries: chunks + 1, values: [`snapshot ${state.id}`] });
      expect(restoredJobState(restored, suspendedJobId)).toMatchObject({ id: 5, entries: chunks + 1 });
      expect([...restored.jobs.values()]).toEqual(["SUSPENDED", "SUSPENDED"]);
      expect(manifest).toMatchObject({ formatVersion: 4, live: { since: expect.any(String) }, notArchived: [] });
      expect(manifest.jobs.map(({ statusBefore, snapshotAt }) => [statusBefore, typeof snapshotAt])).toEqual([
        ["SUSPENDED", "string"],
        ["RUNNING", "string"],
      ]);
      expect(decodeManifest("manifest.json", encodeManifest(manifest))).toEqual(manifest);
      expect([cluster.view.state, ...cluster.jobs.values()]).toEqual(["ACTIVE", "RUNNING", "SUSPENDED"]);
    },
  );

  test.each(Array.from({ length: 20 }, (_, index) => index))(
    "does not mix two snapshots of equal size when it starts %d calls after the last one",
    async (late) => {
      const cluster = runningCluster(1_000_000);
      const { calls } = cluster;
      cluster.meanwhile = (call) => {
        if ((call - calls + late) % 20 !== 0) return;
        for (const number of [2 * call, 2 * call + 1, 2 * call + 2]) takeSnapshot(cluster, runningJobId, number);
      };
      const { restored } = await backUpAndRestore(cluster, { times: { snapshotWaitMillis: 0, pollMillis: 0 } });
      const { id, values } = restoredJobState(restored, runningJobId);
      expect(values).toEqual([`snapshot ${id}`]);
    },
  );

  test("reports a job whose snapshot is damaged", async () => {
    const cluster = runningCluster(50);
    const snapshot = cluster.map(`__jet.snapshot.${suspendedJobId}.0`);
    snapshot.delete([...snapshot.keys()][0]!);
    const { manifest } = await backUpAndRestore(cluster, { snapshots: "Any" });
    expect(manifest.jobs.map(({ id }) => id)).toEqual([runningJobId]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${suspendedJobId}`, kind: "job" }]);
  });

  test("omits a job that has a result, even if the engine has not removed its record yet", async () => {
    const cluster = runningCluster(50);
    cluster.put("__jet.results", [{ key: executionRecord(runningJobId, 0, 0).key, value: Buffer.from("done") }]);
    const { manifest } = await backUpAndRestore(cluster);
    expect(manifest.jobs.map(({ id }) => id)).toEqual([suspendedJobId]);
  });

  test("starts copying a job right after a new snapshot, when the most time is left", async () => {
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
      if (name.startsWith(`__jet.snapshot.${runningJobId}.`)) age = cluster.calls - taken;
      return open.maps.size(name);
    };
    await copyRunningFrom({ ...open, maps: { ...open.maps, size } }, request, await createGeneration(volume.path));
    expect(age).toBeLessThan(3);
  });

  test("is refused, or omits the job, when its snapshots complete faster than they can be copied", async () => {
    const refusal = { reason: "ContentChanged", job: runningJobId, message: naming(`job ${runningJobId}`) };
    await expect(backUpAndRestore(runningCluster(3))).rejects.toMatchObject(refusal);
    const { manifest, restored } = await backUpAndRestore(runningCluster(3), { snapshots: "Any" });
    expect(manifest.jobs.map(({ id }) => id)).toEqual([suspendedJobId]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${runningJobId}`, kind: "job" }]);
    expect([...restored.jobs.keys()]).toEqual([suspendedJobId]);
  });

  test("tolerates maps that are modified or cleared during the copy", async () => {
    const cluster = runningCluster(50);
    const { meanwhile } = cluster;
    cluster.put("emptied", sampleEntries(10));
    cluster.proxies.add("emptied");
    cluster.meanwhile = (call) => {
      meanwhile(call);
      cluster.put("orders", sampleEntries(1, 10_000 + call));
      cluster.map("orders").delete(serializeLong(BigInt(call)).toString("hex"));
      if (call > 60) cluster.map("emptied").clear();
    };
    const { restored } = await backUpAndRestore(cluster);
    expect(restored.map("orders").size).toBeGreaterThan(1_000);
  });

  test.each(Array.from({ length: 12 }, (_, index) => 10 * index))(
    "succeeds when one job completes and another is submitted after call %d",
    async (at) => {
      const cluster = runningCluster(50);
      const { meanwhile, calls } = cluster;
      cluster.meanwhile = (call) => {
        meanwhile(call);
        if (call !== calls + at + 1) return;
        completeJob(cluster, runningJobId);
        addJobRecord(cluster, otherJobId);
        cluster.put("__jet.executionRecords", [executionRecord(otherJobId, 1, 0)]);
        cluster.put(`__jet.snapshot.${otherJobId}.0`, sampleEntries(1));
        cluster.jobs.set(otherJobId, "RUNNING");
      };
      const { manifest, restored } = await backUpAndRestore(cluster, {
        times: { snapshotWaitMillis: 500, pollMillis: 1 },
      });
      const ids = manifest.jobs.map(({ id }) => id);
      expect(ids).toContain(suspendedJobId);
      expect([...restored.jobs.keys()].sort()).toEqual(ids.sort());
    },
  );

  const owners = ["b", "a", "b", "a", "b"];
  test.each([
    ["a stop has begun", { state: "PASSIVE" }, "ClusterState"],
    ["a member was replaced", { members: ["a", "c"] }, "ClusterChanged"],
    ["entries move between members", { owners }, "ClusterChanged"],
  ] as const)("aborts promptly when %s, even if it is throttled", async (_, change, reason) => {
    const cluster = runningCluster(50);
    const { calls, meanwhile } = cluster;
    cluster.meanwhile = (call) => {
      meanwhile(call);
      if (call > calls + 30) cluster.view = { ...cluster.view, ...change };
    };
    const began = performance.now();
    await expect(backUpAndRestore(cluster, { checkIntervalMillis: 10, bytesPerSecond: 100 })).rejects.toMatchObject({
      reason,
    });
    expect(performance.now() - began).toBeLessThan(3_000);
  });

  test("continues when a poll of the cluster state times out", async () => {
    using volume = temporaryVolume();
    const open = runningCluster(50).open();
    let polls = 0;
    const readView = async () => {
      polls += 1;
      if (polls === 2) throw new NoAnswerError("no connection within 5000 ms");
      return await open.maps.readView();
    };
    const slow = { ...request, checkIntervalMillis: 1, bytesPerSecond: 10_000_000 };
    await copyRunningFrom({ ...open, maps: { ...open.maps, readView } }, slow, await createGeneration(volume.path));
    expect(polls).toBeGreaterThan(3);
  });

  test("abandons a snapshot as soon as the next one completes, and removes its files", async () => {
    const cluster = runningCluster(100);
    completeJob(cluster, suspendedJobId);
    const began = performance.now();
    // At this rate, each copy of the state would take a minute.
    const slow = { bytesPerSecond: 10, times: { ...defaultTimes, check: 1 } };
    using volume = temporaryVolume();
    const generation = await createGeneration(volume.path);
    const copy = copyRunningFrom(cluster.open(), { ...request, ...slow }, generation);
    await expect(copy).rejects.toMatchObject({ reason: "ContentChanged", job: runningJobId });
    expect(performance.now() - began).toBeLessThan(5_000);
    expect(readdirSync(generation.directory)).toEqual([]);
  });

  test("does not save an entry as permanent if a client gave it a TTL during the copy", async () => {
    using volume = temporaryVolume();
    const cluster = runningCluster(50);
    const entries = sampleEntries(60_000);
    cluster.put("orders", entries);
    const expiring = entries
      .slice(0, 600)
      .map((entry) => ({ ...entry, expiry: { ttlMillis: 9_000, maxIdleMillis: 0 } }));
    const open = cluster.open();
    const reader = (name: string) => {
      const read = open.maps.reader(name);
      const partition = (index: number) => {
        if (name === "orders") cluster.putExpiring(name, expiring);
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

  test("respects the rate limit, also for many small entries", async () => {
    const cluster = runningCluster(50);
    cluster.put("values", [{ key: serializeLong(1n), value: Buffer.alloc(1_000_000) }]);
    cluster.proxies.add("values");
    const began = performance.now();
    const bytesPerSecond = 10_000_000;
    const { manifest } = await backUpAndRestore(cluster, { bytesPerSecond });
    const orders = manifest.maps.find(({ name }) => name === "orders");
    const counted = 1_000_000 + 4_096 * (orders?.entries ?? 0);
    expect(performance.now() - began).toBeGreaterThan((1_000 * counted) / bytesPerSecond);
  });
});
