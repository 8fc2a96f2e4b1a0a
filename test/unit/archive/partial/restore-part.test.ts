import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Task, type TaskInput, taskArguments } from "../../../../src/api/archive/task.ts";
import { ProgressMeter } from "../../../../src/archive/cluster/progress-meter.ts";
import { FileDigests } from "../../../../src/archive/format/file-digests.ts";
import { manifestDigest } from "../../../../src/archive/format/manifest.ts";
import { listMaps } from "../../../../src/archive/partial/list-contents.ts";
import { openLocalCopy } from "../../../../src/archive/partial/local-copy.ts";
import { jobPart } from "../../../../src/archive/partial/restore-one-job.ts";
import { writeMap } from "../../../../src/archive/partial/restore-one-map.ts";
import { restorePart } from "../../../../src/archive/partial/restore-part.ts";
import type { VerifiedGeneration } from "../../../../src/archive/volume/verified-generations.ts";
import type { HeapClient } from "../../../../src/engine/metrics/heap-client.ts";
import { taskOf } from "../../../archive-tasks.ts";
import { executionRecord, FakeCluster, snapshotSummary } from "../fake-cluster.ts";
import { FakeS3 } from "../object-storage/fake-s3.ts";
import { connectStorage, signal } from "../object-storage/storage-fixture.ts";
import {
  archiveCluster,
  runningJobId,
  sampleEntries,
  stoppedCluster,
  suspendedJobId,
  temporaryVolume,
} from "../save-restore-fixture.ts";

const volume = temporaryVolume();
const original = stoppedCluster();
const noMetrics = async () => ({ known: true, value: undefined }) as const;
const heaps: HeapClient = { sample: noMetrics, sampleWithoutGarbage: noMetrics, collectionSizes: async () => [] };
type Part = Pick<TaskInput<"restore-one">, "part" | "name" | "target" | "replace" | "allowSideEffects">;
const map: Part = { part: "map", name: "orders", target: "orders", replace: true, allowSideEffects: true };
const job = (id: string): Part => ({ part: "job", name: `job ${id}`, target: "moved" });
let archive: VerifiedGeneration;

beforeAll(async () => {
  for (const id of [runningJobId, suspendedJobId]) {
    original.map(`__jet.snapshot.${id}.0`).clear();
    original.put(`__jet.snapshot.${id}.0`, [...sampleEntries(20), snapshotSummary(id, 5, 20)]);
  }
  archive = await archiveCluster(original, volume.path);
});
afterAll(() => volume[Symbol.dispose]());

async function restore(
  cluster: FakeCluster,
  part: Part & Partial<Pick<TaskInput<"restore-one">, "place">>,
  beforeFirstWrite = () => {},
) {
  const digest = manifestDigest(readFileSync(join(archive.directory, "manifest.json"), "utf8"));
  const copy = { place: volume.path, generation: 1, nonce: archive.manifest.generation.nonce, digest };
  const target = { clusterName: "orders", clusterId: "new", members: [{ host: "10.0.0.1", port: 5701 }] };
  const task = taskOf({
    args: taskArguments({ kind: "restore-one", ...copy, ...target, ...part }),
  }) as Task<"restore-one">;
  await using cleanup = new AsyncDisposableStack();
  const context = { connect: async () => cluster.open(), heaps, signal, onProgress: () => {}, beforeFirstWrite };
  return await restorePart(task, await openLocalCopy(task, cleanup, signal), context);
}

test("reads only the manifest and the map's own files from a bucket, each once", async () => {
  await using store = await FakeS3.start();
  using bucket = (await connectStorage(store)).bucket;
  for (const file of readdirSync(archive.directory))
    await bucket.put(
      `shop/${basename(archive.directory)}/${file}`,
      readFileSync(join(archive.directory, file)),
      signal,
    );
  store.requests.length = 0;
  const cluster = new FakeCluster("new");
  const place = { location: "s3://backups/shop", endpoint: store.endpoint, pathStyle: true, region: "us-east-1" };
  await restore(cluster, { ...map, place });
  const own = archive.manifest.maps.find(({ name }) => name === "orders")!.files.map(({ path }) => `get ${path}`);
  expect(store.requests.map(({ operation, key }) => `${operation} ${basename(key)}`).sort()).toEqual([
    ...own.sort(),
    "get manifest.json",
    // This finds out whether the copy is the archive of a stop.
    "list ",
  ]);
  expect(cluster.text()).toEqual({ orders: original.text()["orders"] });
});

test.each([map, job(runningJobId)])(
  "the restore of a $part can be repeated after a failure of any request",
  async (part) => {
    const used = () => {
      const cluster = new FakeCluster("new");
      cluster.put("orders", sampleEntries(10, 5_000));
      return cluster;
    };
    const undisturbed = used();
    await restore(undisturbed, part);
    for (let failsAt = 0; failsAt < undisturbed.calls; failsAt++) {
      const cluster = Object.assign(used(), { failsAt });
      let hasBegun = false;
      await expect(restore(cluster, part, () => (hasBegun = true))).rejects.toThrow("the connection failed");
      if (!hasBegun) expect(cluster.text()).toEqual(used().text());
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await restore(cluster, part);
      expect(cluster.text()).toEqual(undisturbed.text());
    }
  },
);

test.each([
  ["nothing observes the map", [false, false], 1, 0],
  ["the map has a listener", [true], 0, 0],
  ["the agents cannot tell", [undefined], 0, 0],
  ["a listener is added meanwhile", [false, true], 1, 1],
])("chooses between batches and puts for expiring entries if %s", async (_, answers, merged, warnings) => {
  using other = temporaryVolume();
  const source = stoppedCluster();
  source.putExpiring(
    "orders",
    sampleEntries(1).map((entry) => ({ ...entry, expiry: { ttlMillis: 5_000, maxIdleMillis: 0 } })),
  );
  const generation = await archiveCluster(source, other.path);
  const cluster = new FakeCluster("new");
  const { maps } = cluster.open();
  const survey = async () => {
    const isObserved = answers.shift();
    return isObserved === undefined ? undefined : { count: 0, partitions: new Set<number>(), isObserved };
  };
  const meter = new ProgressMeter("restoring", { entries: 0, structures: 0 }, () => {});
  const saved = listMaps(generation.manifest).find(({ name }) => name === "orders")!;
  const observed = { ...maps, survey, expiringWriter: async (name: string) => maps.writer(`merged into ${name}`) };
  const options = { generation, streams: 4, signal, meter, target: { members: 1 } };
  expect(await writeMap(observed, saved, { target: "copy" }, options)).toHaveLength(warnings);
  expect([cluster.map("merged into copy").size, cluster.map("copy").size]).toEqual([merged, 1_200 - merged]);
});

test("fails if a member was replaced while the map was written", async () => {
  const cluster = new FakeCluster("new");
  const replaceMember = () => (cluster.view = { ...cluster.view, members: ["a", "c"] });
  await expect(restore(cluster, map, replaceMember)).rejects.toThrow("the members changed");
});

test("never overwrites a snapshot with another state", async () => {
  const cluster = new FakeCluster("new");
  await restore(cluster, job(runningJobId));
  const before = cluster.text();
  await expect(restore(cluster, job(suspendedJobId))).rejects.toThrow("another state");
  expect(cluster.text()).toEqual(before);
});

test("finds no state for a job that is still on its detached initial snapshot", async () => {
  using other = temporaryVolume();
  const cluster = stoppedCluster();
  const initial = "__jet.exportedSnapshot.fraud.copy.1.detached";
  cluster.put("__jet.executionRecords", [executionRecord(runningJobId, -1, 0, 3)]);
  cluster.put(initial, [...sampleEntries(20), snapshotSummary(suspendedJobId, 5, 20)]);
  cluster.proxies.add(initial);
  const saved = await archiveCluster(cluster, other.path);
  expect(saved.manifest.maps.map(({ name }) => name)).toContain(initial);
  const copy = { ...saved, digests: new FileDigests(), fetch: async () => {} };
  await expect(jobPart(copy, job(runningJobId))).rejects.toThrow("no complete snapshot");
});
