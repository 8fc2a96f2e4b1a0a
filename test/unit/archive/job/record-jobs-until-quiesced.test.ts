import { describe, expect, test } from "vitest";
import { recordJobs, waitUntilQuiesced } from "../../../../src/archive/job/record-jobs-until-quiesced.ts";
import { copyFrom } from "../../../../src/archive/save/copy-quiesced-cluster.ts";
import { createGeneration } from "../../../../src/archive/volume/generation-directories.ts";
import type { JobStatus } from "../../../../src/engine/jobs/client.ts";
import { unknown } from "../../../../src/engine/known-or-unknown.ts";
import { executionRecord, type FakeCluster } from "../fake-cluster.ts";
import {
  addJobRecord,
  otherJobId,
  runningJobId,
  sampleEntries,
  saveRequest,
  stoppedCluster,
  suspendedJobId,
  temporaryVolume,
} from "../save-restore-fixture.ts";

/** Creates a cluster with one running job and one that the user has suspended. */
function runningCluster(): FakeCluster {
  const cluster = stoppedCluster();
  cluster.view = { ...cluster.view, state: "ACTIVE" };
  cluster.jobs.set(runningJobId, "RUNNING").set(suspendedJobId, "SUSPENDED");
  return cluster;
}

function submit(cluster: FakeCluster, status: JobStatus): void {
  cluster.put("__jet.executionRecords", [executionRecord(otherJobId, 5, 1)]);
  cluster.put(`__jet.snapshot.${otherJobId}.0`, sampleEntries(2));
  addJobRecord(cluster, otherJobId);
  cluster.jobs.set(otherJobId, status);
}

/** Suspends all jobs and makes the cluster PASSIVE, as the operator does. */
function stop(cluster: FakeCluster): void {
  for (const id of cluster.jobs.keys()) cluster.jobs.set(id, "SUSPENDED");
  cluster.view = { ...cluster.view, state: "PASSIVE" };
}

async function waitForPoll(cluster: FakeCluster): Promise<void> {
  const { calls } = cluster;
  while (cluster.calls < calls + 2) await new Promise((resolve) => setTimeout(resolve, 10));
}

describe.concurrent("the recorded status of a job", () => {
  test.each<[string, JobStatus, JobStatus, string]>([
    ["becomes RUNNING once it runs", "STARTING", "RUNNING", "RUNNING"],
    ["stays SUSPENDED regardless of its later status", "SUSPENDED", "RUNNING", "SUSPENDED"],
    ["stays RUNNING while it is being suspended", "RUNNING", "COMPLETING", "RUNNING"],
  ])("%s", async (_, first, then, recorded) => {
    const cluster = runningCluster();
    const open = cluster.open();
    cluster.jobs.set(runningJobId, first);
    const waiting = waitUntilQuiesced(open, await recordJobs(open), []);
    cluster.jobs.set(runningJobId, then);
    await waitForPoll(cluster);
    stop(cluster);
    expect((await waiting).find(({ id }) => id === runningJobId)?.status).toBe(recorded);
  });
});

describe("a job that is submitted after the others were recorded, but before clients are blocked,", () => {
  test.concurrent.each<[string, JobStatus, "seen" | "unseen"]>([
    ["is archived as running", "RUNNING", "seen"],
    ["is archived as suspended if the user suspended it", "SUSPENDED", "seen"],
    ["is archived as suspended if it was never observed running", "RUNNING", "unseen"],
  ])("%s", async (_, status, seen) => {
    const cluster = runningCluster();
    const open = cluster.open();
    const waiting = waitUntilQuiesced(open, await recordJobs(open), []);
    await waitForPoll(cluster);
    submit(cluster, status);
    if (seen === "seen") await waitForPoll(cluster);
    stop(cluster);
    using volume = temporaryVolume();
    const request = saveRequest({ recordedJobs: await waiting });
    const { jobs } = await copyFrom(open, request, await createGeneration(volume.path));
    expect(Object.fromEntries(jobs.map(({ id, statusBefore }) => [id, statusBefore]))).toEqual({
      [runningJobId]: "RUNNING",
      [suspendedJobId]: "SUSPENDED",
      [otherJobId]: seen === "seen" ? status : "SUSPENDED",
    });
  });
});

test("tolerates a failed job list request while the cluster is still running", async () => {
  const cluster = runningCluster();
  const open = cluster.open();
  let lists = 0;
  const list: typeof open.jobs.list = (...parameters) => {
    lists += 1;
    return lists === 2 ? Promise.resolve(unknown("NoAnswer", "x")) : open.jobs.list(...parameters);
  };
  const recorded = waitUntilQuiesced({ ...open, jobs: { ...open.jobs, list } }, await recordJobs(open), []);
  while (lists < 2) await new Promise((resolve) => setTimeout(resolve, 10));
  stop(cluster);
  expect((await recorded).map(({ id }) => id)).toEqual([runningJobId, suspendedJobId]);
});
