import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { RefusalReason } from "../../../src/archive/cluster/refused-error.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/generation-lifecycle.ts";
import { readExecutionRecord, recordToRestore } from "../../../src/engine/jobs/job-data.ts";
import { naming } from "../../naming.ts";
import {
  addRecord,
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

describe("a restore", () => {
  const volume = temporaryVolume();
  let archive: VerifiedGeneration;
  const suspended = new Map([
    [ran, "SUSPENDED"],
    [rested, "SUSPENDED"],
  ]);

  beforeAll(async () => {
    archive = await archiveOf(stoppedCluster(), volume.path);
  });
  afterAll(() => volume[Symbol.dispose]());

  test("gives an empty cluster everything that was archived, and the jobs suspended", async () => {
    const cluster = new FakeCluster("new");
    await load(cluster, archive);
    const expected = stoppedCluster();
    const records = [...expected.map("__jet.executionRecords").values()];
    const restored = records.map(({ key, value }) => ({ key, value: recordToRestore(value) }));
    expected.put("__jet.executionRecords", restored);
    expect(cluster.text()).toEqual(expected.text());
    expect(cluster.jobs).toEqual(suspended);
    expect(cluster.startedFromNothing.size).toBe(0);
  });

  test("makes users' maps known by name, also an empty one, and never a job's own", async () => {
    const cluster = new FakeCluster("new");
    await load(cluster, archive);
    expect([...cluster.proxies].sort()).toEqual([
      "__jet.executionRecords",
      "__jet.records",
      "__jet.results",
      "empty",
      "orders",
    ]);
  });

  test("that failed at any point starts no job, and may be repeated", async () => {
    const whole = new FakeCluster("new");
    await load(whole, archive);
    for (let failsAt = 0; failsAt < whole.calls; failsAt++) {
      const cluster = new FakeCluster("new");
      cluster.failsAt = failsAt;
      await expect(load(cluster, archive), `failing at call ${failsAt}`).rejects.toThrow("the connection failed");
      expect(cluster.startedFromNothing.size).toBe(0);
      cluster.failsAt = Number.POSITIVE_INFINITY;
      await load(cluster, archive);
      expect(cluster.text()).toEqual(whole.text());
      expect(cluster.jobs).toEqual(suspended);
      expect(cluster.startedFromNothing.size).toBe(0);
    }
  });

  const refusals: [string, (cluster: FakeCluster) => void, RefusalReason, ...(readonly string[])][] = [
    ["is the one that was archived", (c) => (c.sight = { ...c.sight, clusterId: "old" }), "SameCluster"],
    ["is not ACTIVE", (c) => (c.sight = { ...c.sight, state: "PASSIVE" }), "ClusterState", "PASSIVE"],
    [
      "runs another line",
      (c) => (c.sight = { ...c.sight, engineVersion: "5.6.0" }),
      ...(["EngineVersion", "5.6.0", "5.7.0"] as const),
    ],
    ["has a job of its own", (c) => c.jobs.set(stranger, "RUNNING"), "OtherJobs", stranger, "RUNNING"],
    ["has started a job of the archive", (c) => c.jobs.set(ran, "RUNNING"), "JobWentOn", ran, "RUNNING"],
    ["has a record that is not archived", (c) => addRecord(c, stranger), "OtherJobs", stranger],
    [
      "has an execution record that is not archived",
      (c) => c.put("__jet.executionRecords", [executionRecord(stranger, 5, 1)]),
      ...(["OtherJobs", stranger] as const),
    ],
    [
      "has a newer snapshot of a job",
      (c) => c.put("__jet.executionRecords", [executionRecord(ran, 6, 20)]),
      ...(["JobWentOn", ran, " 6 ", " 5 "] as const),
    ],
  ];
  test.each(refusals)(
    "is refused when the cluster %s, before anything is written",
    async (_, change, reason, ...facts) => {
      const cluster = new FakeCluster("new");
      change(cluster);
      const before = cluster.text();
      await expect(load(cluster, archive)).rejects.toMatchObject({ reason, message: naming(...facts) });
      expect(cluster.text()).toEqual(before);
      expect(cluster.startedFromNothing.size).toBe(0);
    },
  );

  test("is refused where a map has a MapStore by now, before anything is written", async () => {
    const cluster = new FakeCluster("new");
    const mapStores = { "*": true, empty: false };
    await expect(load(cluster, archive, { mapStores })).rejects.toMatchObject({
      ...{ reason: "MapStoreAdded", message: naming("orders") },
    });
    expect(cluster.text()).toEqual(new FakeCluster("new").text());
    await load(cluster, archive, { mapStores: { customers: true, empty: true } });
  });

  test("fails when somebody else has written into a user's map, or into a snapshot", async () => {
    const notAllWritten = (...facts: string[]) => ({ reason: "NotAllWritten", message: naming(...facts) });
    const written = new FakeCluster("new");
    written.put("orders", someEntries(1, 1_000_000));
    await expect(load(written, archive)).rejects.toMatchObject(notAllWritten("orders", "1201", "1200"));
    const other = new FakeCluster("new");
    other.put(`__jet.snapshot.${rested}.0`, someEntries(1, 1_000_000));
    await expect(load(other, archive)).rejects.toMatchObject(notAllWritten(`__jet.snapshot.${rested}.0`, "22"));
  });

  test("lowers the quorum of jobs that need more members than a person has accepted, and changes nothing else", async () => {
    const quorums = async (most: number | undefined) => {
      const cluster = new FakeCluster("new");
      await load(cluster, archive, most === undefined ? {} : { mostQuorum: most });
      const records = [...cluster.map("__jet.executionRecords").values()].map(({ value }) =>
        readExecutionRecord(value),
      );
      return records.sort((one, other) => other.quorumSize - one.quorumSize);
    };
    const [protected_, plain] = await quorums(undefined);
    expect([protected_?.quorumSize, plain?.quorumSize]).toEqual([3, 0]);
    expect(await quorums(1)).toEqual([{ ...protected_, quorumSize: 1 }, plain]);
    expect(await quorums(3)).toEqual([protected_, plain]);
  });
});
