import { describe, expect, test } from "vitest";
import { recordJobs, waitUntilQuiesced } from "../../../../src/archive/job/recorded-jobs.ts";
import { copyFrom } from "../../../../src/archive/save/save.ts";
import { createGeneration } from "../../../../src/archive/volume/generations.ts";
import { unknown } from "../../../../src/engine/answer.ts";
import type { JobStatus } from "../../../../src/engine/jobs/client.ts";
import {
  addRecord,
  copyRequest,
  ran,
  rested,
  someEntries,
  stoppedCluster,
  stranger,
  temporaryVolume,
} from "../archive-fixture.ts";
import { executionRecord, type FakeCluster } from "../fake-cluster.ts";

/** A job that its user runs, and one that its user has suspended. */
function workingCluster(): FakeCluster {
  const cluster = stoppedCluster();
  cluster.sight = { ...cluster.sight, state: "ACTIVE" };
  cluster.jobs.set(ran, "RUNNING").set(rested, "SUSPENDED");
  return cluster;
}

function submit(cluster: FakeCluster, status: JobStatus): void {
  cluster.put("__jet.executionRecords", [executionRecord(stranger, 5, 1)]);
  cluster.put(`__jet.snapshot.${stranger}.0`, someEntries(2));
  addRecord(cluster, stranger);
  cluster.jobs.set(stranger, status);
}

/** As the operator does it. */
function stop(cluster: FakeCluster): void {
  for (const id of cluster.jobs.keys()) cluster.jobs.set(id, "SUSPENDED");
  cluster.sight = { ...cluster.sight, state: "PASSIVE" };
}

async function looked(cluster: FakeCluster): Promise<void> {
  const { calls } = cluster;
  while (cluster.calls < calls + 2) await new Promise((resolve) => setTimeout(resolve, 10));
}

describe.concurrent("the status of a job that is noted", () => {
  test.each<[string, JobStatus, JobStatus, string]>([
    ["becomes RUNNING once it runs", "STARTING", "RUNNING", "RUNNING"],
    ["stays SUSPENDED, whatever becomes of it", "SUSPENDED", "RUNNING", "SUSPENDED"],
    ["stays RUNNING while it is being suspended", "RUNNING", "COMPLETING", "RUNNING"],
  ])("%s", async (_, first, then, noted) => {
    const cluster = workingCluster();
    const open = cluster.open();
    cluster.jobs.set(ran, first);
    const waiting = waitUntilQuiesced(open, await recordJobs(open), []);
    cluster.jobs.set(ran, then);
    await looked(cluster);
    stop(cluster);
    expect((await waiting).find(({ id }) => id === ran)?.status).toBe(noted);
  });
});

describe("a job that is submitted after the others were noted, and before clients are kept out,", () => {
  test.concurrent.each<[string, JobStatus, "seen" | "unseen"]>([
    ["is archived as one that ran", "RUNNING", "seen"],
    ["is archived as suspended where its user has suspended it", "SUSPENDED", "seen"],
    ["is archived as suspended where nobody saw it run", "RUNNING", "unseen"],
  ])("%s", async (_, status, seen) => {
    const cluster = workingCluster();
    const open = cluster.open();
    const waiting = waitUntilQuiesced(open, await recordJobs(open), []);
    await looked(cluster);
    submit(cluster, status);
    if (seen === "seen") await looked(cluster);
    stop(cluster);
    using volume = temporaryVolume();
    const request = copyRequest({ noted: await waiting });
    const { jobs } = await copyFrom(open, request, await createGeneration(volume.path));
    expect(Object.fromEntries(jobs.map(({ id, statusBefore }) => [id, statusBefore]))).toEqual({
      [ran]: "RUNNING",
      [rested]: "SUSPENDED",
      [stranger]: seen === "seen" ? status : "SUSPENDED",
    });
  });
});

test("a list of jobs that is not had while the cluster still works fails nothing", async () => {
  const cluster = workingCluster();
  const open = cluster.open();
  let lists = 0;
  const list: typeof open.jobs.list = (...asked) => {
    lists += 1;
    return lists === 2 ? Promise.resolve(unknown("NoAnswer", "x")) : open.jobs.list(...asked);
  };
  const noted = waitUntilQuiesced({ ...open, jobs: { ...open.jobs, list } }, await recordJobs(open), []);
  while (lists < 2) await new Promise((resolve) => setTimeout(resolve, 10));
  stop(cluster);
  expect((await noted).map(({ id }) => id)).toEqual([ran, rested]);
});
