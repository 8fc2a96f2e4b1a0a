import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openCluster, unwrap } from "../../../src/archive/cluster/connection.ts";
import { deleteExportedSnapshot } from "../../../src/archive/cluster/exported-snapshots.ts";
import { runArchiveJob } from "../../../src/archive/job/run-archive-job.ts";
import { copyRunningCluster } from "../../../src/archive/save/live-backup.ts";
import { completeGeneration, createGeneration } from "../../../src/archive/volume/generation-directories.ts";
import type { VerifiedGeneration } from "../../../src/archive/volume/verified-generations.ts";
import { localFileProcessor } from "../../../src/archive/worker/file-processor-interface.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { stagingMap } from "../../../src/engine/deploy/staging-reports.ts";
import { objectReader, serializeString } from "../../../src/engine/protocol/hazelcast-serialization.ts";
import { naming } from "../../naming.ts";
import { eventually } from "../engine/eventually.ts";
import { enginesToTest, startCluster, type TestCluster } from "../engine/members.ts";
import { memberAddresses, readMapSize, restoreAll } from "./archives.ts";
import { createJobControl, readSampleCounts, type SampleCount, waitForHigherCounts } from "./jobs.ts";
import { startArchiveProgram } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";

const addresses = podOrLoopbackAddresses();
const keys = 200;
/** The job has 10 MB of state. */
const job = `name=counts map=totals protected=false rate=500 keys=${keys} stateBytes=50000 snapshotMillis=2000`;

describe.each(enginesToTest())("copying a job's snapshot on %s", (version) => {
  const directory = mkdtempSync(join(tmpdir(), "jet-copy-"));
  const places = { volume: mkdtempSync(join(directory, "volume-")), terminationMessagePath: join(directory, "log") };
  const readTerminationMessage = () => readFileSync(places.terminationMessagePath, "utf8");
  let cluster: TestCluster;
  let jar: string;
  let jobId: string;
  let counts: ReadonlyMap<string, SampleCount>;
  let backup: VerifiedGeneration;

  const start = async (engine: string, size: number) => {
    await cluster?.[Symbol.asyncDispose]();
    const classes = await sampleClasses(engine);
    jar = classes.jar;
    cluster = await startCluster({ version: engine, size, heap: "256m", classPath: classes.classPath });
    await createJobControl(cluster).safe(size);
  };
  const command = (line: string) => cluster.members[0]!.command(line);
  const access = () => ({ clusterName: cluster.name, members: memberAddresses(cluster), addresses });
  const connect = () => openCluster(access(), AbortSignal.timeout(120_000));
  const sizeOf = (snapshot: string) => readMapSize(memberAddresses(cluster), `__jet.exportedSnapshot.${snapshot}`);
  const listExported = async () => {
    using open = await connect();
    const target = { address: cluster.members[0]!.address, clusterName: cluster.name };
    return unwrap(await open.jobs.exportedSnapshots(target, open.signal), "snapshots").toSorted();
  };
  const readReport = async (key: string) => {
    using open = await connect();
    const value = await open.maps.get(stagingMap, serializeString(key));
    return value && JSON.parse(objectReader(value).textObject()!);
  };
  const connected = (key: string) =>
    eventually(
      () => readReport(key),
      (report) => report?.kind === "Connected",
    );
  const copy = (id: string, snapshot: string, key: string, signal = AbortSignal.timeout(120_000)) =>
    runArchiveJob(
      "copy-snapshot",
      [
        ...[`--cluster-name=${cluster.name}`, "--backup-count=1", `--job-id=${id}`, `--snapshot=${snapshot}`],
        `--report-key=${key}`,
        ...memberAddresses(cluster).map(({ host, port }) => `--member=${host}:${port}`),
      ],
      { output: { print: () => {}, printError: (text) => console.log("TMP", version, text) }, signal, addresses, ...places },
    );
  const submitFromCopy = async () => {
    await command(`sample ${jar}@counts.r2 true ${job}`);
    for (const [key, now] of await waitForHigherCounts(cluster, "totals", counts)) {
      expect({ key, ...now }).toMatchObject({ key, right: true, origin: counts.get(key)!.origin });
    }
  };

  beforeAll(async () => {
    await start(version, 2);
    jobId = await command(`sample ${jar} true ${job}`);
    await eventually(
      () => readSampleCounts(cluster, "totals"),
      ({ size }) => size === keys,
    );
  }, 300_000);
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  test("reads each member's heap size and the memory of its maps", async () => {
    using open = await connect();
    const heaps = await eventually(open.maps.heaps, (all) =>
      all.every(({ maps }) => maps.some(({ name, role, bytes }) => name === "totals" && role === "Backup" && bytes > 0)),
    );
    expect(heaps).toHaveLength(2);
    for (const { maxBytes, usedBytes } of heaps) {
      expect(maxBytes / 2 ** 20).toBeCloseTo(256, -2);
      expect(usedBytes).toBeGreaterThan(10_000_000);
      expect(usedBytes).toBeLessThan(maxBytes);
    }
  });

  test("ends when it is interrupted while it waits", async () => {
    const shutdown = new AbortController();
    const ended = copy(jobId, "counts.r2", "uid/1", shutdown.signal);
    await connected("uid/1");
    shutdown.abort(new Error("interrupted by SIGTERM"));
    expect([await ended, readTerminationMessage()]).toEqual([1, "interrupted by SIGTERM"]);
    expect(await createJobControl(cluster).statuses()).toEqual({ counts: "RUNNING" });
  });

  test("replaces leftovers with the final snapshot once the job is suspended, and reports it for a day", async () => {
    await command("fill __jet.exportedSnapshot.counts.r2 100 10");
    const ended = copy(jobId, "counts.r2", "uid/2");
    await connected("uid/2");
    expect(await sizeOf("counts.r2")).toBe(0);
    await createJobControl(cluster).beginToSuspend("counts");
    expect(await ended, readTerminationMessage()).toBe(0);
    const report = await readReport("uid/2");
    expect(report).toEqual({ kind: "Copied", snapshotId: expect.any(Number), bytes: expect.any(Number) });
    expect(report.bytes).toBeGreaterThan(10_000_000);
    expect(await command(`view ${stagingMap} uid/2`)).toMatch(/^86400 0 /);
    expect(await listExported()).toEqual(["counts.r2"]);
    counts = await readSampleCounts(cluster, "totals");
  });

  test("leaves a snapshot out of a backup if it is deleted during the backup", async () => {
    expect(await copy(jobId, "counts.r3", "uid/3"), readTerminationMessage()).toBe(0);
    using open = await connect();
    const generation = await createGeneration(mkdtempSync(join(directory, "backups-")));
    let deletion: Promise<void> | undefined;
    const files: typeof localFileProcessor = { ...localFileProcessor };
    const manifest = await copyRunningCluster(
      {
        ...{ cluster: access(), uid: "c0ffee00-0000-4000-8000-000000000001", formedSize: 2, files, streams: 4 },
        ...{ choice: { exclude: [], mapStores: {} }, bytesPerSecond: undefined, snapshots: "Whole" },
        ...{ signal: open.signal, onProgress: () => {} },
      },
      generation,
    );
  });
});
