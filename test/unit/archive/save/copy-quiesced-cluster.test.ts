import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { RefusalReason } from "../../../../src/api/reasons/archive-errors.ts";
import type { Progress } from "../../../../src/archive/cluster/progress-meter.ts";
import { copyFrom } from "../../../../src/archive/save/copy-quiesced-cluster.ts";
import { createGeneration, listGenerations } from "../../../../src/archive/volume/generation-directories.ts";
import { verifyGeneration } from "../../../../src/archive/volume/verify-generation-files.ts";
import type { FakeCluster } from "../fake-cluster.ts";
import {
  otherJobId,
  runningJobId,
  sampleEntries,
  saveRequest,
  stoppedCluster,
  suspendedJobId,
  temporaryVolume,
} from "../save-restore-fixture.ts";

describe("a save", () => {
  test("records every map with its counts and the previous job statuses, and writes files that match the manifest", async () => {
    using volume = temporaryVolume();
    const generation = await createGeneration(volume.path);
    const reports: Progress[] = [];
    const request = saveRequest({ onProgress: (progress) => reports.push(progress) });
    const manifest = await copyFrom(stoppedCluster().open(), request, generation);
    expect(Object.fromEntries(manifest.maps.map(({ name, entries }) => [name, entries]))).toEqual({
      "__jet.records": 2,
      "__jet.executionRecords": 2,
      [`__jet.snapshot.${runningJobId}.0`]: 21,
      [`__jet.snapshot.${suspendedJobId}.0`]: 21,
      [`__jet.resources.${runningJobId}`]: 2,
      [`__jet.resources.${suspendedJobId}`]: 2,
      "__jet.results": 3,
      orders: 1_200,
      empty: 0,
    });
    expect(manifest.jobs.map(({ id, statusBefore }) => [id, statusBefore])).toEqual([
      [runningJobId, "RUNNING"],
      [suspendedJobId, "SUSPENDED"],
    ]);
    expect(manifest).toMatchObject({
      engine: { version: "5.7.0", line: "5.7" },
      cluster: { id: "old", name: "orders", formedSize: 3, partitionCount: 5 },
    });
    expect((await verifyGeneration(generation, manifest)).filter(({ problem }) => problem)).toEqual([]);
    expect(reports.at(-1)).toMatchObject({ step: "copying", entries: 1_253, entriesTotal: 1_253 });
  });

  test("leaves an interrupted generation without a manifest when it fails at any point", async () => {
    const reference = stoppedCluster();
    using first = temporaryVolume();
    await copyFrom(reference.open(), saveRequest(), await createGeneration(first.path));
    for (let failsAt = 0; failsAt < reference.calls; failsAt++) {
      using volume = temporaryVolume();
      const generation = await createGeneration(volume.path);
      const cluster = stoppedCluster();
      cluster.failsAt = failsAt;
      await expect(copyFrom(cluster.open(), saveRequest(), generation)).rejects.toThrow("the connection failed");
      expect((await listGenerations(volume.path)).map(({ content }) => content.kind)).toEqual(["interrupted"]);
      expect(readdirSync(generation.directory)).not.toContain("manifest.json");
    }
  });

  test("does not need job configurations that only members can read", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    cluster.configsUnread = "Malformed";
    const manifest = await copyFrom(cluster.open(), saveRequest(), await createGeneration(volume.path));
    expect(manifest.jobs.map(({ quorum, protected: isProtected }) => isProtected === quorum > 0)).toEqual([true, true]);
    cluster.configsUnread = "NoAnswer";
    await expect(copyFrom(cluster.open(), saveRequest(), await createGeneration(volume.path))).rejects.toThrow(
      "NoAnswer",
    );
  });

  test("reports light jobs as not archived", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    cluster.jobs.set(otherJobId, "RUNNING");
    cluster.light.add(otherJobId);
    const manifest = await copyFrom(cluster.open(), saveRequest(), await createGeneration(volume.path));
    expect(manifest.notArchived).toEqual([
      { name: `job ${otherJobId}`, kind: "light job", reason: expect.any(String) },
    ]);
    expect(manifest.jobs.map(({ id }) => id)).toEqual([runningJobId, suspendedJobId]);
  });

  const refusals: [string, (cluster: FakeCluster) => void, RefusalReason][] = [
    ["is ACTIVE", (c) => (c.view = { ...c.view, state: "ACTIVE" }), "ClusterState"],
    ["has a running job", (c) => c.jobs.set(runningJobId, "NOT_RUNNING"), "JobNotSuspended"],
    ["has a job that was not recorded", (c) => c.jobs.set(otherJobId, "SUSPENDED"), "JobNotNoted"],
    ["has a job without an execution record", (c) => c.map("__jet.executionRecords").clear(), "JobRecordsIncomplete"],
    [
      "lost a chunk",
      (c) =>
        c.map(`__jet.snapshot.${runningJobId}.0`).delete([...c.map(`__jet.snapshot.${runningJobId}.0`).keys()][0]!),
      "SnapshotIncomplete",
    ],
    ["lists fewer jobs than it has records", (c) => c.unlisted.add(suspendedJobId), "JobRecordsIncomplete"],
  ];
  test.each(refusals)("is refused when the cluster %s", async (_, change, reason) => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    await copyFrom(cluster.open(), saveRequest(), await createGeneration(volume.path));
    change(cluster);
    const generation = await createGeneration(volume.path);
    await expect(copyFrom(cluster.open(), saveRequest(), generation)).rejects.toMatchObject({ reason });
  });

  test("reports a damaged snapshot and saves everything else if damaged snapshots are tolerated", async () => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    const snapshot = cluster.map(`__jet.snapshot.${runningJobId}.0`);
    snapshot.delete([...snapshot.keys()][0]!);
    const request = saveRequest({ snapshots: "Any" });
    const manifest = await copyFrom(cluster.open(), request, await createGeneration(volume.path));
    expect(manifest.jobs.map(({ id }) => id)).toEqual([runningJobId, suspendedJobId]);
    expect(manifest.notArchived).toMatchObject([{ name: `job ${runningJobId}` }]);
  });

  test.each<[string, (cluster: FakeCluster) => void, RefusalReason]>([
    ["a member was replaced", (c) => (c.view = { ...c.view, members: ["a", "c"] }), "ClusterChanged"],
    ["entries were added", (c) => c.put("orders", sampleEntries(1, 1_000_000)), "ContentChanged"],
    ["it became ACTIVE", (c) => (c.view = { ...c.view, state: "ACTIVE" }), "ClusterState"],
  ])("is refused when %s during the copy", async (_, change, reason) => {
    using volume = temporaryVolume();
    const cluster = stoppedCluster();
    const onProgress = ({ entries }: Progress) => void (entries > 0 && change(cluster));
    const copy = copyFrom(cluster.open(), saveRequest({ onProgress }), await createGeneration(volume.path));
    await expect(copy).rejects.toMatchObject({ reason });
  });

  test("stops when its signal is aborted and leaves no manifest", async () => {
    using volume = temporaryVolume();
    const stopping = new AbortController();
    const onProgress = () => stopping.abort(new Error("given up"));
    const request = saveRequest({ signal: stopping.signal, onProgress });
    const generation = await createGeneration(volume.path);
    await expect(copyFrom(stoppedCluster().open(), request, generation)).rejects.toThrow("given up");
    expect(readdirSync(generation.directory)).toEqual([]);
  });
});
