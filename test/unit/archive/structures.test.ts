import { describe, expect, test } from "vitest";
import { copyFrom } from "../../../src/archive/save/save.ts";
import { createGeneration } from "../../../src/archive/volume/generations.ts";
import type { NamedStructure } from "../../../src/engine/maps/client.ts";
import { naming } from "../../naming.ts";
import { archiveOf, copyRequest, load, stoppedCluster, temporaryVolume } from "./archive-fixture.ts";
import { FakeCluster } from "./fake-cluster.ts";

const inbox = { kind: "queue", name: "inbox" } as const;
const numbers = (count: number) => Array.from({ length: count }, (_, index) => `item ${index}`);

function clusterWith(...held: readonly [NamedStructure, readonly string[]][]): FakeCluster {
  const cluster = new FakeCluster("old", "PASSIVE");
  for (const [structure, items] of held) cluster.structures.hold(structure, items);
  return cluster;
}

describe("what a cluster holds beside maps", () => {
  const full = () =>
    clusterWith(
      [inbox, [...numbers(40), "item 0"]],
      [{ kind: "list", name: "inbox" }, numbers(3)],
      [{ kind: "set", name: "seen" }, numbers(9)],
      [{ kind: "queue", name: "drained" }, []],
      [{ kind: "ringbuffer", name: "_hz_rb_news" }, numbers(20)],
      [{ kind: "multimap", name: "tags" }, ["a=1", "a=2", "a=1", "b=1"]],
      [{ kind: "replicated map", name: "rates" }, ["eur=1", "usd=2"]],
    );

  test("come back in their order, and an archive with them is of version 2", async () => {
    using volume = temporaryVolume();
    const archive = await archiveOf(full(), volume.path);
    expect(archive.manifest.formatVersion).toBe(2);
    const cluster = new FakeCluster("new");
    await load(cluster, archive);
    const { "queue drained": _, ...expected } = full().structures.text();
    expect(cluster.structures.text()).toEqual(expected);
  });

  test("without any, or with empty ones alone, the archive is of version 1", async () => {
    for (const cluster of [stoppedCluster(), clusterWith([inbox, []])]) {
      using volume = temporaryVolume();
      const { manifest } = await archiveOf(cluster, volume.path);
      expect(manifest.formatVersion).toBe(1);
      expect(Object.keys(manifest)).not.toContain("structures");
      expect(manifest.notArchived).toEqual([]);
    }
  });

  test("have each item once, wherever a restore failed before it was repeated", async () => {
    using volume = temporaryVolume();
    const few = clusterWith([inbox, numbers(10)], [{ kind: "multimap", name: "tags" }, ["a=1", "a=1"]]);
    const archive = await archiveOf(few, volume.path);
    const whole = new FakeCluster("new");
    await load(whole, archive);
    for (let failsAt = 0; failsAt < whole.calls; failsAt++) {
      const cluster = new FakeCluster("new");
      cluster.failsAt = failsAt;
      await expect(load(cluster, archive)).rejects.toThrow("the connection failed");
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await load(cluster, archive);
      expect(cluster.structures.text(), `failed at call ${failsAt}`).toEqual(whole.structures.text());
    }
  });

  test("that have no room for what was archived are named", async () => {
    using volume = temporaryVolume();
    const archive = await archiveOf(clusterWith([inbox, numbers(40)]), volume.path);
    const cluster = new FakeCluster("new");
    cluster.structures.room = 39;
    await expect(load(cluster, archive)).rejects.toMatchObject({
      ...{ reason: "NotAllWritten", message: naming(/\binbox\b.* 0 .* 40 /) },
    });
  });

  test("whose content is in a store are left out, and never written into a store that came later", async () => {
    using volume = temporaryVolume();
    const both = () => clusterWith([inbox, numbers(5)], [{ kind: "queue", name: "orders" }, numbers(2)]);
    const cluster = both();
    cluster.structures.stored.add("orders");
    const { manifest } = await archiveOf(cluster, volume.path);
    expect(manifest.structures?.map(({ name }) => name)).toEqual(["inbox"]);
    expect(manifest.notArchived).toEqual([expect.objectContaining({ kind: "queue", name: "orders" })]);
    const archive = await archiveOf(both(), volume.path);
    const later = new FakeCluster("new");
    later.structures.stored.add("orders");
    await expect(load(later, archive)).rejects.toMatchObject({
      ...{ reason: "MapStoreAdded", message: naming("orders") },
    });
    expect(later.structures.text()).toEqual({});
  });

  test("a ringbuffer that is smaller than it was keeps the newest", async () => {
    using volume = temporaryVolume();
    const events = { kind: "ringbuffer", name: "events" } as const;
    const archive = await archiveOf(clusterWith([events, numbers(40)]), volume.path);
    const cluster = new FakeCluster("new");
    cluster.structures.room = 10;
    await load(cluster, archive);
    expect(cluster.structures.text()).toEqual({ "ringbuffer events": numbers(40).slice(30) });
  });

  test("that change while they are copied are refused", async () => {
    using volume = temporaryVolume();
    const cluster = clusterWith([inbox, numbers(5)]);
    const onProgress = ({ entries }: { entries: number }) =>
      void (entries > 0 && cluster.structures.contents.get("queue inbox")?.items.push("late"));
    const copy = copyFrom(cluster.open(), copyRequest({ onProgress }), await createGeneration(volume.path));
    await expect(copy).rejects.toMatchObject({
      ...{ reason: "ContentChanged", message: naming(/\binbox\b.* 5 /) },
    });
  });
});
