import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { RefusalReason } from "../../../src/archive/cluster/refused-error.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/generation-lifecycle.ts";
import { objectReader, serializeString } from "../../../src/engine/protocol/serialization.ts";
import { naming } from "../../naming.ts";
import {
  archiveOf,
  load,
  ran,
  rested,
  someEntries,
  stoppedCluster,
  stranger,
  temporaryVolume,
} from "./archive-fixture.ts";
import { executionRecord, FakeCluster } from "./fake-cluster.ts";

/** The engine's own entry in a snapshot. */
function summary(of: string) {
  const head = Buffer.from("00000000fffffffe01ffffd8ee00000020", "hex");
  return { key: serializeString("summary"), value: Buffer.concat([head, Buffer.from(of)]) };
}

const jobs = "AsSnapshots";
const exported = (name: string) => `__jet.exportedSnapshot.${name}`;
const [nameOfRan, nameOfRested] = [`job ${ran}`, `job ${rested}`];
const listOf = (cluster: FakeCluster) =>
  [...cluster.map("__jet.exportedSnapshotsCache").values()].map(({ key }) => objectReader(key).textObject()).sort();

/** Of another line, with a snapshot that was exported before under a job's name, and one that no job has taken. */
function olderCluster(): FakeCluster {
  const cluster = stoppedCluster();
  cluster.sight = { ...cluster.sight, engineVersion: "5.5.0" };
  for (const id of [ran, rested]) {
    cluster.contents.delete(`__jet.snapshot.${id}.0`);
    cluster.put(`__jet.snapshot.${id}.0`, [...someEntries(20), summary(id)]);
  }
  for (const name of [nameOfRan, "waiting"]) {
    cluster.proxies.add(exported(name));
    cluster.put(exported(name), [...someEntries(7, 500), summary(name)]);
  }
  return cluster;
}

describe("a restore into another line of the engine", () => {
  const volume = temporaryVolume();
  let archive: VerifiedGeneration;

  beforeAll(async () => {
    archive = await archiveOf(olderCluster(), volume.path);
  });
  afterAll(() => volume[Symbol.dispose]());

  test("gives it all but records, and each job's last snapshot under the job's name", async () => {
    const cluster = new FakeCluster("new");
    expect(await load(cluster, archive, { jobs })).toEqual({ exportedSnapshots: 2 });
    const { orders, ...old } = olderCluster().text();
    const { "__jet.exportedSnapshotsCache": _, ...restored } = cluster.text();
    expect(restored).toEqual({
      orders,
      [exported(nameOfRan)]: old[`__jet.snapshot.${ran}.0`],
      [exported(nameOfRested)]: old[`__jet.snapshot.${rested}.0`],
      [exported("waiting")]: old[exported("waiting")],
    });
    expect(listOf(cluster)).toEqual([nameOfRan, nameOfRested, "waiting"]);
    expect(cluster.jobs.size).toBe(0);
  });

  test("that failed at any point may be repeated, also over what another archive has left", async () => {
    const whole = new FakeCluster("new");
    await load(whole, archive, { jobs });
    for (let failsAt = 0; failsAt < whole.calls; failsAt++) {
      const cluster = new FakeCluster("new");
      cluster.put(exported(nameOfRan), someEntries(3, 9_000));
      cluster.failsAt = failsAt;
      await expect(load(cluster, archive, { jobs }), `failing at call ${failsAt}`).rejects.toThrow("connection failed");
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await load(cluster, archive, { jobs });
      expect(cluster.text()).toEqual(whole.text());
    }
  });

  test("names the state of a job without a name by its id, and has none of a job without a whole snapshot", async () => {
    const { manifest } = archive;
    const nameless = { ...archive, manifest: { ...manifest, jobs: manifest.jobs.map(({ name: _, ...job }) => job) } };
    const cluster = new FakeCluster("new");
    await load(cluster, nameless, { jobs });
    expect(listOf(cluster)).toEqual([ran, rested, nameOfRan, "waiting"]);
    using other = temporaryVolume();
    const older = olderCluster();
    older.put("__jet.executionRecords", [executionRecord(rested, -1, 0, 0, -1)]);
    const fresh = new FakeCluster("new");
    expect(await load(fresh, await archiveOf(older, other.path), { jobs })).toEqual({
      exportedSnapshots: 1,
      withoutState: [nameOfRested],
    });
    expect(listOf(fresh)).toEqual([nameOfRan, "waiting"]);
  });

  test("does not take a job back to an older snapshot of its name, where the last one is not whole or was left out", async () => {
    const { manifest } = archive;
    const maps = manifest.maps.map((map) => (map.name.includes(ran) ? { ...map, entries: map.entries - 1 } : map));
    const leftOut = { name: nameOfRan, kind: "job", reason: "overtaken" };
    for (const changed of [{ maps }, { jobs: manifest.jobs.slice(1), notArchived: [leftOut] }]) {
      const cluster = new FakeCluster("new");
      await load(cluster, { ...archive, manifest: { ...manifest, ...changed } }, { jobs });
      expect(listOf(cluster)).toEqual([nameOfRested, "waiting"]);
    }
  });

  test("writes keys with dates of 4.x as 5.x does, also where the entry ends by age", async () => {
    const java = "ffffff9caced00057372000d6a6176612e74696d652e536572955d84ba1b2248b20c0000787077";
    const dated = (day: string, of: "4.x" | "5.x") => {
      const hex = of === "4.x" ? `${java}0703000007e40c${day}78` : `ffffffcd000007e40c${day}`;
      return { key: Buffer.from(`00000000${hex}`, "hex"), value: Buffer.from(day) };
    };
    using other = temporaryVolume();
    const older = new FakeCluster("old", "PASSIVE");
    older.sight = { ...older.sight, engineVersion: "4.5.4" };
    older.proxies.add("days");
    older.put("days", [dated("01", "4.x")]);
    older.putExpiring("days", [{ ...dated("02", "4.x"), expiry: { ttlMillis: 5_000, maxIdleMillis: 0 } }]);
    const cluster = new FakeCluster("new");
    await load(cluster, await archiveOf(older, other.path), { jobs });
    const expected = new FakeCluster("new");
    expected.put("days", [dated("01", "5.x"), dated("02", "5.x")]);
    expect(cluster.text()).toEqual(expected.text());
  });

  const refusals: [string, (cluster: FakeCluster) => void, RefusalReason, ...(readonly string[])][] = [
    ["runs 4.x", (c) => (c.sight = { ...c.sight, engineVersion: "4.5.4" }), "EngineVersion", "4.5.4", "5.5.0", "5.x"],
    ["has a job, whichever it is", (c) => c.jobs.set(ran, "SUSPENDED"), "OtherJobs", ran, "SUSPENDED"],
    ["is the one that was archived", (c) => (c.sight = { ...c.sight, clusterId: "old" }), "SameCluster"],
  ];
  test.each(refusals)(
    "is refused when the cluster %s, before anything is written",
    async (_, change, reason, ...facts) => {
      const cluster = new FakeCluster("new");
      change(cluster);
      await expect(load(cluster, archive, { jobs })).rejects.toMatchObject({ reason, message: naming(...facts) });
      expect(cluster.text()).toEqual({});
    },
  );

  test("fails when a job was submitted before its state was there", async () => {
    const cluster = new FakeCluster("new");
    cluster.meanwhile = (call) => call === 20 && cluster.jobs.set(stranger, "RUNNING");
    await expect(load(cluster, archive, { jobs })).rejects.toMatchObject({ reason: "OtherJobs" });
  });
});
