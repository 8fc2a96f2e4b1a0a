import { describe, expect, test } from "vitest";
import { NoAnswerError } from "../../../../src/engine/protocol/errors.ts";
import { offset } from "../../../../src/engine/protocol/frames.ts";
import { openChannel } from "../../../../src/engine/protocol/long-lived-member-connection.ts";
import type { Incoming } from "../../../../src/engine/protocol/message.ts";
import { intField } from "../../../../src/engine/protocol/message-field-codec.ts";
import { fetchEntries, firstPointers, mapSize } from "../../../../src/engine/protocol/messages/maps.ts";
import { naming } from "../../../naming.ts";
import { fakeMember, type Reply } from "../fake-member.ts";

const silent: Reply = { raw: () => {} };
const limits = { connectMillis: 10_000, idleMillis: 20_000, responseBytes: 1 << 20, valueBytes: 1 << 19 };

function channelTo(
  address: { host: string; port: number },
  overrides: Partial<typeof limits> = {},
  signal?: AbortSignal,
) {
  const request = { address, clusterName: "orders", limits: { ...limits, ...overrides } };
  return openChannel({ ...request, signal: signal ?? new AbortController().signal });
}

describe("a channel to a member", () => {
  test("handles concurrent requests whose responses together exceed the limit of one session", async () => {
    const valueFor = (partition: number) => Buffer.alloc(300_000, `partition ${partition}, `);
    const answer = ({ fixed }: Incoming): Reply => {
      return { fields: [firstPointers, [Buffer.alloc(16), valueFor(fixed.readInt32LE(offset.partition))]] };
    };
    await using member = await fakeMember({ 79872: answer });
    const channel = await channelTo(member.address);
    for (let round = 0; round < 5; round++) {
      const requests = [0, 1, 2].map((partition) => channel.request(fetchEntries("m", partition, firstPointers, 10)));
      for (const [partition, { entries }] of (await Promise.all(requests)).entries()) {
        expect(Array.from(entries, ({ value }) => value.equals(valueFor(partition)))).toEqual([true]);
      }
    }
    channel.close();
    await member.allClosed();
  });

  test("returns the responses to a batch in order, and fails the batch if one request is refused", async () => {
    const size = ({ fields }: Incoming): Reply =>
      String(fields[0]) === "refused"
        ? { error: { className: "a.Refusal", message: "no" } }
        : { fixed: [intField(Number(fields[0]))] };
    await using member = await fakeMember({ 76288: size });
    const channel = await channelTo(member.address);
    const sizes = Array.from({ length: 300 }, (_, index) => index);
    expect(await channel.requestAll(sizes.map((each) => mapSize(String(each))))).toEqual(sizes);
    expect(await channel.requestAll([])).toEqual([]);
    await expect(channel.requestAll(["1", "refused"].map(mapSize))).rejects.toMatchObject({ kind: "Refusal" });
    expect(await channel.request(mapSize("7"))).toBe(7);
    const unanswered = channel.requestAll([mapSize("1")]);
    channel.close();
    await expect(unanswered).rejects.toBeInstanceOf(NoAnswerError);
    await member.allClosed();
  });

  test("closes and names the member when a response exceeds the size limit", async () => {
    const entries = { fields: [firstPointers, [Buffer.alloc(16), Buffer.alloc(2 << 20)]] };
    await using member = await fakeMember({ 79872: entries });
    const channel = await channelTo(member.address);
    await expect(channel.request(fetchEntries("m", 0, firstPointers, 10))).rejects.toMatchObject({
      message: naming(` 127.0.0.1:${member.address.port}: `, " 2097158 "),
    });
    await member.allClosed();
  });

  test("times out and names the member when a request is pending and no data arrives", async () => {
    await using member = await fakeMember({ 76288: silent });
    const channel = await channelTo(member.address, { idleMillis: 100 });
    await expect(channel.request(mapSize("m"))).rejects.toMatchObject({
      message: naming(` 127.0.0.1:${member.address.port}: `, " 100 ms"),
    });
    await expect(channel.request(mapSize("m"))).rejects.toThrow(" 100 ms");
    await member.allClosed();
  });

  test("pings an idle member instead of timing out", async () => {
    await using member = await fakeMember({ 2816: {}, 76288: { fixed: [intField(7)] } });
    const channel = await channelTo(member.address, { idleMillis: 200 });
    while (member.requests.filter((type) => type === 0x000b00).length < 4) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    expect(await channel.request(mapSize("m"))).toBe(7);
    channel.close();
    await member.allClosed();
  });

  test("fails pending requests and closes the connection when its signal is aborted", async () => {
    const stopping = new AbortController();
    await using member = await fakeMember({ 76288: silent });
    const channel = await channelTo(member.address, {}, stopping.signal);
    const pending = channel.request(mapSize("m"));
    stopping.abort();
    await expect(pending).rejects.toThrow(NoAnswerError);
    await member.allClosed();
    await expect(channelTo(member.address, {}, stopping.signal)).rejects.toThrow(NoAnswerError);
  });

  test("names the member when the connection is refused or authentication fails", async () => {
    const member = await fakeMember({});
    const { address } = member;
    await member[Symbol.asyncDispose]();
    await expect(channelTo(address)).rejects.toThrow(` 127.0.0.1:${address.port}: `);
    await using refusing = await fakeMember({ 256: { error: { className: "a.b.Closed", message: "not ready" } } });
    await expect(channelTo(refusing.address)).rejects.toThrow(` 127.0.0.1:${refusing.address.port}: not ready`);
    await refusing.allClosed();
  });
});
