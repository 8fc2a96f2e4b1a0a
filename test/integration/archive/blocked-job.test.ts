import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createPooledJobsClient } from "../../../src/engine/jobs/client.ts";
import { createJobLoadClient } from "../../../src/engine/metrics/job-load-client.ts";
import { sessionPool } from "../../../src/engine/protocol/session-pool.ts";
import { eventually } from "../engine/eventually.ts";
import { startCluster, type TestCluster } from "../engine/members.ts";
import { cacheApi, readNotKeptStatus, runHoldingsClient } from "./holdings.ts";
import { createJobControl, readSampleCounts, type SampleCount, waitForHigherCounts } from "./jobs.ts";
import { readReport, startArchiveProgram } from "./program.ts";
import { sampleClasses } from "./sample-classes.ts";

/**
 * A step of one job waits for a response that never arrives, so the job's final snapshot never completes and the
 * cluster never becomes PASSIVE. The test saves the cluster as the operator does (see docs/design/stop-and-start.md#stuck-jobs), and
 * test/e2e/archive/stuck-job.test.ts covers the whole procedure. The cluster also holds one of every kind of data structure.
 */
const options = { version: "5.7.0", size: 1, partitions: 31, heap: "320m" };
/**
 * The job blocks after ten seconds. If it blocked before its first snapshot was complete, it would restart from the
 * beginning.
 */
const blockAt = 2_000;
const directory = mkdtempSync(join(tmpdir(), "jet-blocked-"));
const places = {
  volume: mkdtempSync(join(directory, "volume-")),
  terminationMessagePath: join(directory, "termination-log"),
};
const names = ["works", "stuck"];
let cluster: TestCluster;
let sample: { readonly version: string; readonly jar: string };

beforeAll(async () => {
  const { jar, classPath } = await sampleClasses(options.version);
  sample = { version: options.version, jar };
  cluster = await startCluster({ ...options, classPath: [...classPath, await cacheApi()] });
  await createJobControl(cluster).safe(options.size);
  for (const [name, more] of [
    ["works", ""],
    ["stuck", ` blockAt=${blockAt}`],
  ]) {
    const settings = `name=${name} map=${name} protected=false rate=200 keys=10 snapshotMillis=200${more}`;
    await cluster.members[0]!.command(`sample ${jar} true ${settings}`);
  }
  const highestNumber = (all: ReadonlyMap<string, SampleCount>) =>
    Math.max(...[...all.values()].map(({ number }) => number));
  for (const name of names) {
    await eventually(
      () => readSampleCounts(cluster, name),
      (all) => highestNumber(all) >= blockAt - 1,
    );
  }
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

/** Polls the member over pooled connections as both controllers do, before a stop and until its save has ended. */
async function pollLikeOperator(save: Promise<number>): Promise<void> {
  const clientOptions = { addresses: podOrLoopbackAddresses(), limits: { totalMillis: 30_000 } };
  const target = { address: cluster.members[0]!.address, clusterName: cluster.name };
  const { signal } = new AbortController();
  const jobs = createPooledJobsClient(clientOptions);
  const poll = async () => expect(await jobs.list(target, signal)).toMatchObject({ known: true });
  await Promise.all([poll(), createJobLoadClient(clientOptions).cpu(target, signal)]);
  do {
    sessionPool.drain(target.address);
    await poll();
  } while ((await Promise.race([save, pause(1_000)])) === undefined);
}

test("with a job that never suspends, saves everything except what the status lists, and both jobs resume", async () => {
  const jobs = createJobControl(cluster);
  await runHoldingsClient(cluster, sample, "fill");
  const held = await runHoldingsClient(cluster, sample, "show");
  const reportedUnsaved = await eventually(
    () => readNotKeptStatus(cluster),
    (all) => all.some(({ kind }) => kind === "PN counter"),
  );
  const stuck = (await jobs.list()).find(({ name }) => name === "stuck")!;
  const save = { size: options.size, keep: 2, busy: [stuck.id] };
  const { ended, ready } = await startArchiveProgram("save", cluster, places, save);
  await expect.poll(ready, { timeout: 60_000 }).toBe(true);
  await jobs.beginToSuspend("stuck");
  const others = Object.keys(await jobs.statuses()).filter((name) => name !== "stuck");
  for (const name of others) await jobs.suspend(name);
  await jobs.reaches("stuck", "COMPLETING");
  const before = new Map<string, ReadonlyMap<string, SampleCount>>();
  for (const name of names) before.set(name, await readSampleCounts(cluster, name));
  await Promise.all([pollLikeOperator(ended), jobs.changeState("NO_MIGRATION")]);
  expect(await ended, readReport(places.terminationMessagePath)).toBe(0);
  const suspended = Object.fromEntries(others.map((name) => [name, "SUSPENDED"]));
  expect(await jobs.statuses()).toEqual({ ...suspended, stuck: "COMPLETING" });

  const { digest } = JSON.parse(readReport(places.terminationMessagePath));
  await cluster[Symbol.asyncDispose]();
  cluster = await startCluster({ ...options, classPath: [await cacheApi()] });
  await createJobControl(cluster).safe(options.size);
  const restore = await startArchiveProgram("restore", cluster, places, { generation: 1, digest });
  expect(await restore.ended).toBe(0);
  for (const name of [...others, "stuck"]) await createJobControl(cluster).resume(name);
  const after = await runHoldingsClient(cluster, sample, "show");
  const missing = Object.keys(held).filter((each) => after[each] !== held[each]);
  expect(missing).toEqual(expect.arrayContaining(["job/none-0", "cache/sessions"]));
  expect(reportedUnsaved.map(({ kind, name }) => `${kind}/${name}`).sort()).toEqual(missing.sort());
  for (const name of names) {
    const countsBefore = before.get(name)!;
    for (const [key, { origin, right }] of await waitForHigherCounts(cluster, name, countsBefore)) {
      expect({ name, key, origin, right }).toEqual({ name, key, origin: countsBefore.get(key)?.origin, right: true });
    }
  }
});
