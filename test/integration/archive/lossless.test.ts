import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { listGenerations } from "../../../src/archive/volume/generation-directories.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { eventually } from "../engine/eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "../engine/members.ts";
import {
  archiveVolumes,
  memberAddresses,
  readMapSize,
  restoreAfterMemberLoss,
  restoreAll,
  saveAll,
} from "./archives.ts";
import { createJobControl, type JobControl, readSampleCounts, type SampleCount, waitForHigherCounts } from "./jobs.ts";
import { sampleClasses } from "./sample-classes.ts";

const entries = 40_000;
const valueBytes = 500;
const sampleJobs = ["running", "protected", "stopped"] as const;
/**
 * A job without state and without auto-scaling. The engine terminates such a job when a new master finds that it has
 * run before.
 */
const statelessJob = "plain";
const allSuspended = { running: "SUSPENDED", protected: "SUSPENDED", stopped: "SUSPENDED", plain: "SUSPENDED" };
/** Makes a restore slow enough for the test to interrupt it. */
const slowLimits = { requestBytes: 1_024, requestsInFlight: 1 };

describe.each(enginesToTest())("archiving and restoring a %s cluster", (version) => {
  const volumes = archiveVolumes();
  let cluster: TestCluster;
  let jobs: JobControl;
  let archive: VerifiedGeneration;
  const before = new Map<string, ReadonlyMap<string, SampleCount>>();

  beforeAll(async () => {
    const { jar, classPath } = await sampleClasses(version);
    cluster = await startCluster({ version, size: 3, classPath });
    jobs = createJobControl(cluster);
    await jobs.safe(3);
    const [first] = cluster.members;
    const settings = "rate=200 keys=10 snapshotMillis=500";
    for (const name of sampleJobs) {
      const own = `name=${name} map=out-${name} protected=${name === "protected"}`;
      await first!.command(`sample ${jar} ${name !== "protected"} ${own} ${settings}`);
    }
    await first!.command(`fill orders ${entries} ${valueBytes}`);
    await first!.command("fill scratch 100 10");
    for (const name of sampleJobs) await waitForHigherCounts(cluster, `out-${name}`, new Map([["0", zeroCount]]));
    await jobs.suspend("stopped");
  }, 600_000);

  afterAll(async () => {
    volumes[Symbol.dispose]();
    await cluster?.[Symbol.asyncDispose]();
  });

  test("refuses to save while the cluster is ACTIVE or a job is not suspended", async () => {
    const recordedJobs = (await jobs.list()).map(({ id, status }) => ({ id, status }));
    const volume = volumes.next();
    const save = () => saveAll(memberAddresses(cluster), volume, { recordedJobs });
    await expect(save()).rejects.toMatchObject({ reason: "ClusterState" });
    await jobs.changeState("PASSIVE");
    await expect(save()).rejects.toMatchObject({ reason: "JobNotSuspended" });
    expect((await listGenerations(volume)).map(({ content }) => content.kind)).toEqual(["interrupted", "interrupted"]);
    await jobs.changeState("ACTIVE");
    for (const name of ["running", "protected"]) await jobs.reaches(name, "RUNNING");
  });

  test("saves a quiesced cluster and lists its contents in the manifest", async () => {
    await cluster.members[0]!.command(`submit ${statelessJob} NONE false false 10000 10 1 false`);
    await jobs.reaches(statelessJob, "RUNNING");
    const recordedJobs = (await jobs.list()).map(({ id, status }) => ({ id, status }));
    for (const name of ["running", "protected", statelessJob]) await jobs.suspend(name);
    await jobs.changeState("PASSIVE");
    for (const name of sampleJobs) before.set(name, await readSampleCounts(cluster, `out-${name}`));
    archive = await saveAll(memberAddresses(cluster), volumes.next(), {
      recordedJobs,
      choice: { exclude: ["scr*"], mapStores: {} },
    });
    const { manifest } = archive;
    expect(
      Object.fromEntries(manifest.jobs.map((job) => [job.name, [job.statusBefore, job.protected, job.quorum]])),
    ).toEqual({
      running: ["RUNNING", false, 0],
      protected: ["RUNNING", true, 2],
      stopped: ["SUSPENDED", false, 0],
      plain: ["RUNNING", false, 0],
    });
    expect(manifest.maps.find(({ name }) => name === "orders")).toMatchObject({ kind: "user", entries });
    expect(manifest.maps.filter(({ kind }) => kind === "resources")).toHaveLength(3);
    expect(manifest.notArchived).toContainEqual(expect.objectContaining({ name: "scratch", kind: "map" }));
    expect(manifest).toMatchObject({
      engine: { version },
      cluster: { name: clusterName, formedSize: 3, partitionCount: 271 },
    });
  });

  test("refuses to restore into the cluster that was archived", async () => {
    await jobs.changeState("ACTIVE");
    await expect(restoreAll(memberAddresses(cluster), archive)).rejects.toMatchObject({ reason: "SameCluster" });
  });

  test("completes a restore on retry after one attempt was aborted and the master died during another", async () => {
    await cluster[Symbol.asyncDispose]();
    // Start without the job's classes, so that the job can only run from the archived resources.
    cluster = await startCluster({ version, size: 3, partitions: 31 });
    jobs = createJobControl(cluster);
    await jobs.safe(3);
    const abortController = new AbortController();
    const first = restoreAll(memberAddresses(cluster), archive, { limits: slowLimits, signal: abortController.signal });
    const waitForFirstEntries = () =>
      eventually(
        () => readMapSize(memberAddresses(cluster, 3), "orders"),
        (size) => size > 1_000,
      );
    await Promise.all([expect(first).rejects.toThrow(), waitForFirstEntries().then(() => abortController.abort())]);
    expect(await jobs.statuses()).toEqual(allSuspended);

    const second = restoreAll(memberAddresses(cluster), archive, { limits: slowLimits });
    const waitForMoreEntries = () =>
      eventually(
        () => readMapSize(memberAddresses(cluster, 3), "orders"),
        (size) => size > 2_000,
      );
    await Promise.all([
      expect(second).rejects.toThrow(/member 127\.0\.1\./),
      waitForMoreEntries().then(() => cluster.members[0]!.kill()),
    ]);
    await restoreAfterMemberLoss(memberAddresses(cluster, 2), archive);
    expect(await jobs.statuses()).toEqual(allSuspended);
  });

  test("restores the same contents", async () => {
    expect(await cluster.members[2]!.command(`right orders ${valueBytes}`)).toBe(String(entries));
    expect(await readMapSize(memberAddresses(cluster, 2), "scratch")).toBe(0);
    for (const name of sampleJobs) expect(await readSampleCounts(cluster, `out-${name}`)).toEqual(before.get(name));
  });

  test("resumes the jobs that were running without lost or repeated updates, and leaves the suspended job suspended", async () => {
    for (const name of ["running", "protected"]) {
      await jobs.resume(name);
      const now = await waitForHigherCounts(cluster, `out-${name}`, before.get(name)!);
      for (const [key, { right, origin }] of now) {
        expect({ key, right, origin }).toEqual({ key, right: true, origin: before.get(name)!.get(key)!.origin });
      }
    }
    await jobs.resume(statelessJob);
    const now = { running: "RUNNING", protected: "RUNNING", stopped: "SUSPENDED", plain: "RUNNING" };
    expect(await jobs.statuses()).toEqual(now);
  });

  test("refuses to restore again after the jobs have resumed", async () => {
    const again = () => restoreAll(memberAddresses(cluster, 2), archive);
    const jobResumedFailure = (message: RegExp) => ({ reason: "JobWentOn", message: expect.stringMatching(message) });
    await expect(again()).rejects.toMatchObject(jobResumedFailure(/\b(running|protected|plain)\b.* RUNNING\b/));
    for (const name of ["running", "protected", statelessJob]) await jobs.suspend(name);
    await expect(again()).rejects.toMatchObject(jobResumedFailure(/\b\d+\b.*\b\d+\b/));
  });

  test("includes the snapshots of the still-suspended job in a second archive, although the engine does not list them", async () => {
    const recordedJobs = (await jobs.list()).map(({ id, status }) => ({ id, status }));
    await jobs.changeState("PASSIVE");
    const { manifest } = await saveAll(memberAddresses(cluster, 2), volumes.next(), { recordedJobs });
    const id = manifest.jobs.find(({ name }) => name === "stopped")!.id;
    const stoppedJobMaps = ({ maps }: typeof manifest) =>
      maps.filter(({ name }) => name.includes(id)).map(({ name, entries: count, bytes }) => ({ name, count, bytes }));
    expect(stoppedJobMaps(manifest)).toEqual(stoppedJobMaps(archive.manifest));
    expect(stoppedJobMaps(manifest)).toHaveLength(2);
    await jobs.changeState("ACTIVE");
  });

  test("continues the suspended job where it stopped when the user resumes it", async () => {
    await jobs.resume("stopped");
    const now = await waitForHigherCounts(cluster, "out-stopped", before.get("stopped")!);
    expect([...now.values()].every(({ right }) => right)).toBe(true);
    expect([...now.values()].map(({ origin }) => origin)).toEqual(
      [...before.get("stopped")!.values()].map((c) => c.origin),
    );
  });
});

const zeroCount: SampleCount = { number: 0, right: true, origin: "" };
