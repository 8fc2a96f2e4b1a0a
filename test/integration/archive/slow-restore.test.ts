import { describe, expect, test } from "vitest";
import { enginesToTest, startCluster } from "../engine/members.ts";
import { archiveVolumes, memberAddresses, restoreAll, saveAll } from "./archives.ts";
import { createJobControl, readSampleCounts, waitForHigherCounts } from "./jobs.ts";
import { sampleClasses } from "./sample-classes.ts";
import { startThrottledProxy } from "./throttled-proxy.ts";

/**
 * Every five seconds the engine cleans up the snapshot maps of jobs that no longer exist. The restore lasts for at
 * least one of these rounds, or for twelve if JET_TEST_ENGINES is set, as it is in a full run.
 */
const { JET_TEST_ENGINES: chosen } = process.env;
const minimumSeconds = chosen === undefined ? 8 : 65;

describe.each(enginesToTest())("a job's snapshot on %s", (version) => {
  test("is complete after a restore so slow that the engine's cleanup runs during it", async () => {
    using volumes = archiveVolumes();
    const { jar, classPath } = await sampleClasses(version);
    const archived = await (async () => {
      await using cluster = await startCluster({ version, size: 2, classPath });
      const jobs = createJobControl(cluster);
      await jobs.safe(2);
      const job = "name=large map=out protected=false rate=1000 keys=200 snapshotMillis=1000 stateBytes=20000";
      await cluster.members[0]!.command(`sample ${jar} true ${job}`);
      await waitForHigherCounts(
        cluster,
        "out",
        new Map(Array.from({ length: 200 }, (_, key) => [String(key), zeroCount])),
      );
      await jobs.suspend("large");
      await jobs.changeState("PASSIVE");
      const recordedJobs = (await jobs.list()).map(({ id }) => ({ id, status: "RUNNING" }));
      const before = await readSampleCounts(cluster, "out");
      return { before, archive: await saveAll(memberAddresses(cluster), volumes.next(), { recordedJobs }) };
    })();
    const { archive, before } = archived;
    const bytes = archive.manifest.maps
      .filter(({ kind }) => kind === "snapshot")
      .reduce((sum, map) => sum + map.bytes, 0);
    expect(bytes).toBeGreaterThan(4_000_000);

    await using cluster = await startCluster({ version, size: 2, partitions: 31 });
    const jobs = createJobControl(cluster);
    await jobs.safe(2);
    // Use a rate 10% slower than necessary, because timers can fire early.
    const rate = bytes / 2 / (1.1 * minimumSeconds);
    await using firstProxy = await startThrottledProxy(cluster.members[0]!.address, "127.0.2.1", rate);
    await using secondProxy = await startThrottledProxy(cluster.members[1]!.address, "127.0.2.2", rate);
    const began = performance.now();
    await restoreAll([firstProxy.address, secondProxy.address], archive, { limits: { idleMillis: 120_000 } });
    expect((performance.now() - began) / 1_000).toBeGreaterThanOrEqual(minimumSeconds);

    expect(await jobs.statuses()).toEqual({ large: "SUSPENDED" });
    await jobs.resume("large");
    const now = await waitForHigherCounts(cluster, "out", before);
    for (const [key, { right, origin }] of now) {
      expect({ key, right, origin }).toEqual({ key, right: true, origin: before.get(key)!.origin });
    }
  }, 600_000);
});

const zeroCount = { number: 0, right: true, origin: "" };
