import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { defaultCopyLimits } from "../../../../src/engine/maps/copy-limits.ts";
import { flag } from "../../../../src/engine/protocol/frames.ts";
import { FramedEntries } from "../../../../src/engine/protocol/serialized-entries.ts";
import { SpareConnections } from "../../../../src/engine/protocol/spare-connections.ts";
import { type ListConnection, streamList } from "../../../../src/engine/protocol/stream-list-response.ts";
import { fakeMember } from "../fake-member.ts";
import { encodeFrames } from "./encode-frames.ts";

const message = { type: 0x030800, partition: 3, fields: [Buffer.from("inbox")], read: () => undefined };
const item = Buffer.alloc(100_000, "x");
const items = 300;

function encodeResponse(correlation: bigint, length = items): Buffer {
  const head = Buffer.alloc(13);
  head.writeInt32LE(message.type + 1, 0);
  head.writeBigInt64LE(correlation, 4);
  const nothing = Buffer.alloc(0);
  const content = Array.from({ length }, () => ({ flags: 0, content: item }));
  return encodeFrames([
    { flags: flag.unfragmented, content: head },
    { flags: flag.structBegin, content: nothing },
    ...content,
    { flags: flag.structEnd, content: nothing },
  ]);
}

function requestList(
  member: { readonly address: { host: string; port: number } },
  spare = new SpareConnections<ListConnection>(),
) {
  const { signal } = new AbortController();
  const request = { address: member.address, clusterName: "orders", limits: defaultCopyLimits, signal };
  return streamList({ ...request, message, batchBytes: 1_000_000, elementsPerEntry: 1, spare });
}

test("applies backpressure to the member while the first batch is processed", async () => {
  let sending: Socket | undefined;
  await using member = await fakeMember({
    [message.type]: {
      raw: (socket, { correlation }) => {
        sending = socket;
        socket.write(encodeResponse(correlation));
      },
    },
  });
  let count = 0;
  for await (const list of requestList(member)) {
    if (count === 0) {
      // The response has 30 MB, some of which sits in the buffers of the two sockets.
      let before = -1;
      while (before !== sending!.writableLength) {
        before = sending!.writableLength;
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
      expect(before).toBeGreaterThan(10_000_000);
    }
    expect(list.length).toBeLessThan(1_200_000);
    count += new FramedEntries(list, false).length;
  }
  expect(count).toBe(items);
  await member.allClosed();
});

test("reuses a connection unless its response was abandoned or the member has closed it, and closes it later", async () => {
  const sockets = new Set<Socket>();
  await using member = await fakeMember({
    [message.type]: {
      raw: (socket, { correlation }) => sockets.add(socket) && socket.write(encodeResponse(correlation, 30)),
    },
  });
  const spare = new SpareConnections<ListConnection>();
  const countItems = async () =>
    (await Array.fromAsync(requestList(member, spare))).reduce(
      (sum, list) => sum + new FramedEntries(list, false).length,
      0,
    );
  expect([await countItems(), await countItems(), sockets.size]).toEqual([30, 30, 1]);
  for await (const _ of requestList(member, spare)) break;
  expect([await countItems(), sockets.size]).toEqual([30, 2]);
  for (const socket of sockets) socket.end();
  await member.allClosed();
  expect([await countItems(), sockets.size]).toEqual([30, 3]);
  await member.allClosed();
});

test("a truncated response throws an error that names the member", async () => {
  await using member = await fakeMember({
    [message.type]: {
      raw: (socket, { correlation }) => socket.end(encodeResponse(correlation, 3).subarray(0, 250_000)),
    },
  });
  const all = async () => {
    for await (const list of requestList(member)) expect(list.length).toBeGreaterThan(0);
  };
  await expect(all()).rejects.toThrow(` 127.0.0.1:${member.address.port}: `);
});
