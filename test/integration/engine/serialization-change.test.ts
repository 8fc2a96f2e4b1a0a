import { afterAll, beforeAll, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import type { JobId } from "../../../src/engine/jobs/job-id.ts";
import { createJobControl, readSampleCounts, type SampleCount, waitForHigherCounts } from "../archive/jobs.ts";
import { sampleClasses } from "../archive/sample-classes.ts";
import { eventually } from "./eventually.ts";
import { type ClusterOptions, clusterName, startCluster, type TestCluster } from "./members.ts";

/**
 * What `revertsSerializationChange` (src/jetcluster/core/model/spec/stop-or-restart-needed.ts) rests on. Members that
 * get another serialization one by one cannot read what was written before, and no list of jobs can be had; nothing is
 * lost by it, and the way back is the same.
 */
const version = "5.7.0";
const compressed = { serialization: { "enable-compression": true } };
const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
let cluster: TestCluster;
let before: ReadonlyMap<string, SampleCount>;

beforeAll(async () => {
  const { jar, classPath } = await sampleClasses(version);
  cluster = await startCluster({ version, size: 2, partitions: 31, classPath });
  await createJobControl(cluster).safe(2);
  await cluster.members[0]!.command(
    `sample ${jar} true name=j map=out protected=false rate=200 keys=10 snapshotMillis=500`,
  );
  before = await eventually(
    () => readSampleCounts(cluster, "out"),
    ({ size }) => size === 10,
  );
  // Wait for the first snapshot. A job that loses a member before then restarts without state.
  const id = await waitForRunningJob();
  const details = () => jobs.details({ address: cluster.members[0]!.address, clusterName }, [id], signal);
  await eventually(details, (answer) => {
    const record = answer.known ? answer.value.get(id)?.record : undefined;
    return record?.known === true && record.value?.snapshot !== undefined;
  });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function replaceEachMember(sections: NonNullable<ClusterOptions["sections"]>): Promise<void> {
  for (const old of [...cluster.members]) {
    await old.kill();
    cluster.members.splice(cluster.members.indexOf(old), 1);
    await cluster.add(old.address.host, sections);
    await createJobControl(cluster).safe(2);
  }
}

const list = () => jobs.list({ address: cluster.members[0]!.address, clusterName }, signal);

/** Waits until the job is running and returns its ID. Members that have just restarted may not respond immediately. */
async function waitForRunningJob(): Promise<JobId> {
  const isRunning = (answer: Awaited<ReturnType<typeof list>>) =>
    answer.known && answer.value.jobs.some(({ status }) => status === "RUNNING");
  const answer = await eventually(list, isRunning);
  return answer.known ? answer.value.jobs[0]!.id : "";
}

test("after a rolling restart that enables compression, listing jobs fails with a serialization error", async () => {
  await replaceEachMember(compressed);
  const failure = await eventually(list, (answer) => !answer.known && !answer.reason.startsWith("NoAnswer"));
  expect(failure).toMatchObject({ exception: "HazelcastSerializationException" });
});

test("after a rolling restart that disables compression again, the job resumes with all of its state", async () => {
  await replaceEachMember({});
  await waitForRunningJob();
  const now = await waitForHigherCounts(cluster, "out", await readSampleCounts(cluster, "out"));
  for (const [key, { origin, right }] of now) {
    expect({ key, origin, right }).toEqual({ key, origin: before.get(key)?.origin, right: true });
  }
});
