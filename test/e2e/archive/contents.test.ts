import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { port } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { restartDaemons } from "../../cluster/bring-up.ts";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { until } from "../../cluster/run.ts";
import { cleanCluster, nextReader, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import type { DataStructureContents } from "../support/clients/client-structures.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type JobProgress, submitSampleJob, suspendJob, waitForCount } from "../support/jobs/sample-job.ts";
import { importEngineImage, testedEngines } from "../support/members/engines.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

/**
 * Tests everything that an archive preserves, as far as a user can observe it: jobs of every kind, a 200 MB map, and
 * one of every other data structure. The cluster is stopped twice. Each time, none of its pods remains and the node's
 * daemons are restarted. The tests run in order on one cluster.
 */
const namespace = "jet-e2e-archive-contents";
const name = "store";
const keys = 10;
/** Each job writes to a map with the job's name. */
const jobs = {
  counter: { protected: false },
  unscaled: { protected: false, autoScaling: false },
  guarded: { protected: true },
  resting: { protected: true },
} as const;
const jobNames = Object.keys(jobs) as (keyof typeof jobs)[];
const running = jobNames.filter((each) => each !== "resting");
const statuses = { counter: "RUNNING", unscaled: "RUNNING", guarded: "RUNNING", resting: "SUSPENDED" };
/** 200 MB. */
const content = { entries: 10_000, length: 20_000 };
const address = `${name}.${namespace}.svc.cluster.local:${port.member}`;
const minutes = (count: number) => count * 60_000;

let operator: Release;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "archive-contents", watches: [namespace] });
});
afterAll(async () => {
  await operator?.end();
});

const sorted = (entries: readonly [unknown, unknown][]) =>
  [...entries].sort(([one], [other]) => Number(one) - Number(other));

describe.each(testedEngines)("an archive of %s", (version) => {
  let cluster: TestedCluster;
  let reader: EngineClient | undefined;
  let before: Record<string, JobProgress> = {};
  let resting: [unknown, unknown][] = [];
  let held: DataStructureContents | undefined;
  let failed = false;

  const spec = (replicas: number, suspend: boolean) => ({
    replicas,
    suspend,
    version,
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "512Mi" } },
    network: { policy: "None" as const },
    losslessRestart: { mode: "Archive" as const, archive: { storage: { size: "2Gi" } } },
  });

  beforeAll(async () => {
    await importEngineImage(version);
    cluster = await cleanCluster(namespace, name);
  });
  afterEach(({ task }) => {
    failed ||= task.result?.state === "fail";
  });
  afterAll(async () => {
    if (failed) await printState(cluster, operator);
    await reader?.stop();
    // Delete the cluster without saving it again, so that the tests of the next engine version do not have to wait.
    const patch = JSON.stringify({ spec: { deletion: { graceful: false } } });
    await cluster.kubectl("patch", "jetcluster", name, "--type=merge", "-p", patch).catch(() => undefined);
    await removeWithVolumes(cluster);
  });

  async function connectReader(): Promise<EngineClient> {
    reader = await nextReader(reader, { namespace, engine: { clusterName: name, address } });
    return reader;
  }

  /** Waits until every running job has counted at least `least` numbers, and returns the progress of each. */
  async function waitForProgress(
    client: EngineClient,
    least: (job: string) => number,
  ): Promise<Record<string, JobProgress>> {
    const each = running.map(async (map) => {
      return [map, await waitForCount(client, { map, keys, count: least(map), timeoutMillis: minutes(5) })] as const;
    });
    return Object.fromEntries(await Promise.all(each));
  }

  async function readJobStatuses(): Promise<Record<string, string>> {
    const { status } = await cluster.read();
    return Object.fromEntries((status?.jobs ?? []).map((job) => [job.name ?? job.id, job.status]));
  }

  async function stopAll(size: number): Promise<void> {
    await cluster.apply(spec(size, true));
    const stopped = await cluster.waitFor("stopped", (now) => condition(now, "Suspended")?.status === "True");
    const { status } = stopped;
    expect(status?.archive).toMatchObject({ jobs: jobNames.length, version });
    expect(status?.archive?.storedBytes).toBeGreaterThan(0);
    expect(status?.archive?.bytesPerSecond).toBeGreaterThan(0);
    // The message contains the one measured speed instead of a range of typical speeds.
    expect(condition(stopped, "LosslessReady")?.message.match(/\d [kMG]B\/s/g)).toHaveLength(1);
    expect(status?.archive?.bytes).toBeGreaterThan(content.entries * content.length);
    // Neither a member pod nor a pod that saves the archive may remain.
    const alive = ["get", "pods", "--field-selector=status.phase!=Succeeded", "-o", "name"] as const;
    const gone = async () => ((await cluster.kubectl(...alive)).includes(`/${name}-`) ? undefined : true);
    await until("every pod to be gone", gone, { timeoutMillis: minutes(2), everyMillis: 500 });
  }

  /**
   * Starts the cluster and expects the same job statuses and data as before. Every job must resume where it stopped,
   * with no update lost or repeated.
   */
  async function startAndExpectRestored(size: number): Promise<void> {
    await cluster.apply(spec(size, false));
    await cluster.ready(size);
    expect(await readJobStatuses()).toEqual(statuses);
    const client = await connectReader();
    expect(await client.size("orders")).toBe(content.entries);
    expect(await client.differing("orders", content)).toBe(0);
    expect(sorted(await client.entries("resting"))).toEqual(resting);
    const { contents, secondsLeft } = await client.everythingHeld();
    expect(contents).toEqual(held?.contents);
    // Entries that had expired before the stop are not restored. The time during which the cluster was stopped does not
    // count against the time to live.
    expect(Object.keys(secondsLeft)).toEqual(["long"]);
    expect(secondsLeft["long"]).toBeGreaterThan(1_000);
    expect(secondsLeft["long"]).toBeLessThan(held?.secondsLeft["long"] ?? 0);
    const after = await waitForProgress(client, (job) => (before[job]?.count ?? 0) + 200);
    for (const job of running) {
      const { origin, bad } = after[job]!;
      expect({ job, origin, bad }).toEqual({ job, origin: before[job]!.origin, bad: 0 });
    }
    expect(await readJobStatuses()).toEqual(statuses);
    before = after;
  }

  test("runs three members with four kinds of job and a 200 MB map", { timeout: minutes(15) }, async () => {
    await cluster.apply(spec(3, false));
    await cluster.ready(3);
    const target = { namespace, version, clusterName: name, address };
    for (const job of jobNames) {
      await submitSampleJob(clusterHost, target, { name: job, map: job, keys, snapshotMillis: 1_000, ...jobs[job] });
    }
    const client = await connectReader();
    await client.fill("orders", content);
    await client.holdEverything();
    held = await client.everythingHeld();
    expect(held.contents.queue).toHaveLength(100);
    await waitForCount(client, { map: "resting", keys, count: 100, timeoutMillis: minutes(2) });
    await suspendJob(clusterHost, target, "resting");
    resting = sorted(await client.entries("resting"));
    before = await waitForProgress(client, () => 100);
    await cluster.waitFor("the jobs in status", ({ status }) => status?.jobs?.length === jobNames.length);
    await expect.poll(readJobStatuses, { timeout: minutes(2), interval: 500 }).toEqual(statuses);
    expect(await client.size("orders")).toBe(content.entries);
  });

  test("stops completely, after which the node's kubelet and containerd are restarted", async () => {
    await stopAll(3);
    await restartDaemons();
  });

  test("restores everything on three members", { timeout: minutes(15) }, async () => {
    await startAndExpectRestored(3);
  });

  test("restores everything on five members after another stop and restart of the node's daemons", {
    timeout: minutes(20),
  }, async () => {
    await stopAll(3);
    await restartDaemons();
    await startAndExpectRestored(5);
  });
});
