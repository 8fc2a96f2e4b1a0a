import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import { intField, longField } from "../../../../src/engine/protocol/message-field-codec.ts";
import { clusterId, fakeMember, membersReply, memberUuid, type Reply, replyFrames, summary } from "../fake-member.ts";
import { encodeFrames } from "../protocol/encode-frames.ts";

const jobs = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const clusterName = "orders";
const type = { members: 0x000300, summaries: 0xfe0f00, suspend: 0xfe0200, resume: 0xfe0900, metadata: 0x200e00 };
const otherMemberUuid = "a1b2c3d4-0000-4000-8000-00000000000b";

const jobListReplies = (
  ...list: Parameters<typeof summary>[0][]
): Record<number, Reply | ReturnType<typeof membersReply>> => ({
  [type.members]: membersReply([otherMemberUuid, memberUuid]),
  [type.summaries]: { fields: [list.map(summary)] },
});

async function listJobs(replies: ReturnType<typeof jobListReplies>, version = "5.7.0") {
  await using member = await fakeMember(replies, version);
  const answer = await jobs.list({ address: member.address, clusterName }, signal);
  await member.allClosed();
  return answer;
}

async function listSingleJob(job: Parameters<typeof summary>[0]) {
  const answer = await listJobs(jobListReplies(job));
  if (!answer.known) throw new Error(answer.reason);
  return answer.value.jobs[0]!;
}

const running = { id: 0x0a1b_2c3d_4e5f_0001n, name: "orders", status: 2 };

describe("the job list", () => {
  test("includes the cluster ID and the master, so that two lists can be compared", async () => {
    expect(await listJobs(jobListReplies())).toEqual({
      known: true,
      value: { clusterId, master: otherMemberUuid, jobs: [] },
    });
  });

  test("formats IDs as the engine does", async () => {
    expect(await listSingleJob(running)).toMatchObject({
      id: "0a1b-2c3d-4e5f-0001",
      name: "orders",
      status: "RUNNING",
    });
    expect(await listSingleJob({ ...running, id: -1n })).toMatchObject({ id: "ffff-ffff-ffff-ffff" });
  });

  test("treats a job whose name is its ID as unnamed", async () => {
    expect(await listSingleJob({ ...running, name: "0a1b-2c3d-4e5f-0001" })).toMatchObject({ name: undefined });
  });

  test.each([
    [0, "NOT_RUNNING"],
    [1, "STARTING"],
    [2, "RUNNING"],
    [3, "SUSPENDED"],
    [4, "SUSPENDED_EXPORTING_SNAPSHOT"],
    [5, "COMPLETING"],
    [6, "FAILED"],
    [7, "COMPLETED"],
    [8, "UNKNOWN"],
    [-1, "UNKNOWN"],
  ])("maps status %i to %s", async (status, name) => {
    expect(await listSingleJob({ ...running, status })).toMatchObject({ status: name });
  });

  test("reports who suspended a job", async () => {
    const suspended = { ...running, status: 3 };
    expect(await listSingleJob({ ...suspended, cause: "Requested by user" })).toMatchObject({
      suspension: { by: "User" },
    });
    expect(await listSingleJob({ ...suspended, cause: "Execution failure:\nboom" })).toMatchObject({
      suspension: { by: "Engine", cause: "boom" },
    });
  });

  test("truncates failure messages and redacts secrets in them", async () => {
    const { failure } = await listSingleJob({
      ...running,
      status: 6,
      failure: `password=hunter2 ${"at x.y ".repeat(9_000)}`,
    });
    expect(failure).toMatch(/^password=\[redacted\] at x\.y /);
    expect(failure!.length).toBeLessThanOrEqual(400);
  });

  test("truncates a 64 kB name and replaces its control and bidi characters", async () => {
    const { name } = await listSingleJob({ ...running, name: `a\u0000\u202e\u200b\n${"é".repeat(65_000)}` });
    expect(name).toHaveLength(256);
    expect(name).toMatch(/^a\ufffd{4}é+…$/);
  });

  test("is read with as many failed jobs as the engine retains, each with a stack trace", async () => {
    const failure = "at x.y.Z(Z.java:1)\n".repeat(1_500);
    const failed = Array.from({ length: 1_050 }, (_, id) => ({ ...running, id: BigInt(id), status: 6, failure }));
    const answer = await listJobs(jobListReplies(...failed));
    expect(answer.known && answer.value.jobs).toHaveLength(1_050);
  });

  test.each([
    ["30,000 jobs", 30_000, "", /^Malformed: .*\b200000\b/],
    ["9,000 jobs with names of four kilobytes", 9_000, "x".repeat(4_000), /^Malformed: .*\b33554432\b/],
  ])("is read with 5,000 jobs but rejected with %s", async (_, count, name, reason) => {
    const some = Array.from({ length: 5_000 }, (_, index) => ({ ...running, id: BigInt(index) }));
    const answer = await listJobs(jobListReplies(...some));
    expect(answer.known && answer.value.jobs).toHaveLength(5_000);
    const tooMany = Array.from({ length: count }, () => ({ ...running, name }));
    expect(await listJobs(jobListReplies(...tooMany))).toMatchObject({
      known: false,
      reason: expect.stringMatching(reason),
    });
  });
});

describe("Jet 4.x, which is queried job by job", () => {
  const ids = (...list: bigint[]): Reply => ({ fields: [Buffer.concat(list.map(longField))] });
  const gone: Reply = { error: { className: "com.hazelcast.jet.core.JobNotFoundException", message: "no such job" } };
  const notMaster: Reply = {
    error: { className: "com.hazelcast.jet.JetException", message: "Cannot query list of job ids on non-master node" },
  };

  test("omits a job that disappears between requests", async () => {
    const answer = await listJobs({ ...jobListReplies(), 16647168: ids(1n, 2n), 16646912: gone }, "4.2.6");
    expect(answer).toMatchObject({ known: true, value: { jobs: [] } });
  });

  test("queries jobs concurrently, so that a long list completes within its deadline", async () => {
    const held: (() => void)[] = [];
    const status: Reply = {
      // Responds only when sixteen requests are pending, so a sequential client would hang.
      raw: (socket, request) => {
        held.push(() => socket.write(encodeFrames(replyFrames(request, [intField(7)], []))));
        if (held.length === 16) for (const release of held.splice(0)) release();
      },
    };
    const many = Array.from({ length: 64 }, (_, index) => BigInt(index));
    const answer = await listJobs(
      { ...jobListReplies(), 16647168: ids(...many), 16646912: status, 16648192: gone },
      "4.2.6",
    );
    expect(answer).toMatchObject({ known: true });
  });

  test("returns unknown rather than an empty list when the member is not the master", async () => {
    const answer = await listJobs({ ...jobListReplies(), 16647168: notMaster }, "4.2.6");
    expect(answer).toMatchObject({
      known: false,
      reason: "Refused: JetException: Cannot query list of job ids on non-master node",
    });
  });

  test("returns unknown when the member stops being the master between requests", async () => {
    const answer = await listJobs({ ...jobListReplies(), 16647168: ids(1n), 16646912: notMaster }, "4.2.6");
    expect(answer).toMatchObject({ known: false });
  });
});

describe("commands", () => {
  const id = "0a1b-2c3d-4e5f-0001";
  const refusing: Reply = {
    error: { className: "java.lang.IllegalStateException", message: "job status is COMPLETING" },
  };

  test.each([
    ["5.7.0", 8 + 4 + 17],
    ["4.2.6", 8 + 4],
  ])("suspend requests a graceful suspension in the format of %s", async (version, length) => {
    let sent: Buffer = Buffer.alloc(0);
    const done = (request: { fixed: Buffer }): Reply => {
      sent = request.fixed.subarray(16);
      return {};
    };
    await using member = await fakeMember({ [type.suspend]: done }, version);
    const answer = await jobs.suspend({ address: member.address, clusterName }, id, signal);
    expect(answer).toEqual({ known: true, value: "Asked" });
    expect(sent).toHaveLength(length);
    expect([sent.readBigInt64LE(0), sent.readInt32LE(8)]).toEqual([0x0a1b_2c3d_4e5f_0001n, 2]);
  });

  test("report the engine's message when it refuses", async () => {
    await using member = await fakeMember({ [type.suspend]: refusing, [type.resume]: refusing });
    const target = { address: member.address, clusterName };
    const refused = { known: false, reason: "Refused: IllegalStateException: job status is COMPLETING" };
    expect(await jobs.suspend(target, id, signal)).toMatchObject(refused);
    expect(await jobs.resume(target, id, signal)).toMatchObject(refused);
  });

  test.each(["", "1", "0a1b-2c3d-4e5f-000", "0A1B-2C3D-4E5F-0001", "0a1b-2c3d-4e5f-0001\n"])(
    "throw for the invalid job ID %j",
    async (wrong) => {
      await using member = await fakeMember({});
      await expect(jobs.resume({ address: member.address, clusterName }, wrong, signal)).rejects.toThrow(`"${wrong}"`);
      await member.allClosed();
    },
  );
});

describe("cluster metadata", () => {
  const metadata = (state: number): Reply => ({
    fixed: [Buffer.from([state]), longField(1_700_000_000_000n), Buffer.alloc(17)],
    fields: [Buffer.from("5.7.0"), null],
  });

  test.each(["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE", "IN_TRANSITION"])("ordinal %# is %s", async (name) => {
    const ordinal = ["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE", "IN_TRANSITION"].indexOf(name);
    await using member = await fakeMember({ [type.metadata]: metadata(ordinal) });
    const answer = await jobs.metadata({ address: member.address, clusterName }, signal);
    expect(answer).toEqual({ known: true, value: { clusterId, state: name, memberVersion: "5.7.0" } });
  });

  test("is unknown for an unrecognized ordinal", async () => {
    await using member = await fakeMember({ [type.metadata]: metadata(5) });
    const answer = await jobs.metadata({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^Malformed: .*\b5\b/) });
  });
});

describe("connecting to a member", () => {
  test("never connects to an address that no pod can have", async () => {
    const answer = await createEngineJobs().list({ address: { host: "127.0.0.1", port: 5701 }, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^Refused: /) });
  });

  test("fails authentication with a member of another cluster", async () => {
    const status = Buffer.concat([Buffer.from([1]), Buffer.alloc(60)]);
    await using member = await fakeMember({ 256: { fixed: [status], fields: [null, Buffer.from("5.7.0")] } });
    const answer = await jobs.list({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Refused: AuthenticationException\b/),
    });
    expect(member.requests).toEqual([0x000100]);
    await member.allClosed();
  });

  test("returns unknown for an invalid server version", async () => {
    expect(await listJobs(jobListReplies(), "latest")).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^Malformed: /),
    });
  });
});

test("returns unknown when a member reports zero partitions", async () => {
  const fixed = [Buffer.alloc(1), Buffer.alloc(17), Buffer.from([1]), intField(0), Buffer.alloc(18)];
  await using member = await fakeMember({ 256: { fixed, fields: [null, Buffer.from("5.7.0")] } });
  expect(await jobs.list({ address: member.address, clusterName }, signal)).toMatchObject({
    known: false,
    reason: expect.stringMatching(/^Malformed: .*\b0\b/),
  });
});
