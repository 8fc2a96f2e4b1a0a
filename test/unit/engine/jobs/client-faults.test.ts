import type { Socket } from "node:net";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import { fakeMember, membersReply, memberUuid, type Reply, replyFrames, summary } from "../fake-member.ts";
import { encodeFrames } from "../protocol/encode-frames.ts";
import { serveRaw } from "../raw-server.ts";

const addresses = podOrLoopbackAddresses();
/** Used for servers that never respond. */
const shortTimeoutClient = createEngineJobs({ addresses, limits: { totalMillis: 500 } });
const defaultClient = createEngineJobs({ addresses });
const signal = new AbortController().signal;
const clusterName = "orders";

const silent = () => {};

describe("a job list request to a server that", () => {
  const servers: [message: string, serve: (socket: Socket) => void, reason: RegExp][] = [
    ["sends nothing", silent, /^NoAnswer: .*\b500 ms\b/],
    ["closes", (s) => s.end(), /^NoAnswer: \D+$/],
    ["resets", (s) => s.resetAndDestroy(), /^NoAnswer: \D+$/],
    ["speaks HTTP", (s) => s.end("HTTP/1.1 400 Bad Request\r\n\r\n"), /^Malformed: \D+\d+\b/],
    ["begins a frame of two gigabytes", (s) => s.write(Buffer.from("ffffff7f00c0", "hex")), /^Malformed: \D+\d+\b/],
    ["sends an endless stream of frames", (s) => endlessFrames(s), /^Malformed: .*\b200000\b/],
    [
      "sends an unsolicited response",
      (s) => s.write(Buffer.from("1a00000000e0".padEnd(52, "0"), "hex")),
      /^Malformed: /,
    ],
    ["sends an empty message", (s) => s.write(Buffer.from("0600000000e0", "hex")), /^Malformed: /],
    [
      "sends a message of empty fragments",
      (s) => s.write(Buffer.from(`0e00000000a0${"00".repeat(8)}0e0000000060${"00".repeat(8)}`, "hex")),
      /^Malformed: /,
    ],
    ["sends incorrectly nested structures", (s) => s.write(Buffer.from("060000000028", "hex")), /^Malformed: /],
  ];

  test.each(servers)("%s returns unknown and closes the connection", async (_, serve, reason) => {
    await using server = await serveRaw(serve);
    const client = serve === silent ? shortTimeoutClient : defaultClient;
    const answer = await client.list({ address: server.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(reason) });
    await server.allClosed();
  });
});

function endlessFrames(socket: Socket): void {
  const frames = Buffer.from("060000000000".repeat(10_000), "hex");
  const more = () => {
    while (!socket.destroyed && socket.write(frames));
  };
  socket.on("drain", more);
  more();
}

describe("after authentication, a member that", () => {
  const silentReply: Reply = { raw: silent };
  const broken: [message: string, reply: Reply, reason: RegExp][] = [
    [
      "responds with the wrong type",
      { raw: (s, q) => s.write(encodeFrames(replyFrames({ ...q, type: 1 }, [], []))) },
      /^Malformed: .*\b2\b/,
    ],
    ["omits the list", {}, /^Malformed: field 0: /],
    ["sends a string instead of the list", { fields: [Buffer.from("jobs")] }, /^Malformed: field 0: /],
    ["sends a list of strings", { fields: [[Buffer.from("job")]] }, /^Malformed: field 0: /],
    ["truncates a job", { fields: [[[Buffer.alloc(10), Buffer.from("x")]]] }, /^Malformed: field 0: .*\b37\b/],
    ["throws without a message", { error: { className: "x.y.Bad\nName", message: null } }, /^Refused: Exception: $/],
    [
      "throws with a secret",
      { error: { className: "java.lang.IllegalStateException", message: "token: hunter2 \u202e" } },
      /^Refused: IllegalStateException: token: \[redacted\]$/,
    ],
    ["disconnects", { raw: (s) => s.destroy() }, /^NoAnswer: /],
    ["stops responding", silentReply, /^NoAnswer: .*\b500 ms\b/],
  ];

  test.each(broken)("%s yields unknown, and the connection is closed", async (_, reply, reason) => {
    await using member = await fakeMember({ 768: membersReply([memberUuid]), 16649984: reply });
    const client = reply === silentReply ? shortTimeoutClient : defaultClient;
    const answer = await client.list({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(reason) });
    expect(JSON.stringify(answer)).not.toContain("hunter2");
    await member.allClosed();
  });

  test("sends arbitrarily corrupted bytes yields a result or unknown, and never hangs the request", async () => {
    const change = fc.record({ at: fc.nat(400), to: fc.integer({ min: 0, max: 255 }) });
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 4 }), fc.nat(400), async (changes, cut) => {
        const reply: Reply = {
          raw: (socket, request) => {
            const jobs = [
              summary({ id: 1n, name: "a", status: 2 }),
              summary({ id: 2n, name: "b", status: 3, cause: "x" }),
            ];
            const bytes = encodeFrames(replyFrames(request, [], [jobs]));
            for (const { at, to } of changes) bytes[at % bytes.length] = to;
            socket.end(bytes.subarray(0, bytes.length - (cut % 3)));
          },
        };
        await using member = await fakeMember({ 768: membersReply([memberUuid]), 16649984: reply });
        const answer = await defaultClient.list({ address: member.address, clusterName }, signal);
        expect(answer).toMatchObject({ known: expect.any(Boolean) });
        await member.allClosed();
      }),
      { numRuns: 150 },
    );
  });

  test("never sends its member list yields unknown", async () => {
    await using member = await fakeMember({ 768: {}, 16649984: { fields: [[]] } });
    const answer = await shortTimeoutClient.list({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^NoAnswer: .*\b500 ms\b/) });
  });

  test("sends its response byte by byte is parsed correctly", async () => {
    const reply: Reply = {
      raw: (socket, request) => {
        const bytes = encodeFrames(replyFrames(request, [], [[summary({ id: 1n, name: "a", status: 2 })]]));
        for (const byte of bytes) socket.write(Buffer.from([byte]));
      },
    };
    await using member = await fakeMember({ 768: membersReply([memberUuid]), 16649984: reply });
    const answer = await defaultClient.list({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: true, value: { jobs: [{ id: "0000-0000-0000-0001" }] } });
  });
});

describe("a request", () => {
  test("closes its connection when it is aborted", async () => {
    const abortController = new AbortController();
    await using member = await fakeMember({ 768: { raw: () => abortController.abort() } });
    const answer = await defaultClient.list({ address: member.address, clusterName }, abortController.signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^NoAnswer: \D+$/) });
    await member.allClosed();
  });

  test("returns immediately when it is aborted during a long watch", async () => {
    const abortController = new AbortController();
    await using member = await fakeMember({
      16649472: { fields: [Buffer.from("00000000ffffffe300000000", "hex")] },
      66048: () => {
        setTimeout(() => abortController.abort(), 20);
        return { fields: [null] };
      },
    });
    const target = { address: member.address, clusterName };
    const answer = await defaultClient.checkSnapshot(
      target,
      "0000-0000-0000-0001",
      { snapshots: 1, watchMillis: 600_000 },
      abortController.signal,
    );
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^NoAnswer: \D+$/) });
    await member.allClosed();
  });

  test("returns unknown when the connection is refused", async () => {
    const member = await fakeMember({});
    await member[Symbol.asyncDispose]();
    const answer = await defaultClient.list({ address: member.address, clusterName }, signal);
    expect(answer).toMatchObject({ known: false, reason: expect.stringMatching(/^NoAnswer: \D+$/) });
  });

  test("leaks no socket or timer", async () => {
    await using member = await fakeMember({
      768: membersReply([memberUuid]),
      16649984: { fields: [[]] },
    });
    const before = process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
    for (let round = 0; round < 20; round++) await defaultClient.list({ address: member.address, clusterName }, signal);
    await member.allClosed();
    expect(process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length).toBeLessThanOrEqual(before);
    expect(process.getActiveResourcesInfo()).not.toContain("TCPSocketWrap");
  });
});
