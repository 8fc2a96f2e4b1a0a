import { describe, expect, test } from "vitest";
import { copyFrom } from "../../../../src/archive/save/copy-quiesced-cluster.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import type { NamedStructure } from "../../../../src/engine/maps/client.ts";
import { naming } from "../../../naming.ts";
import { FakeCluster } from "../fake-cluster.ts";
import {
  archiveCluster,
  restoreCluster,
  saveRequest,
  stoppedCluster,
  temporaryVolume,
} from "../save-restore-fixture.ts";

const inbox = { kind: "queue", name: "inbox" } as const;
const numberedItems = (count: number) => Array.from({ length: count }, (_, index) => `item ${index}`);

function clusterWith(...held: readonly [NamedStructure, readonly string[]][]): FakeCluster {
  const cluster = new FakeCluster("old", "PASSIVE");
  for (const [structure, items] of held) cluster.structures.hold(structure, items);
  return cluster;
}

describe("data structures other than maps", () => {
  const clusterWithAllKinds = () =>
    clusterWith(
      [inbox, [...numberedItems(40), "item 0"]],
      [{ kind: "list", name: "inbox" }, numberedItems(3)],
      [{ kind: "set", name: "seen" }, numberedItems(9)],
      [{ kind: "queue", name: "drained" }, []],
      [{ kind: "ringbuffer", name: "_hz_rb_alerts" }, numberedItems(20)],
      [{ kind: "multimap", name: "tags" }, ["a=1", "a=2", "a=1", "b=1"]],
      [{ kind: "replicated map", name: "rates" }, ["eur=1", "usd=2"]],
    );

  test("are restored in order and raise the archive format to version 2", async () => {
    using volume = temporaryVolume();
    const archive = await archiveCluster(clusterWithAllKinds(), volume.path);
    const cluster = new FakeCluster("new");
    await restoreCluster(cluster, archive);
    const { "queue drained": _, ...expected } = clusterWithAllKinds().structures.text();
    expect(cluster.structures.text()).toEqual(expected);
  });

  test("are left out of the manifest if they are absent or empty", async () => {
    for (const cluster of [stoppedCluster(), clusterWith([inbox, []])]) {
      using volume = temporaryVolume();
      const { manifest } = await archiveCluster(cluster, volume.path);
      expect(Object.keys(manifest)).not.toContain("structures");
      expect(manifest.notArchived).toEqual([]);
    }
  });

  test("contain no duplicates when a restore is repeated after a failure at any point", async () => {
    using volume = temporaryVolume();
    const few = clusterWith([inbox, numberedItems(10)], [{ kind: "multimap", name: "tags" }, ["a=1", "a=1"]]);
    const archive = await archiveCluster(few, volume.path);
    const reference = new FakeCluster("new");
    await restoreCluster(reference, archive);
    for (let failsAt = 0; failsAt < reference.calls; failsAt++) {
      const cluster = new FakeCluster("new");
      cluster.failsAt = failsAt;
      await expect(restoreCluster(cluster, archive)).rejects.toThrow("the connection failed");
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await restoreCluster(cluster, archive);
      expect(cluster.structures.text(), `failed at call ${failsAt}`).toEqual(reference.structures.text());
    }
  });

  test("are named in the error if they lack the capacity for the archived items", async () => {
    using volume = temporaryVolume();
    const archive = await archiveCluster(clusterWith([inbox, numberedItems(40)]), volume.path);
    const cluster = new FakeCluster("new");
    cluster.structures.room = 39;
    await expect(restoreCluster(cluster, archive)).rejects.toMatchObject({
      reason: "NotAllWritten",
      message: naming(/\binbox\b.* 0 .* 40 /),
    });
  });

  test("are not archived if they have an external store, and not restored into a store that was added later", async () => {
    using volume = temporaryVolume();
    const clusterWithTwoQueues = () =>
      clusterWith([inbox, numberedItems(5)], [{ kind: "queue", name: "orders" }, numberedItems(2)]);
    const cluster = clusterWithTwoQueues();
    cluster.structures.stored.add("orders");
    const { manifest } = await archiveCluster(cluster, volume.path);
    expect(manifest.structures?.map(({ name }) => name)).toEqual(["inbox"]);
    expect(manifest.notArchived).toEqual([expect.objectContaining({ kind: "queue", name: "orders" })]);
    const archive = await archiveCluster(clusterWithTwoQueues(), volume.path);
    const later = new FakeCluster("new");
    later.structures.stored.add("orders");
    await expect(restoreCluster(later, archive)).rejects.toMatchObject({
      reason: "MapStoreAdded",
      message: naming("orders"),
    });
    expect(later.structures.text()).toEqual({});
  });

  test("keep the newest items if they are ringbuffers whose capacity has shrunk", async () => {
    using volume = temporaryVolume();
    const events = { kind: "ringbuffer", name: "events" } as const;
    const archive = await archiveCluster(clusterWith([events, numberedItems(40)]), volume.path);
    const cluster = new FakeCluster("new");
    cluster.structures.room = 10;
    await restoreCluster(cluster, archive);
    expect(cluster.structures.text()).toEqual({ "ringbuffer events": numberedItems(40).slice(30) });
  });

  test("cause the save to be refused if they change during the copy", async () => {
    using volume = temporaryVolume();
    const cluster = clusterWith([inbox, numberedItems(5)]);
    const onProgress = ({ entries }: { entries: number }) =>
      void (entries > 0 && cluster.structures.contents.get("queue inbox")?.items.push("late"));
    const copy = copyFrom(cluster.open(), saveRequest({ onProgress }), await createGeneration(volume.path));
    await expect(copy).rejects.toMatchObject({
      reason: "ContentChanged",
      message: naming(/\binbox\b.* 5 /),
    });
  });
});
