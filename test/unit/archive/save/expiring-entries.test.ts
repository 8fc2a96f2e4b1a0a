import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DamagedFileError } from "../../../../src/archive/format/errors.ts";
import { decodeExpiring } from "../../../../src/archive/format/expiring-entry-encoding.ts";
import { needsLifetimes } from "../../../../src/archive/save/expiry/sample-for-expiring-entries.ts";
import { separateExpiring } from "../../../../src/archive/save/expiry/separate-expiring-entries.ts";
import { withLifetime } from "../../../../src/engine/protocol/packed-entries.ts";
import { FakeCluster } from "../fake-cluster.ts";
import { archiveCluster, restoreCluster, sampleEntries, temporaryVolume } from "../save-restore-fixture.ts";

describe("map entries with a TTL or a maximum idle time", () => {
  const expiringEntries = (count: number, first: number, ttlMillis: number, maxIdleMillis = 0) =>
    sampleEntries(count, first).map((entry) => ({ ...entry, expiry: { ttlMillis, maxIdleMillis } }));

  /** Creates a map with 700 permanent, 300 expiring and 200 expired entries. */
  function clusterWithExpiry(): FakeCluster {
    const cluster = new FakeCluster("old", "PASSIVE");
    cluster.proxies.add("orders");
    cluster.put("orders", sampleEntries(700));
    cluster.putExpiring("orders", expiringEntries(300, 1_000, 60_000, 5_000));
    cluster.putExpiring("orders", expiringEntries(200, 2_000, -1));
    return cluster;
  }

  test("are restored with their remaining time, and expired ones are dropped", async () => {
    using volume = temporaryVolume();
    const archive = await archiveCluster(clusterWithExpiry(), volume.path);
    expect(archive.manifest.maps.find(({ name }) => name === "orders")?.entries).toBe(700);
    expect(archive.manifest.structures).toMatchObject([{ name: "orders", kind: "expiring entries", entries: 300 }]);
    const cluster = new FakeCluster("new");
    await restoreCluster(cluster, archive);
    // Repeat the restore, as after a failure.
    await restoreCluster(cluster, archive);
    const expected = new FakeCluster("expected");
    expected.put("orders", sampleEntries(700));
    expected.putExpiring("orders", expiringEntries(300, 1_000, 60_000, 5_000));
    expect(cluster.text()).toEqual(expected.text());
    expect(cluster.expiry).toEqual(expected.expiry);
  });

  test("are restored when the map has no other entries", async () => {
    using volume = temporaryVolume();
    const old = new FakeCluster("old", "PASSIVE");
    old.proxies.add("orders");
    old.putExpiring("orders", expiringEntries(10, 0, 1_000));
    const cluster = new FakeCluster("new");
    await restoreCluster(cluster, await archiveCluster(old, volume.path));
    expect(cluster.expiry.get("orders")?.size).toBe(10);
  });

  test("keep the archive at format version 1 if all have expired", async () => {
    using volume = temporaryVolume();
    const old = new FakeCluster("old", "PASSIVE");
    old.proxies.add("orders");
    old.putExpiring("orders", expiringEntries(10, 0, -1));
    const { manifest } = await archiveCluster(old, volume.path);
    expect(manifest).toMatchObject({ maps: [{ name: "orders", entries: 0 }] });
  });
});

describe("expiry sampling of a large map", () => {
  const signal = new AbortController().signal;
  const entries = sampleEntries(60_000);
  const expiringEntries = (each: number) =>
    entries
      .filter((_, index) => index % each === each - 1)
      .map((entry) => ({ ...entry, expiry: { ttlMillis: 1, maxIdleMillis: 0 } }));

  /** Creates a map in which one in `each` entries expires. */
  function clusterWith(each?: number): FakeCluster {
    const cluster = new FakeCluster("old", "PASSIVE");
    cluster.proxies.add("orders");
    cluster.put("orders", entries);
    if (each !== undefined) cluster.putExpiring("orders", expiringEntries(each));
    return cluster;
  }

  test("distinguishes a map without expiring entries from one in which 1 in 5,000 was just given a TTL", async () => {
    const hasExpiringEntries = (cluster: FakeCluster) =>
      needsLifetimes(cluster.open().maps, { name: "orders", size: entries.length }, { signal });
    expect(await hasExpiringEntries(clusterWith())).toBe(false);
    expect(await hasExpiringEntries(clusterWith(5_000))).toBe(true);
  });

  test.each([
    [true, 59_999, []],
    [false, 60_000, [{ kind: "unchecked times to live", name: "orders" }]],
  ])("keeps or reports a TTL that the sample misses, with an agent: %s", async (hasAgent, permanent, notArchived) => {
    using volume = temporaryVolume();
    const cluster = clusterWith(60_000);
    cluster.namesExpiringKeys = hasAgent;
    const { manifest } = await archiveCluster(cluster, volume.path);
    expect(manifest).toMatchObject({ maps: [{ entries: permanent }], notArchived });
  });

  test("a backup notices entries that get a TTL or expire while their batch is read", async () => {
    const cluster = new FakeCluster("old");
    cluster.namesExpiringKeys = true;
    const [ending, beginning] = expiringEntries(30_000);
    cluster.putExpiring("orders", [ending!]);
    async function* batches() {
      cluster.contents.clear();
      cluster.expiry.clear();
      cluster.putExpiring("orders", [beginning!]);
      yield Object.assign([ending!, beginning!], { [Symbol.dispose]() {} });
    }
    const options = { partition: 0, expiry: cluster.open().maps.expiry("orders"), isRunning: true, onUnknown() {} };
    const { value } = await separateExpiring(batches(), options).next();
    expect(value).toMatchObject({ permanent: [], expiring: [withLifetime(beginning!)], expired: 1 });
  });
});

describe("the encoding of an expiring entry", () => {
  const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));
  const millis = fc.integer({ min: 0, max: 2 ** 40 });

  test("survives a round trip", async () => {
    const entry = fc.record({
      key: bytes,
      value: bytes,
      expiry: fc.record({ ttlMillis: millis, maxIdleMillis: millis }),
    });
    await fc.assert(
      fc.property(entry, (given) => {
        expect(decodeExpiring("f", withLifetime(given))).toEqual(given);
      }),
    );
  });

  test("rejects a truncated value and never decodes arbitrary bytes to an out-of-range time", async () => {
    await fc.assert(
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
