import { cpSync, readdirSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { archivedJournal } from "../../../src/archive/format/journal-encoding.ts";
import { buildJobResult } from "../../../src/archive/job/build-job-result.ts";
import { dropOversizedJournals } from "../../../src/archive/job/journal-limits.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createMapStatsSource } from "../../../src/engine/metrics/read-map-and-object-stats.ts";
import { estimateFullJournals } from "../../../src/jetcluster/core/model/archive/estimate-journal-sizes.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { type ClusterOptions, enginesToTest, startCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "./archives.ts";
import { cacheApi } from "./holdings.ts";
import { createJobControl } from "./jobs.ts";
import { eventsPerPartition, journalJob, partitions, polling, suspendedReader, withJournal } from "./journal-jobs.ts";

const volumes = archiveVolumes();
afterAll(() => volumes[Symbol.dispose]());

describe.each(enginesToTest())("archived event journals on %s", (version) => {
  const start = async (options: Partial<ClusterOptions> = {}) => {
    const structures = { maps: { "in*": withJournal }, sections: { cache: { cache: withJournal } } };
    return await startCluster({
      version,
      size: 1,
      partitions,
      classPath: [await cacheApi()],
      ...structures,
      ...options,
    });
  };
  let complete: VerifiedGeneration;
  let hurried: VerifiedGeneration;
  let limited: VerifiedGeneration;
  let savedHeapShare: number;
  let estimates: ReturnType<typeof estimateFullJournals>;

  beforeAll(async () => {
    // The members that are saved may have any earlier agent.
    await using cluster = await start({ agent: false });
    await (await suspendedReader(cluster, "in")).write(300, 500);
    await suspendedReader(cluster, "cache", 1_000);
    for (const bytes of [100_000, 100_001]) await cluster.members[0]!.command(`fill in-large 200 ${bytes}`);
    savedHeapShare = Number(await cluster.members[0]!.command("liveHeapShare"));
    const control = createJobControl(cluster);
    const recordedJobs = (await control.list()).filter(({ status }) => status === "SUSPENDED");
    await control.changeState("PASSIVE");
    complete = await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs });
    hurried = await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs, journalMillis: () => 0 });
    const access = {
      clusterName: cluster.name,
      members: memberAddresses(cluster),
      addresses: podOrLoopbackAddresses(),
    };
    const targets = access.members.map((address) => ({ address, clusterName: cluster.name }));
    await vi.waitFor(async () => {
      const stats = await createMapStatsSource(access).read(targets, AbortSignal.timeout(60_000));
      const contents = stats.known && stats.value.others.known && { ...stats.value, ...stats.value.others.value };
      estimates = contents ? estimateFullJournals(contents, observe({ size: 1 }).cluster.spec, partitions) : [];
      expect(estimates.map(({ name }) => name)).toEqual(["in", "in-large"]);
    }, polling);
    const limits = { valueBytes: 150_000 };
    limited = await saveAll(access.members, volumes.next(), { recordedJobs, cluster: { ...access, limits } });
  });

  const omittedJournals = ({ notArchived }: VerifiedGeneration["manifest"]) =>
    notArchived.filter(({ kind }) => kind === "event journal").map(({ name }) => name);

  test("do not fail the save if an event's two values together exceed the limit", () => {
    expect(omittedJournals(limited.manifest)).toEqual(["in-large"]);
  });

  test("are left out, largest first, only if the copies to be kept would fill the volume", async () => {
    const directory = volumes.next();
    cpSync(complete.directory, directory, { recursive: true });
    expect(await dropOversizedJournals(complete.manifest, directory, 2)).toEqual(complete.manifest);
    expect(omittedJournals(await dropOversizedJournals(complete.manifest, directory, 1e9))).toEqual(["in-large"]);
    expect(readdirSync(directory)).toHaveLength(readdirSync(complete.directory).length - 1);
  });

  test("are estimated beforehand with about the size that their events have in a copy", () => {
    const { bytes, entries } = complete.manifest.maps.find(({ name }) => name === archivedJournal("in-large").name)!;
    // Half of these events are insertions, which have no old value.
    expect(bytes / entries / (estimates[1]!.amount / (partitions * eventsPerPartition))).toBeCloseTo(0.75, 1);
  });

  // Jet 4 cannot be saved with this setting.
  if (!version.startsWith("4."))
    test("are missed by a save without time only if they exist, although the members hide their configuration", async () => {
      await using cluster = await start({ sections: { "management-center": { "trusted-interfaces": ["10.1.1.*"] } } });
      for (const map of ["in", "plain"]) await cluster.members[0]!.command(`fill ${map} 10 10`);
      await createJobControl(cluster).changeState("PASSIVE");
      const { manifest } = await saveAll(memberAddresses(cluster), volumes.next(), {
        recordedJobs: [],
        journalMillis: () => 0,
      });
      expect(omittedJournals(manifest)).toEqual(["in"]);
    });

  test("count for the memory check with no more than the values that their maps no longer have", () => {
    const { manifest } = complete;
    const { journalHeapBytes = 0 } = buildJobResult({ ...manifest.generation, digest: "", manifest }, 0);
    expect(journalHeapBytes / (200 * 100_000)).toBeCloseTo(1, 1);
  });

  test("reach the partition backups, need no more heap than before, and can be restored twice", async () => {
    await using cluster = await start({ size: 2 });
    await restoreAll(memberAddresses(cluster), complete);
    expect(await restoreAll(memberAddresses(cluster), complete)).toEqual({});
    // A separate copy of either the old or the new values would take a tenth of the heap.
    expect(Number(await cluster.members[1]!.command("liveHeapShare"))).toBeLessThan(savedHeapShare + 0.07);
    await cluster.members[0]!.kill();
    const control = createJobControl(cluster);
    await control.safe(1);
    await control.reaches("in", "SUSPENDED");
    const job = journalJob(cluster, "in");
    await job.resume();
    await job.expectCountedOnce(500);
  });

  test("are left out by a save without time, after which jobs miss no new event of a map or a cache", async () => {
    expect(hurried.manifest.notArchived).toContainEqual(expect.objectContaining({ kind: "event journal", name: "in" }));
    await using cluster = await start();
    await restoreAll(memberAddresses(cluster), hurried);
    const [map, cache] = [journalJob(cluster, "in"), journalJob(cluster, "cache")];
    await cache.write(500, 550, 1_000);
    await cache.resume();
    await cache.expectCountedOnce(350);
    await map.write(500, 1_000, 1);
    await map.resume();
    await map.expectCountedOnce(300 + eventsPerPartition);
    await expect.poll(map.lostEvents, polling).toBe(500 - eventsPerPartition);
    expect(await cache.lostEvents()).toBeUndefined();
  });

  test("are reported as lost with another partition count, after which the job misses no new event", async () => {
    await using cluster = await start({ partitions: 11 });
    expect((await restoreAll(memberAddresses(cluster), complete)).skipped).toContain("event journal/in");
    const job = journalJob(cluster, "in");
    await job.write(500, 550);
    await job.resume();
    await job.expectCountedOnce(350);
  });

  test.for([{ agent: false }, { javaOptions: ["-XX:TieredStopAtLevel=1", "-Djetoperator.journals=false"] }])(
    "are reported as lost, and do not hold up the restore, with %j",
    async (options) => {
      await using cluster = await start(options);
      expect((await restoreAll(memberAddresses(cluster), complete)).skipped).toContain("event journal/in");
      expect(await cluster.members[0]!.command("size in")).toBe("30");
    },
  );
});
