import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import {
  copySnapshot,
  type SnapshotCopyContext,
  type SnapshotCopyRequest,
} from "../../../../src/archive/snapshot/copy-snapshot.ts";
import { stagingMap } from "../../../../src/engine/deploy/staging-reports.ts";
import { exportedSnapshotsList } from "../../../../src/engine/jobs/client.ts";
import { suspendedRecord } from "../../../../src/engine/jobs/job-config-and-record-codec.ts";
import { known } from "../../../../src/engine/known-or-unknown.ts";
import { objectReader, serializeString } from "../../../../src/engine/protocol/hazelcast-serialization.ts";
import { executionRecord, FakeCluster, snapshotSummary } from "../fake-cluster.ts";
import { runningJobId as jobId, otherJobId, sampleEntries } from "../save-restore-fixture.ts";

const chunks = 20;
const request = { jobId, snapshot: "fraud.r2", reportKey: "uid/1", backupCount: 1 };
const source = `__jet.snapshot.${jobId}.0`;
const target = "__jet.exportedSnapshot.fraud.r2";
const reportKey = serializeString(request.reportKey);
const copied = { kind: "Copied", snapshotId: 5, bytes: 100 };
const healthy = { nodeState: "ACTIVE", clusterState: "ACTIVE", migrationQueueSize: 0, clusterSize: 1 } as const;

function suspend(cluster: FakeCluster, snapshotId = 5): void {
  const { key, value } = executionRecord(jobId, snapshotId, chunks);
  cluster.put("__jet.executionRecords", [{ key, value: suspendedRecord(value) }]);
  cluster.put(source, [...sampleEntries(chunks), snapshotSummary(jobId, snapshotId, chunks)]);
  cluster.jobs.set(jobId, "SUSPENDED");
}

function suspendedCluster(): FakeCluster {
  const cluster = new FakeCluster("orders");
  suspend(cluster);
  return cluster;
}

function copy(cluster: FakeCluster, overrides: Partial<SnapshotCopyContext> = {}, task: SnapshotCopyRequest = request) {
  return copySnapshot(task, {
    connect: async (signal) => ({ ...cluster.open(), signal }),
    rest: { health: async () => known({ ...healthy, clusterSafe: true }) },
    log: () => {},
    signal: new AbortController().signal,
    ...overrides,
  });
}

/** Runs an action once the copy has been registered and waits for its partition backups. */
function beforeReport(action: () => void): Partial<SnapshotCopyContext> {
  const health = async () => {
    action();
    return known({ ...healthy, clusterSafe: true });
  };
  return { rest: { health } };
}

function report(cluster: FakeCluster): unknown {
  const entry = cluster.map(stagingMap).get(reportKey.toString("hex"));
  return entry && JSON.parse(objectReader(entry.value).textObject()!);
}

const putReport = (cluster: FakeCluster, text: string) =>
  cluster.put(stagingMap, [{ key: reportKey, value: serializeString(text) }]);
const leftovers = (cluster: FakeCluster) => cluster.map(target).size + cluster.map(exportedSnapshotsList).size;

describe("copying a job's snapshot", () => {
  test("replaces leftovers, registers the copy and reports it for a day", async () => {
    const cluster = suspendedCluster();
    cluster.put(target, sampleEntries(5, 1_000));
    expect(await copy(cluster)).toEqual(copied);
    const contents = cluster.text();
    expect(contents[target]).toEqual(contents[source]);
    expect([...cluster.map(exportedSnapshotsList).values()]).toEqual([
      { key: serializeString("fraud.r2"), value: snapshotSummary(jobId, 5, chunks).value },
    ]);
    expect([...cluster.proxies]).toEqual([target, exportedSnapshotsList]);
    expect(report(cluster)).toEqual(copied);
    expect([...cluster.expiry.get(stagingMap)!.values()]).toEqual([{ ttlMillis: 86_400_000, maxIdleMillis: 0 }]);
  });

  test.each<[string, (cluster: FakeCluster) => void]>([
    ["runs", (cluster) => cluster.jobs.set(jobId, "RUNNING")],
    ["has no snapshot", (cluster) => suspend(cluster, -1)],
    ["has an outdated record", (cluster) => cluster.put("__jet.executionRecords", [executionRecord(jobId, 5, chunks)])],
  ])("reports that it is connected and waits while the job %s", async (_, change) => {
    const cluster = suspendedCluster();
    change(cluster);
    const ended = copy(cluster);
    await pause(120);
    expect([report(cluster), leftovers(cluster)]).toEqual([{ kind: "Connected" }, 0]);
    suspend(cluster, 6);
    expect(await ended).toEqual({ ...copied, snapshotId: 6 });
  });

  test("changes nothing if the copy has been reported, even after the job is gone", async () => {
    const cluster = suspendedCluster();
    await copy(cluster);
    cluster.jobs.delete(jobId);
    const before = cluster.text();
    expect(await copy(cluster)).toEqual(copied);
    expect(cluster.text()).toEqual(before);
  });

  test.each<[string, RegExp, (cluster: FakeCluster) => void]>([
    ["the job is unknown", /no job 0000-/, (cluster) => cluster.jobs.delete(jobId)],
    ["the job has ended", /has ended with status FAILED/, (cluster) => cluster.jobs.set(jobId, "FAILED")],
    ["the report's key holds something else", /uid\/1 .* not the report/, (cluster) => putReport(cluster, "{")],
  ])("fails without deleting an existing snapshot if %s", async (_, message, change) => {
    const cluster = suspendedCluster();
    cluster.put(target, sampleEntries(5));
    change(cluster);
    const before = cluster.text();
    await expect(copy(cluster)).rejects.toThrow(message);
    expect(cluster.text()).toEqual(before);
  });

  test("fails before it reports anything if a member has too little heap", async () => {
    const cluster = suspendedCluster();
    cluster.heaps = [{ address: { host: "10.0.0.1", port: 5701 }, maxBytes: 1_000, usedBytes: 990, maps: [] }];
    await expect(copy(cluster)).rejects.toThrow(/member 10\.0\.0\.1 .* heap/);
    expect(report(cluster)).toBeUndefined();
  });

  test.each<[string, RegExp, (cluster: FakeCluster) => void]>([
    ["lacks a chunk", /21 entries by its record, and 20/, (cluster) => removeEntry(cluster, source)],
    ["has a foreign chunk", /21 entries by its record, and 22/, (cluster) => cluster.put(source, sampleEntries(1, 99))],
    ["has no summary", /marks it as complete/, (cluster) => cluster.put(source, sampleEntries(1, -1))],
    ["is an older one", /holds snapshot 4 /, (cluster) => cluster.put(source, [snapshotSummary(jobId, 4, chunks)])],
    ["is another job's", /of job \S+9$/, (cluster) => cluster.put(source, [snapshotSummary(otherJobId, 5, chunks)])],
    ["differs from its summary", /31 entries by/, (cluster) => cluster.put(source, [snapshotSummary(jobId, 5, 30)])],
  ])("fails and deletes the copy if the snapshot %s", async (_, message, damage) => {
    const cluster = suspendedCluster();
    damage(cluster);
    await expect(copy(cluster)).rejects.toThrow(message);
    expect([report(cluster), leftovers(cluster)]).toEqual([{ kind: "Connected" }, 0]);
  });

  test.each<[string, RegExp, (cluster: FakeCluster) => void]>([
    ["the job is resumed", /did not stay suspended.* RUNNING/, (cluster) => cluster.jobs.set(jobId, "RUNNING")],
    ["the job is suspended again", /did not stay suspended.* snapshot 6/, (cluster) => suspend(cluster, 6)],
    ["the job is canceled", /has ended/, (cluster) => cluster.jobs.set(jobId, "FAILED")],
    ["the copy loses an entry", /20 in the copy/, (cluster) => removeEntry(cluster, target)],
  ])("fails and deletes the copy if %s just before the report", async (_, message, change) => {
    const cluster = suspendedCluster();
    const context = beforeReport(() => change(cluster));
    await expect(copy(cluster, context)).rejects.toThrow(message);
    expect([report(cluster), leftovers(cluster)]).toEqual([{ kind: "Connected" }, 0]);
  });

  test("deletes the partial copy and names the signal if it is interrupted while it copies", async () => {
    const cluster = suspendedCluster();
    const shutdown = new AbortController();
    cluster.meanwhile = () => cluster.map(target).size > 0 && shutdown.abort(new Error("interrupted by SIGTERM"));
    await expect(copy(cluster, { signal: shutdown.signal })).rejects.toThrow("interrupted by SIGTERM");
    expect(leftovers(cluster)).toBe(0);
  });

  test("keeps a copy that another pod has reported in the meantime", async () => {
    const cluster = suspendedCluster();
    const context = beforeReport(() => {
      putReport(cluster, JSON.stringify(copied));
      cluster.jobs.set(jobId, "FAILED");
    });
    await expect(copy(cluster, context)).rejects.toThrow(/has ended/);
    expect(cluster.map(target).size).toBe(chunks + 1);
  });

  test("keeps the copy if only the last write fails, because the report may still arrive", async () => {
    const complete = suspendedCluster();
    await copy(complete);
    const cluster = suspendedCluster();
    cluster.meanwhile = (call) => {
      if (call === complete.calls) throw new Error("no response");
    };
    await expect(copy(cluster)).rejects.toThrow("no response");
    expect(cluster.map(target).size).toBe(chunks + 1);
  });

  test("reports the first failure if the partial copy cannot be deleted either", async () => {
    const cluster = suspendedCluster();
    const log = vi.fn();
    const context = beforeReport(() => {
      cluster.failsAt = cluster.calls;
    });
    await expect(copy(cluster, { ...context, log })).rejects.toThrow("the connection failed");
    expect(log).toHaveBeenLastCalledWith(expect.stringContaining("fraud.r2 was not deleted"));
  });
});

function removeEntry(cluster: FakeCluster, map: string): void {
  cluster.map(map).delete(sampleEntries(1)[0]!.key.toString("hex"));
}

describe("copying the latest snapshot of a running job", () => {
  /** The job completes another snapshot during each of the first `overtaken` attempts. */
  function copyWhileRunning(cluster: FakeCluster, overtaken: number) {
    let attempts = 0;
    cluster.jobs.set(jobId, "RUNNING");
    vi.spyOn(cluster.proxies, "add").mockImplementation((name) => {
      if (name === target && ++attempts <= overtaken) {
        cluster.put("__jet.executionRecords", [executionRecord(jobId, 5 + attempts, chunks)]);
        cluster.put(source, [snapshotSummary(jobId, 5 + attempts, chunks)]);
      }
      return cluster.proxies;
    });
    return copy(cluster, {}, { ...request, from: "Latest" });
  }

  test("starts over when the job replaces the snapshot", async () => {
    const cluster = suspendedCluster();
    expect(await copyWhileRunning(cluster, 2)).toEqual({ ...copied, snapshotId: 7 });
    expect(cluster.text()[target]).toEqual(cluster.text()[source]);
    expect(cluster.map(exportedSnapshotsList).size).toBe(1);
  });

  test("gives up with advice if that keeps happening, and leaves nothing", async () => {
    const cluster = suspendedCluster();
    await expect(copyWhileRunning(cluster, 100)).rejects.toThrow("suspend the job");
    expect(leftovers(cluster)).toBe(0);
  });
});
