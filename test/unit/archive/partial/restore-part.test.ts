import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { manifestDigest } from "../../../../src/archive/format/manifest.ts";
import { parsePartialTask, type RestoreOneTask } from "../../../../src/archive/partial/arguments.ts";
import { openLocalCopy } from "../../../../src/archive/partial/local-copy.ts";
import { restorePart } from "../../../../src/archive/partial/restore-part.ts";
import type { VerifiedGeneration } from "../../../../src/archive/volume/verified-generations.ts";
import type { HeapClient } from "../../../../src/engine/metrics/heap-client.ts";
import { FakeCluster, snapshotSummary } from "../fake-cluster.ts";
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
const map = ["--part=map", "--name=orders", "--target=orders", "--replace", "--allow-side-effects"];
const job = (id: string) => ["--part=job", `--name=job ${id}`, "--target=moved"];
let archive: VerifiedGeneration;

beforeAll(async () => {
  for (const id of [runningJobId, suspendedJobId]) {
    original.map(`__jet.snapshot.${id}.0`).clear();
    original.put(`__jet.snapshot.${id}.0`, [...sampleEntries(20), snapshotSummary(id, 5, 20)]);
  }
  archive = await archiveCluster(original, volume.path);
});
afterAll(() => volume[Symbol.dispose]());

async function restore(cluster: FakeCluster, flags: readonly string[], beforeFirstWrite = () => {}) {
  const digest = manifestDigest(readFileSync(join(archive.directory, "manifest.json"), "utf8"));
  const copy = ["--generation=1", `--nonce=${archive.manifest.generation.nonce}`, `--digest=${digest}`];
  const task = parsePartialTask([
    "restore-one",
    ...flags,
    ...copy,
    "--cluster-name=orders",
    "--cluster-id=new",
    "--member=10.0.0.1:5701",
  ]);
  await using cleanup = new AsyncDisposableStack();
  const context = { connect: async () => cluster.open(), heaps, signal, onProgress: () => {}, beforeFirstWrite };
  return await restorePart(task as RestoreOneTask, await openLocalCopy(task.source, cleanup, signal), context);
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
  await restore(cluster, [
    "s3://backups/shop",
    `--endpoint=${store.endpoint}`,
    "--path-style",
    "--region=us-east-1",
    ...map,
  ]);
  const own = archive.manifest.maps.find(({ name }) => name === "orders")!.files.map(({ path }) => `get ${path}`);
  expect(store.requests.map(({ operation, key }) => `${operation} ${basename(key)}`).sort()).toEqual([
    ...own.sort(),
    "get manifest.json",
    // This finds out whether the copy is the archive of a stop.
    "list ",
  ]);
  expect(cluster.text()).toEqual({ orders: original.text()["orders"] });
});

test.each([{ flags: map }, { flags: job(runningJobId) }])(
  "$flags.0 can be repeated after a failure of any request",
  async ({ flags }) => {
    const used = () => {
      const cluster = new FakeCluster("new");
      cluster.put("orders", sampleEntries(10, 5_000));
      return cluster;
    };
    const undisturbed = used();
    await restore(undisturbed, [volume.path, ...flags]);
    for (let failsAt = 0; failsAt < undisturbed.calls; failsAt++) {
      const cluster = Object.assign(used(), { failsAt });
      let hasBegun = false;
      await expect(restore(cluster, [volume.path, ...flags], () => (hasBegun = true))).rejects.toThrow(
        "the connection failed",
      );
      if (!hasBegun) expect(cluster.text()).toEqual(used().text());
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await restore(cluster, [volume.path, ...flags]);
      expect(cluster.text()).toEqual(undisturbed.text());
    }
  },
);

test("fails if a member was replaced while the map was written", async () => {
  const cluster = new FakeCluster("new");
  const replaceMember = () => (cluster.view = { ...cluster.view, members: ["a", "c"] });
  await expect(restore(cluster, [volume.path, ...map], replaceMember)).rejects.toThrow("the members changed");
});

test("never overwrites a snapshot with another state", async () => {
  const cluster = new FakeCluster("new");
  await restore(cluster, [volume.path, ...job(runningJobId)]);
  const before = cluster.text();
  await expect(restore(cluster, [volume.path, ...job(suspendedJobId)])).rejects.toThrow("another state");
  expect(cluster.text()).toEqual(before);
});
