import { once } from "node:events";
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineClients } from "../../../src/engine/count-and-disconnect-clients.ts";
import {
  createEngineJobs,
  createPooledJobsClient,
  type Job,
  type JobDetails,
  type JobStatus,
} from "../../../src/engine/jobs/client.ts";
import type { Answer } from "../../../src/engine/known-or-unknown.ts";
import { createEngineRest, createPooledRestClient, defaultLimits } from "../../../src/engine/rest/client.ts";
import { createHttpPool } from "../../../src/engine/rest/http-pool.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster } from "./members.ts";
import { officialClient } from "./official-client.ts";
import { countOpenConnections } from "./open-connections.ts";

const addresses = podOrLoopbackAddresses();
const rest = createEngineRest({ addresses });
const jobs = createEngineJobs({ addresses });
const signal = new AbortController().signal;
const statuses: JobStatus[] = [
  "NOT_RUNNING",
  "STARTING",
  "RUNNING",
  "SUSPENDED",
  "SUSPENDED_EXPORTING_SNAPSHOT",
  "COMPLETING",
  "FAILED",
  "COMPLETED",
];

function requireKnown<T>(answer: Answer<T>): T {
  if (!answer.known) throw new Error(answer.reason);
  return answer.value;
}

describe.each(enginesToTest())("a real two-member %s cluster", (version) => {
  let cluster: TestCluster;
  const jobIds = { counter: "", nameless: "", broken: "" };
  const target = (index = 0) => ({ address: cluster.members[index]!.address, clusterName });
  const list = async (index = 0) => requireKnown(await jobs.list(target(index), signal)).jobs;
  const readJobStatus = async (id: string) => (await list()).find((job) => job.id === id)?.status;
  const waitForStatus = (id: string, status: JobStatus) =>
    eventually(
      () => readJobStatus(id),
      (now) => now === status,
    );
  const readJobDetails = async (id: string): Promise<JobDetails> =>
    requireKnown(await jobs.details(target(), [id], signal)).get(id)!;
  const readJobRecord = async (id: string) => requireKnown((await readJobDetails(id)).record)!;

  beforeAll(async () => {
    cluster = await startCluster({ version, size: 2 });
    const [first] = cluster.members;
    const safe = await eventually(
      () => rest.health(first!.address, signal),
      (h) => h.known && h.value.clusterSafe && h.value.clusterSize === 2,
    );
    expect(safe.known).toBe(true);
    jobIds.counter = await first!.command("submit counter EXACTLY_ONCE true true 1000 10 100");
    jobIds.nameless = await first!.command("submit - NONE false false 10000 10 1");
    jobIds.broken = await first!.command("fail broken");
    await waitForStatus(jobIds.counter, "RUNNING");
    await waitForStatus(jobIds.nameless, "RUNNING");
    await waitForStatus(jobIds.broken, "SUSPENDED");
  }, 600_000);

  afterAll(() => cluster?.[Symbol.asyncDispose]());

  test("every member is ready and active, and reports the same members in the same order", async () => {
    const views = await Promise.all(
      cluster.members.map(async ({ address }) => requireKnown(await rest.view(address, signal))),
    );
    const orders = views.map((view) => view.members.map((member) => member.uuid));
    expect(orders[1]).toEqual(orders[0]);
    for (const [index, { address }] of cluster.members.entries()) {
      expect(views[index]!.members.find((member) => member.local)!.address).toBe(`[${address.host}]:5701`);
      expect(await rest.ready(address, signal)).toEqual({ known: true, value: true });
      expect(requireKnown(await rest.health(address, signal))).toMatchObject({
        nodeState: "ACTIVE",
        clusterState: "ACTIVE",
        clusterSize: 2,
      });
    }
  });

  test("every member lists the same jobs as the engine's Java API and the official client", async () => {
    await using official = await officialClient(cluster.members[0]!, version);
    // On 4.x the test does not query job names with the official client.
    const nameOrId = ({ id, name }: Job) => (version.startsWith("4.") ? undefined : (name ?? id));
    for (const [index, member] of cluster.members.entries()) {
      const listed = await list(index);
      const ours = listed.map((job) => `${job.id} ${job.name ?? "null"} ${job.status}`).sort();
      const java = (await member.command("jobs"))
        .split(";")
        .filter((job) => job !== "")
        .sort();
      const node = (await official.jobs()).map((job) => `${job.id} ${job.nameOrId} ${statuses[job.status]}`).sort();
      expect(ours).toEqual(java);
      expect(listed.map((job) => `${job.id} ${nameOrId(job)} ${job.status}`).sort()).toEqual(node);
    }
  });

  test("the job list of every member carries the same cluster ID and master", async () => {
    const lists = await Promise.all([0, 1].map(async (index) => requireKnown(await jobs.list(target(index), signal))));
    const view = requireKnown(await rest.view(cluster.members[1]!.address, signal));
    const metadata = requireKnown(await jobs.metadata(target(1), signal));
    for (const { clusterId, master } of lists)
      expect({ clusterId, master }).toEqual({ clusterId: metadata.clusterId, master: view.members[0]!.uuid });
  });

  test("any member returns the configuration, quorum and last snapshot of a protected job", async () => {
    const first = await eventually(
      () => readJobRecord(jobIds.counter),
      (record) => record.snapshot !== undefined,
    );
    const other = requireKnown(await jobs.details(target(1), [jobIds.counter], signal)).get(jobIds.counter)!;
    expect(requireKnown(other.config)).toEqual({
      name: "counter",
      guarantee: "EXACTLY_ONCE",
      snapshotIntervalMillis: 1_000,
      autoScaling: true,
      suspendOnFailure: true,
      splitBrainProtection: true,
    });
    expect(requireKnown(other.record)!.snapshot!.id).toBeGreaterThanOrEqual(first.snapshot!.id);
    expect(first).toMatchObject({ quorumSize: 2, suspension: undefined, executed: true });
  });

  test("a job that the engine suspended reports the cause", async () => {
    const cause = { by: "Engine", cause: expect.stringMatching(/broken on purpose/) };
    expect((await list()).find((job) => job.id === jobIds.broken)!.suspension).toEqual(cause);
    expect((await readJobRecord(jobIds.broken)).suspension).toEqual(cause);
  });

  test("suspend and resume take effect, and a refused request reports the reason", async () => {
    expect(await jobs.suspend(target(1), jobIds.counter, signal)).toEqual({ known: true, value: "Asked" });
    await waitForStatus(jobIds.counter, "SUSPENDED");
    const job = (await list()).find((each) => each.id === jobIds.counter)!;
    expect(job.suspension).toEqual({ by: "User" });
    expect(await cluster.members[0]!.command("jobs")).toContain(`${jobIds.counter} counter SUSPENDED`);
    const again = await jobs.suspend(target(), jobIds.counter, signal);
    expect(again).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Refused: IllegalStateException: .*SUSPENDED/),
    });
    expect(await jobs.resume(target(1), jobIds.counter, signal)).toEqual({ known: true, value: "Asked" });
    await waitForStatus(jobIds.counter, "RUNNING");
  });

  test("split-brain protection of a suspended job can be turned off and on if the engine supports it", async () => {
    const early = await jobs.setProtection(target(), jobIds.counter, "Off", signal);
    expect(early).toMatchObject({ known: false, reason: expect.stringMatching(/^Refused: /) });
    await jobs.suspend(target(), jobIds.counter, signal);
    await waitForStatus(jobIds.counter, "SUSPENDED");
    const off = await jobs.setProtection(target(1), jobIds.counter, "Off", signal);
    if (version.startsWith("4.")) {
      expect(off).toMatchObject({
        known: false,
        reason: expect.stringMatching(/^Refused: .*Unrecognized client message/),
      });
    } else {
      expect(requireKnown(off).splitBrainProtection).toBe(false);
      expect((await readJobRecord(jobIds.counter)).quorumSize).toBe(0);
      expect(requireKnown(await jobs.setProtection(target(), jobIds.counter, "On", signal)).splitBrainProtection).toBe(
        true,
      );
    }
    expect((await readJobRecord(jobIds.counter)).quorumSize).toBe(2);
    await jobs.resume(target(), jobIds.counter, signal);
    await waitForStatus(jobIds.counter, "RUNNING");
  });

  test("a small job's snapshots are complete according to the engine's own counts", async () => {
    const check = requireKnown(
      await eventually(
        () => jobs.checkSnapshot(target(), jobIds.counter, { snapshots: 1, watchMillis: 60_000 }, signal),
        (answer) => answer.known,
      ),
    );
    expect(check.emitted).toBeGreaterThanOrEqual(10);
    expect(check.stored).toBe(check.emitted);
  });

  test("requests for an unknown job are refused, and it has no record", async () => {
    const { config, record } = await readJobDetails("0000-0000-0000-0001");
    expect(config).toMatchObject({ known: false, reason: expect.stringMatching(/^Refused: JobNotFoundException/) });
    expect(record).toEqual({ known: true, value: undefined });
    expect(await jobs.suspend(target(), "0000-0000-0000-0001", signal)).toMatchObject({ known: false });
  });

  test("both the client protocol and REST refuse a wrong cluster name", async () => {
    const { address } = cluster.members[0]!;
    const other = "orders&state=x /?";
    expect(await jobs.list({ address, clusterName: other }, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Refused: AuthenticationException\b/),
    });
    expect(await rest.clusterState(address, other, signal)).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Refused: .*\b403\b/),
    });
  });

  test("PASSIVE stops the jobs and refuses commands but still serves queries, and ACTIVE restarts the jobs", async () => {
    const change = (to: "PASSIVE" | "ACTIVE") =>
      rest.changeState(cluster.members[0]!.address, { clusterName, to, deadlineMillis: 120_000 }, signal);
    expect(requireKnown(await change("PASSIVE"))).toEqual({ changed: true, state: "PASSIVE" });
    expect(requireKnown(await change("PASSIVE"))).toEqual({ changed: false, state: "PASSIVE" });
    expect(requireKnown(await jobs.metadata(target(1), signal)).state).toBe("PASSIVE");
    expect(requireKnown(await rest.clusterState(cluster.members[1]!.address, clusterName, signal))).toBe("PASSIVE");
    // The pods' probes use these endpoints. They must keep succeeding, or members would be restarted during a long
    // stop.
    for (const { address } of cluster.members) {
      for (const path of ["ready", "node-state"]) {
        const url = `http://${address.host}:${address.port}/hazelcast/health/${path}`;
        expect((await fetch(url, { headers: { connection: "close" } })).status).toBe(200);
      }
    }
    expect(await readJobStatus(jobIds.counter)).toBe("NOT_RUNNING");
    expect((await readJobRecord(jobIds.counter)).snapshot).toBeDefined();
    expect(await jobs.resume(target(), jobIds.broken, signal)).toMatchObject({ known: false });
    expect(requireKnown(await change("ACTIVE"))).toEqual({ changed: true, state: "ACTIVE" });
    await waitForStatus(jobIds.counter, "RUNNING");
  });

  test("no request leaves a connection open", async () => {
    const { host, port } = cluster.members[0]!.address;
    const one = connect(port, host);
    await once(one, "connect");
    expect(countOpenConnections(port)).toBe(1);
    one.destroy();
    expect(
      await eventually(
        async () => countOpenConnections(port),
        (count) => count === 0,
      ),
    ).toBe(0);
  });

  test("an idle member is polled on one connection, and identical response bytes yield the same result object", async () => {
    const keepAliveRest = createPooledRestClient({ addresses, limits: { responseTimeoutMillis: 10_000 } });
    const { address } = cluster.members[1]!;
    const health = () => keepAliveRest.health(address, signal);
    const returnsSameObject = async () => {
      const before = await health();
      return before === (await health());
    };
    await eventually(returnsSameObject, (again) => again);
    for (let i = 0; i < 10; i++) expect(await returnsSameObject()).toBe(true);
    keepAliveRest.closeConnection(address);
  });

  test("the view and readiness are also served on a keep-alive connection, which the member counts as a client", async () => {
    const kept = createHttpPool(addresses, { ...defaultLimits, responseTimeoutMillis: 10_000 });
    const { address } = cluster.members[1]!;
    const paths = ["health/ready", "rest/cluster", "health", "rest/cluster"];
    const replies = await Promise.all(paths.map((path) => kept.get(address, `/hazelcast/${path}`)));
    expect(replies.map((reply) => reply?.status)).toEqual([200, 200, 200, 200]);
    const connected = async () => requireKnown(await createEngineClients(addresses).connected(address, signal));
    expect(await eventually(connected, (count) => count === 1)).toBe(1);
    kept.closeConnection(address);
    expect(await eventually(connected, (count) => count === 0)).toBe(0);
  });

  test("members, jobs and newer snapshots can be polled repeatedly on one connection", async () => {
    const pooledJobs = createPooledJobsClient({ addresses, limits: { totalMillis: 10_000 } });
    const members = requireKnown(await rest.view(target().address, signal)).members.map(({ uuid }) => uuid);
    const ids = (await list()).map(({ id }) => id).sort();
    const snapshot = async () => {
      const again = requireKnown(await pooledJobs.list(target(), signal));
      expect([again.members, again.jobs.map(({ id }) => id).sort()]).toEqual([members, ids]);
      const { record } = requireKnown(await pooledJobs.details(target(), [jobIds.counter], signal)).get(
        jobIds.counter,
      )!;
      return requireKnown(record)?.snapshot?.id ?? -1;
    };
    const first = await snapshot();
    expect(await eventually(snapshot, (id) => id > first)).toBeGreaterThan(first);
    pooledJobs.closeConnection(target().address);
  });

  test("after the master dies, the other member reports itself as master of the same cluster with all jobs", async () => {
    const before = requireKnown(await jobs.list(target(1), signal));
    await cluster.members[0]!.kill();
    const after = await eventually(
      () => jobs.list(target(1), signal),
      (answer) => answer.known && answer.value.master !== before.master && answer.value.jobs.length > 0,
    );
    const { clusterId, master, jobs: left } = requireKnown(after);
    expect(clusterId).toBe(before.clusterId);
    expect(master).toBe(requireKnown(await rest.view(cluster.members[1]!.address, signal)).members[0]!.uuid);
    expect(left.map((job) => job.id).sort()).toEqual(before.jobs.map((job) => job.id).sort());
    // The job needs both members for its quorum and only one is left, so the engine keeps it waiting indefinitely.
    const waiting = await eventually(
      () => jobs.list(target(1), signal),
      (answer) => statusIn(answer, jobIds.counter) === "NOT_RUNNING",
    );
    expect(waiting.known).toBe(true);
    const details = requireKnown(await jobs.details(target(1), [jobIds.counter], signal)).get(jobIds.counter)!;
    expect(requireKnown(details.record)!.quorumSize).toBe(2);
  });

  test("a dead member is reported as unknown by both the client protocol and REST", async () => {
    const noResponse = { known: false, reason: expect.stringMatching(/^NoAnswer: /) };
    expect(await jobs.list(target(0), signal)).toMatchObject(noResponse);
    expect(await rest.health(target(0).address, signal)).toMatchObject(noResponse);
  });
});

function statusIn(answer: Awaited<ReturnType<typeof jobs.list>>, id: string): JobStatus | undefined {
  return answer.known ? answer.value.jobs.find((job) => job.id === id)?.status : undefined;
}
