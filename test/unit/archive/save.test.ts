import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { Progress } from "../../../src/archive/cluster/progress.ts";
import type { RefusalReason } from "../../../src/archive/cluster/refused-error.ts";
import { copyFrom } from "../../../src/archive/save/save.ts";
import { createGeneration, listGenerations } from "../../../src/archive/volume/generations.ts";
import { verifyGeneration } from "../../../src/archive/volume/verify.ts";
import { copyRequest, ran, rested, someEntries, stoppedCluster, stranger, temporaryVolume } from "./archive-fixture.ts";
import type { FakeCluster } from "./fake-cluster.ts";

describe("a copy of a cluster", () => {
  test("has every map with its counts, the jobs as they were, and files that are as the manifest says", async () => {
    using volume = temporaryVolume();
    const generation = await createGeneration(volume.path);
    const told: Progress[] = [];
    const request = copyRequest({ onProgress: (progress) => told.push(progress) });
    const manifest = await copyFrom(stoppedCluster().open(), request, generation);
    expect(Object.fromEntries(manifest.maps.map(({ name, entries }) => [name, entries]))).toEqual({
      "__jet.records": 2,
      "__jet.executionRecords": 2,
      [`__jet.snapshot.${ran}.0`]: 21,
      [`__jet.snapshot.${rested}.0`]: 21,
      [`__jet.resources.${ran}`]: 2,
      [`__jet.resources.${rested}`]: 2,
      "__jet.results": 3,
      orders: 1_200,
      empty: 0,
    });
    expect(manifest.jobs.map(({ id, statusBefore }) => [id, statusBefore])).toEqual([
      [ran, "RUNNING"],
      [rested, "SUSPENDED"],
    ]);
    expect(manifest).toMatchObject({
      engine: { version: "5.7.0", line: "5.7" },
      cluster: { id: "old", name: "orders", formedSize: 3, partitionCount: 5 },
    });
    expect((await verifyGeneration(generation, manifest)).filter(({ problem }) => problem)).toEqual([]);
    expect(told.at(-1)).toMatchObject({ step: "copying", entries: 1_253, entriesTotal: 1_253 });
  });

  test("that failed at any point leaves no file behind that is not whole, and no manifest", async () => {
    const whole = stoppedCluster();
    using first = temporaryVolume();
    await copyFrom(whole.open(), copyRequest(), await createGeneration(first.path));
    for (let failsAt = 0; failsAt < whole.calls; failsAt++) {
      using volume = temporaryVolume();
      const generation = await createGeneration(volume.path);
      const cluster = stoppedCluster();
      cluster.failsAt = failsAt;
      await expect(copyFrom(cluster.open(), copyRequest(), generation)).rejects.toThrow("the connection failed");
      expect((await listGenerations(volume.path)).map(({ content }) => content.kind)).toEqual(["interrupted"]);
      expect(readdirSync(generation.directory)).not.toContain("manifest.json");
    }
  });

  test("needs nothing of jobs' configurations that only members can read", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    cluster.configsUnread = "Malformed";
    const manifest = await copyFrom(cluster.open(), copyRequest(), await createGeneration(volume.path));
    expect(manifest.jobs.map(({ quorum, protected: isProtected }) => isProtected === quorum > 0)).toEqual([true, true]);
    cluster.configsUnread = "NoAnswer";
    await expect(copyFrom(cluster.open(), copyRequest(), await createGeneration(volume.path))).rejects.toThrow(
      "NoAnswer",
    );
  });

  test("names the jobs that the engine keeps nothing of", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    cluster.jobs.set(stranger, "RUNNING");
    cluster.light.add(stranger);
    const manifest = await copyFrom(cluster.open(), copyRequest(), await createGeneration(volume.path));
    expect(manifest.notArchived).toEqual([{ name: `job ${stranger}`, kind: "light job", reason: expect.any(String) }]);
    expect(manifest.jobs.map(({ id }) => id)).toEqual([ran, rested]);
  });

  const refusals: [string, (cluster: FakeCluster) => void, RefusalReason][] = [
    ["is ACTIVE", (c) => (c.sight = { ...c.sight, state: "ACTIVE" }), "ClusterState"],
    ["has a job that runs", (c) => c.jobs.set(ran, "NOT_RUNNING"), "JobNotSuspended"],
    ["has a job that was not noted", (c) => c.jobs.set(stranger, "SUSPENDED"), "JobNotNoted"],
    ["has a job without an execution record", (c) => c.map("__jet.executionRecords").clear(), "JobRecordsIncomplete"],
    [
      "lost a chunk",
      (c) => c.map(`__jet.snapshot.${ran}.0`).delete([...c.map(`__jet.snapshot.${ran}.0`).keys()][0]!),
      "SnapshotIncomplete",
    ],
    ["lists fewer jobs than it has records", (c) => c.unlisted.add(rested), "JobRecordsIncomplete"],
  ];
  test.each(refusals)("is refused when the cluster %s", async (_, change, reason) => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    await copyFrom(cluster.open(), copyRequest(), await createGeneration(volume.path));
    change(cluster);
    const generation = await createGeneration(volume.path);
    await expect(copyFrom(cluster.open(), copyRequest(), generation)).rejects.toMatchObject({ reason });
  });

  test("has all others beside a job with a damaged snapshot, where nothing else could be saved, and names it", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    const snapshot = cluster.map(`__jet.snapshot.${ran}.0`);
    snapshot.delete([...snapshot.keys()][0]!);
    const request = copyRequest({ snapshots: "Any" });
    const manifest = await copyFrom(cluster.open(), request, await createGeneration(volume.path));
    expect(manifest.jobs.map(({ id }) => id)).toEqual([ran, rested]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${ran}` }]);
  });

  test.each<[string, (cluster: FakeCluster) => void, RefusalReason]>([
    ["a member was exchanged", (c) => (c.sight = { ...c.sight, members: ["a", "c"] }), "ClusterChanged"],
    ["entries came", (c) => c.put("orders", someEntries(1, 1_000_000)), "ContentChanged"],
    ["it became ACTIVE", (c) => (c.sight = { ...c.sight, state: "ACTIVE" }), "ClusterState"],
  ])("is refused when meanwhile %s", async (_, change, reason) => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    const onProgress = ({ entries }: Progress) => void (entries > 0 && change(cluster));
    const copy = copyFrom(cluster.open(), copyRequest({ onProgress }), await createGeneration(volume.path));
    await expect(copy).rejects.toMatchObject({ reason });
  });

  test("ends with its signal, and leaves no manifest", async () => {
    using volume = temporaryVolume();
    const stopping = new AbortController();
    const onProgress = () => stopping.abort(new Error("given up"));
    const request = copyRequest({ signal: stopping.signal, onProgress });
    const generation = await createGeneration(volume.path);
    await expect(copyFrom(stoppedCluster().open(), request, generation)).rejects.toThrow("given up");
    expect(readdirSync(generation.directory)).toEqual([]);
  });
});
