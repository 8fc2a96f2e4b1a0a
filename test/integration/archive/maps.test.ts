import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasMapStore } from "../../../src/api/jetcluster/maps/detect-map-stores.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import {
  type ClusterMaps,
  ClusterNotWholeError,
  openClusterMaps,
  type RawEntry,
} from "../../../src/engine/maps/client.ts";
import { eventually } from "../engine/eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "../engine/members.ts";
import { countOpenConnections } from "../engine/open-connections.ts";

const entryCount = 20_000;
const valueBytes = 500;

async function readAll(maps: ClusterMaps, name: string): Promise<RawEntry[]> {
  const reader = maps.reader(name);
  const entries: RawEntry[] = [];
  for (let partition = 0; partition < maps.partitionCount; partition++) {
    for await (const batch of reader.partition(partition)) entries.push(...batch);
  }
  return entries;
}

describe.each(enginesToTest())("the maps of a real two-member %s cluster", (version) => {
  let cluster: TestCluster;
  let maps: ClusterMaps;
  const open = (count = 2) =>
    openClusterMaps({
      clusterName,
      members: cluster.members.slice(0, count).map(({ address }) => address),
      signal: new AbortController().signal,
      addresses: podOrLoopbackAddresses(),
    });

  beforeAll(async () => {
    cluster = await startCluster({ version, size: 2, partitions: 31 });
    maps = await open();
  }, 300_000);

  afterAll(async () => {
    maps?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  test("reads the view of all members, and every partition is owned by one of them", async () => {
    const clusterView = await maps.readView();
    expect(clusterView).toMatchObject({ state: "ACTIVE", engineVersion: version });
    expect(clusterView.owners).toHaveLength(31);
    expect([...new Set(clusterView.owners)].sort()).toEqual([...clusterView.members].sort());
  });

  test("refuses a cluster if one of its members is not listed", async () => {
    await expect(open(1)).rejects.toThrow(ClusterNotWholeError);
  });

  test("copies raw entries to another map, where Java reads them unchanged", async () => {
    await cluster.members[0]!.command(`fill numbers ${entryCount} ${valueBytes}`);
    expect(await maps.objects()).toContainEqual({ service: "hz:impl:mapService", name: "numbers" });
    expect(await maps.size("numbers")).toBe(entryCount);
    const entries = await readAll(maps, "numbers");
    expect(entries).toHaveLength(entryCount);
    await maps.createProxy("copy");
    const writer = maps.writer("copy");
    for (let at = 0; at < entries.length; at += 777) await writer.add(entries.slice(at, at + 777));
    await writer.finish();
    expect(await maps.size("copy")).toBe(entryCount);
    expect(await cluster.members[1]!.command(`right copy ${valueBytes}`)).toBe(String(entryCount));
  });

  test("uses one connection per member for all of the above", async () => {
    // All members use the same port, and the temporary connections that read the cluster view have been closed.
    expect(
      await eventually(
        async () => countOpenConnections(5701),
        (count) => count === 2,
      ),
    ).toBe(2);
  });

  test("stores entries that are written without a proxy, but does not list the map", async () => {
    const writer = maps.writer("unnamed");
    await writer.add((await readAll(maps, "numbers")).slice(0, 50));
    await writer.finish();
    expect(await maps.size("unnamed")).toBe(50);
    expect((await maps.objects()).map(({ name }) => name)).not.toContain("unnamed");
  });

  test("gets the engine's own counts from the agents, and learns of a listener on any member", async () => {
    await cluster.members[0]!.command("fill few 7 10");
    const names = ["few", "numbers", "never used"];
    const surveys = await Promise.all(names.map(maps.survey));
    expect(surveys.map((each) => each?.count)).toEqual([7, entryCount, 0]);
    for (const [index, name] of names.entries())
      expect(surveys[index]).toEqual({ ...(await maps.keys(name)), isObserved: false });
    await cluster.members[1]!.command("listen few");
    expect(await maps.survey("few")).toMatchObject({ isObserved: true });
  });

  test("distinguishes a map whose entries expire from one whose entries do not", async () => {
    await cluster.members[0]!.command("forgetful brief");
    expect(await maps.expiresOrEvicts("brief")).toBe(true);
    expect(await maps.expiresOrEvicts("numbers")).toBe(false);
  });
});

test.each(enginesToTest())(
  "matches a map to the same configuration as a real %s member does",
  async (version) => {
    // A member can be queried for a map's expiry but not for its MapStore, so expiry stands in for a MapStore here.
    const expiresByPattern = {
      default: true,
      "*": false,
      "orders*": true,
      "orders-eu*": false,
      "*-eu-x": true,
      "orders-eu-y": true,
    };
    const maps = Object.entries(expiresByPattern).map(([name, expires]) => [
      name,
      expires ? { "time-to-live-seconds": 3_600 } : {},
    ]);
    for (const withoutWildcard of [false, true]) {
      // Without the `*` pattern, maps that match nothing else fall back to `default`.
      const remainingPatterns = Object.fromEntries(
        Object.entries(expiresByPattern).filter(([name]) => !(withoutWildcard && name === "*")),
      );
      await using cluster = await startCluster({
        version,
        size: 1,
        partitions: 11,
        maps: Object.fromEntries(maps.filter(([name]) => String(name) in remainingPatterns)),
      });
      const members = cluster.members.map(({ address }) => address);
      const signal = new AbortController().signal;
      const open = await openClusterMaps({ clusterName, members, signal, addresses: podOrLoopbackAddresses() });
      try {
        for (const map of [
          "customers",
          "orders",
          "orders-1",
          "orders-eu",
          "orders-eu-y",
          "orders-eu-x",
          "a-eu-x",
          "orders-eu-y@9",
        ]) {
          expect([map, await open.expiresOrEvicts(map)]).toEqual([map, hasMapStore(remainingPatterns, map)]);
        }
      } finally {
        open.close();
      }
    }
  },
  300_000,
);
