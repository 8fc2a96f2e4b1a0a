import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createJobDeployer } from "../../../../src/engine/deploy/client.ts";
import {
  readChunkKey,
  readEndTimes,
  readSnapshotSummary,
} from "../../../../src/engine/jobs/job-config-and-record-codec.ts";
import { MalformedError } from "../../../../src/engine/protocol/errors.ts";
import {
  objectReader,
  readByteArray,
  serializeString,
} from "../../../../src/engine/protocol/hazelcast-serialization.ts";
import type { Incoming } from "../../../../src/engine/protocol/message.ts";
import { bytesAt } from "../../../../src/engine/protocol/message-field-codec.ts";
import { type FakeMember, fakeMember, type Reply } from "../fake-member.ts";

const deployer = createJobDeployer({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;
const type = { get: 0x010200, remove: 0x010300, keys: 0x012200, submit: 0xfe0100, terminate: 0xfe0200, sql: 0x210400 };
const jobId = "0a1b-2c3d-4e5f-0001";
const at = ({ address }: FakeMember) => ({ address, clusterName: "orders" });

const ints = (...values: number[]) => Buffer.from(Int32Array.from(values).buffer).swap32();
const byteArray = (text: string) => Buffer.concat([ints(0, -12, text.length), Buffer.from(text)]);
const jetObject = (classId: number, ...fields: Buffer[]) =>
  Buffer.concat([ints(0, -2), Buffer.from([1]), ints(-10_002, classId), ...fields]);
const chunkKey = (snapshotId: number, vertex: string) =>
  jetObject(23, ints(5, 0, snapshotId), serializeString(vertex).subarray(8), ints(0));

/** Returns the replies of a member whose only map has these entries. */
function mapReplies(entries: Map<string, Buffer>) {
  const keyOf = ({ fields }: Incoming) => objectReader(bytesAt(fields, 1)).textObject() ?? "";
  const get = (request: Incoming): Reply => ({ fields: [entries.get(keyOf(request)) ?? null] });
  return {
    [type.get]: get,
    [type.keys]: () => ({ fields: [[...entries.keys()].map(serializeString)] }),
    [type.remove](request: Incoming) {
      const reply = get(request);
      entries.delete(keyOf(request));
      return reply;
    },
  };
}

const report = { kind: "Prepared", jobId, vertices: ["a"], guarantee: "NONE", snapshotIntervalMillis: 1 };
const staged = () =>
  new Map([
    ["uid/1", serializeString(JSON.stringify(report))],
    ["uid/1/pipeline", byteArray("pipeline")],
    ["uid/1/config-head", byteArray("<")],
    ["uid/1/config-tail", byteArray(">")],
    ["uid/10", serializeString("{")],
  ]);

describe("the staging map", () => {
  test("yields a report, nothing for an absent one, and an error for another entry", async () => {
    await using member = await fakeMember(mapReplies(staged()));
    expect(await deployer.preparation(at(member), "uid/1", signal)).toEqual({ known: true, value: report });
    expect(await deployer.preparation(at(member), "uid/2", signal)).toEqual({ known: true, value: undefined });
    expect(await deployer.preparation(at(member), "uid/10", signal)).toMatchObject({ why: "Malformed" });
    expect(await deployer.copy(at(member), "uid/1", signal)).toMatchObject({ why: "Malformed" });
  });

  test("keeps the entries of other attempts when one is discarded", async () => {
    const entries = staged();
    await using member = await fakeMember(mapReplies(entries));
    expect(await deployer.discard(at(member), "uid/1", signal)).toEqual({ known: true, value: "Done" });
    expect([...entries.keys()]).toEqual(["uid/10"]);
  });
});

describe("a jar's submission", () => {
  test.each([
    ["fraud.ü", Buffer.concat([ints(8), Buffer.from("fraud.ü")])],
    [undefined, ints(-1)],
  ])("has the snapshot %s in its configuration", async (snapshot, field) => {
    let sent: Buffer[] = [];
    const submit = ({ fields }: Incoming) => {
      sent = [0, 1].map((index) => Buffer.from(bytesAt(fields, index)));
      return {};
    };
    await using member = await fakeMember({ ...mapReplies(staged()), [type.submit]: submit });
    expect(await deployer.submitJar(at(member), { key: "uid/1", jobId, snapshot }, signal)).toMatchObject({
      known: true,
    });
    expect(sent).toEqual([Buffer.from("pipeline"), Buffer.concat([Buffer.from("<"), field, Buffer.from(">")])]);
  });

  test("is sent once even if its response is lost and the caller repeats it", async () => {
    await using member = await fakeMember({
      ...mapReplies(staged()),
      [type.submit]: { raw: (socket) => socket.destroy() },
    });
    const submit = () => deployer.submitJar(at(member), { key: "uid/1", jobId, snapshot: undefined }, signal);
    expect(await submit()).toMatchObject({ why: "NoAnswer" });
    expect(await submit()).toMatchObject({ why: "Refused", exception: "NotPrepared" });
    expect(member.requests.filter((request) => request === type.submit)).toHaveLength(1);
  });
});

test.each([
  ["Cannot SUSPEND_GRACEFUL, job status is FAILED, should be RUNNING", true],
  [`Cannot SUSPEND_GRACEFUL job ${jobId} because it already has a result: JobResult{}`, false],
  ["an unknown text", false],
])("the rejection %j tells whether an ended job holds its name", async (message, value) => {
  const error = { className: "java.lang.IllegalStateException", message };
  await using member = await fakeMember({ [type.terminate]: { error } });
  expect(await deployer.holdsName(at(member), jobId, signal)).toEqual({ known: true, value });
});

test("an SQL error is a refusal without secrets", async () => {
  const error = [Buffer.alloc(21), Buffer.from("cannot log in with password=hunter2"), null];
  await using member = await fakeMember({ [type.sql]: { fields: [null, null, error] } });
  const job = { name: "a", statement: "x", marker: "1", splitBrainProtection: true, snapshotIntervalMillis: 1 };
  expect(
    await deployer.submitSql(at(member), { ...job, guarantee: "NONE", snapshot: undefined }, signal),
  ).toMatchObject({
    why: "Refused",
    reason: expect.stringContaining("cannot log in with password=[redacted]"),
  });
});

describe("the stateful vertices of a snapshot with three chunks", () => {
  const summaryKey = serializeString("summary");

  async function read(...keys: Buffer[]) {
    // Five 64-bit fields: the snapshot ID, the chunks, the bytes, the start time and the job ID.
    const summary = jetObject(32, ints(0, 7, 0, 3, 0, 0, 0, 0, 0, 1));
    await using member = await fakeMember({ [type.keys]: { fields: [keys] }, [type.get]: { fields: [summary] } });
    return await deployer.statefulVertices(at(member), { exported: "fraud.r2" }, signal);
  }

  test("are listed once each, without those of an older snapshot", async () => {
    const keys = [chunkKey(7, "sum"), chunkKey(6, "old"), summaryKey, chunkKey(7, "read"), chunkKey(7, "sum")];
    expect(await read(...keys)).toEqual({ known: true, value: ["read", "sum"] });
  });

  test.each([
    ["a chunk", [summaryKey, chunkKey(7, "sum"), chunkKey(7, "sum")]],
    ["the summary", [chunkKey(7, "sum"), chunkKey(7, "sum"), chunkKey(7, "read")]],
    ["everything", []],
  ])("are unknown if %s is missing", async (_, keys) => {
    expect(await read(...keys)).toMatchObject({ why: "Refused", exception: "IncompleteSnapshot" });
  });
});

test.each([
  ["a chunk's key", readChunkKey, jetObject(23)],
  ["a snapshot's summary", readSnapshotSummary, jetObject(32)],
  ["job summaries", readEndTimes, Buffer.concat([ints(0, -29, 1), jetObject(29).subarray(4)])],
  ["a byte array", readByteArray, ints(0, -12)],
])("reading %s from arbitrary bytes throws nothing but MalformedError", async (_, read, header) => {
  const isSafe = fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
    try {
      read(Buffer.concat([header, bytes]));
      return true;
    } catch (error) {
      return error instanceof MalformedError;
    }
  });
  await fc.assert(isSafe, { seed: 1 });
});
