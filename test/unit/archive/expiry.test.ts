import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DamagedFileError } from "../../../src/archive/format/errors.ts";
import { decodeExpiring, encodeExpiring } from "../../../src/archive/format/expiry-format.ts";
import { mayExpire } from "../../../src/archive/save/expiry-sampling.ts";
import { archiveOf, load, someEntries, temporaryVolume } from "./archive-fixture.ts";
import { FakeCluster } from "./fake-cluster.ts";

describe("entries of a map that end by age or idleness", () => {
  const ending = (count: number, first: number, ttlMillis: number, maxIdleMillis = 0) =>
    someEntries(count, first).map((entry) => ({ ...entry, expiry: { ttlMillis, maxIdleMillis } }));

  /** 700 that last, 300 that end, and 200 whose time is over. */
  function clusterWithExpiry(): FakeCluster {
    const cluster = new FakeCluster("old", "PASSIVE");
    cluster.proxies.add("orders");
    cluster.put("orders", someEntries(700));
    cluster.putExpiring("orders", ending(300, 1_000, 60_000, 5_000));
    cluster.putExpiring("orders", ending(200, 2_000, -1));
    return cluster;
  }

  test("come back with what is left of their time, and those whose time is over stay away", async () => {
    using volume = temporaryVolume();
    const archive = await archiveOf(clusterWithExpiry(), volume.path);
    expect(archive.manifest.maps.find(({ name }) => name === "orders")?.entries).toBe(700);
    expect(archive.manifest.structures).toMatchObject([{ name: "orders", kind: "expiring entries", entries: 300 }]);
    const cluster = new FakeCluster("new");
    await load(cluster, archive);
    // Again, as after a failure.
    await load(cluster, archive);
    const expected = new FakeCluster("expected");
    expected.put("orders", someEntries(700));
    expected.putExpiring("orders", ending(300, 1_000, 60_000, 5_000));
    expect(cluster.text()).toEqual(expected.text());
    expect(cluster.expiry).toEqual(expected.expiry);
  });

  test("may be all that a map has", async () => {
    using volume = temporaryVolume();
    const old = new FakeCluster("old", "PASSIVE");
    old.proxies.add("orders");
    old.putExpiring("orders", ending(10, 0, 1_000));
    const cluster = new FakeCluster("new");
    await load(cluster, await archiveOf(old, volume.path));
    expect(cluster.expiry.get("orders")?.size).toBe(10);
  });

  test("that are all over leave an archive of version 1", async () => {
    using volume = temporaryVolume();
    const old = new FakeCluster("old", "PASSIVE");
    old.proxies.add("orders");
    old.putExpiring("orders", ending(10, 0, -1));
    const { manifest } = await archiveOf(old, volume.path);
    expect(manifest).toMatchObject({ formatVersion: 1, maps: [{ name: "orders", entries: 0 }] });
  });
});

describe("a large map", () => {
  const signal = new AbortController().signal;
  const entries = someEntries(60_000);
  const ending = (each: number) =>
    entries
      .filter((_, index) => index % each === each - 1)
      .map((entry) => ({ ...entry, expiry: { ttlMillis: 1, maxIdleMillis: 0 } }));

  /** With one entry that ends among so many. */
  function clusterWith(each?: number): FakeCluster {
    const cluster = new FakeCluster("old", "PASSIVE");
    cluster.proxies.add("orders");
    cluster.put("orders", entries);
    if (each !== undefined) cluster.putExpiring("orders", ending(each));
    return cluster;
  }

  test("is found to have no entry that ends, and one in 5,000 that does, whoever gave it a time just before the copy", async () => {
    const mayEnd = (cluster: FakeCluster) =>
      mayExpire(cluster.open().maps, { name: "orders", size: entries.length }, { signal });
    expect(await mayEnd(clusterWith())).toBe(false);
    expect(await mayEnd(clusterWith(5_000))).toBe(true);
  });
});

describe("an entry with its expiry in its value", () => {
  const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));
  const millis = fc.integer({ min: 0, max: 2 ** 40 });

  test("is read as it was written", () => {
    const entry = fc.record({
      key: bytes,
      value: bytes,
      expiry: fc.record({ ttlMillis: millis, maxIdleMillis: millis }),
    });
    fc.assert(
      fc.property(entry, (given) => {
        expect(decodeExpiring("f", encodeExpiring(given))).toEqual(given);
      }),
    );
  });

  test("is refused when it is cut short, and foreign bytes give no time that nobody writes", () => {
    fc.assert(
      fc.property(bytes, (value) => {
        try {
          const { expiry } = decodeExpiring("f", { key: value, value });
          expect(value.length).toBeGreaterThanOrEqual(16);
          expect(Math.max(expiry.ttlMillis, expiry.maxIdleMillis)).toBeLessThanOrEqual(2 ** 48);
        } catch (error) {
          expect(error).toBeInstanceOf(DamagedFileError);
        }
      }),
    );
  });
});
