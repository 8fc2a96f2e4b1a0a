import { describe, expect, test } from "vitest";
import { openChannel } from "../../../../src/engine/protocol/channel.ts";
import { NoAnswerError } from "../../../../src/engine/protocol/errors.ts";
import { intField } from "../../../../src/engine/protocol/fields.ts";
import { offset } from "../../../../src/engine/protocol/frames.ts";
import type { Incoming } from "../../../../src/engine/protocol/message.ts";
import { fetchEntries, firstPointers, mapSize } from "../../../../src/engine/protocol/messages/maps.ts";
import { naming } from "../../../naming.ts";
import { fakeMember, type Reply } from "../fake-member.ts";

const silent: Reply = { raw: () => {} };
const limits = { connectMillis: 10_000, idleMillis: 20_000, answerBytes: 1 << 20, valueBytes: 1 << 19 };

function channelTo(address: { host: string; port: number }, more: Partial<typeof limits> = {}, signal?: AbortSignal) {
  const request = { address, clusterName: "orders", limits: { ...limits, ...more } };
  return openChannel({ ...request, signal: signal ?? new AbortController().signal });
}

describe("a channel to a member", () => {
  test("answers many questions at once, more than one conversation may receive in all", async () => {
    const valueFor = (partition: number) => Buffer.alloc(300_000, `partition ${partition}, `);
    const answer = ({ fixed }: Incoming): Reply => {
      return { fields: [firstPointers, [Buffer.alloc(16), valueFor(fixed.readInt32LE(offset.partition))]] };
    };
    await using member = await fakeMember({ 79872: answer });
    const channel = await channelTo(member.address);
    for (let round = 0; round < 5; round++) {
      const questions = [0, 1, 2].map((partition) => channel.ask(fetchEntries("m", partition, firstPointers, 10)));
      for (const [partition, { entries }] of (await Promise.all(questions)).entries()) {
        expect(Array.from(entries, ({ value }) => value.equals(valueFor(partition)))).toEqual([true]);
      }
    }
    channel.close();
    await member.allClosed();
  });

  test("gives the answers to a list of questions in its order, and fails as a whole with one that is refused", async () => {
    const size = ({ fields }: Incoming): Reply =>
      String(fields[0]) === "refused"
        ? { error: { className: "a.Refusal", message: "no" } }
        : { fixed: [intField(Number(fields[0]))] };
    await using member = await fakeMember({ 76288: size });
    const channel = await channelTo(member.address);
    const sizes = Array.from({ length: 300 }, (_, index) => index);
    expect(await channel.askAll(sizes.map((each) => mapSize(String(each))))).toEqual(sizes);
    expect(await channel.askAll([])).toEqual([]);
    await expect(channel.askAll(["1", "refused"].map(mapSize))).rejects.toMatchObject({ kind: "Refusal" });
    expect(await channel.ask(mapSize("7"))).toBe(7);
    const unanswered = channel.askAll([mapSize("1")]);
    channel.close();
    await expect(unanswered).rejects.toBeInstanceOf(NoAnswerError);
    await member.allClosed();
  });

  test("is over when the member sends an answer larger than allowed, and says which member it was", async () => {
    const entries = { fields: [firstPointers, [Buffer.alloc(16), Buffer.alloc(2 << 20)]] };
    await using member = await fakeMember({ 79872: entries });
    const channel = await channelTo(member.address);
    await expect(channel.ask(fetchEntries("m", 0, firstPointers, 10))).rejects.toMatchObject({
      message: naming(` 127.0.0.1:${member.address.port}: `, " 2097158 "),
    });
    await member.allClosed();
  });

  test("gives up a member that owes an answer and moves no byte, and says which member it was", async () => {
    await using member = await fakeMember({ 76288: silent });
    const channel = await channelTo(member.address, { idleMillis: 100 });
    await expect(channel.ask(mapSize("m"))).rejects.toMatchObject({
      message: naming(` 127.0.0.1:${member.address.port}: `, " 100 ms"),
    });
    await expect(channel.ask(mapSize("m"))).rejects.toThrow(" 100 ms");
    await member.allClosed();
  });

  test("does not give up a member that nobody asks anything, and pings it", async () => {
    await using member = await fakeMember({ 2816: {}, 76288: { fixed: [intField(7)] } });
    const channel = await channelTo(member.address, { idleMillis: 200 });
    while (member.asked.filter((type) => type === 0x000b00).length < 4) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    expect(await channel.ask(mapSize("m"))).toBe(7);
    channel.close();
    await member.allClosed();
  });

  test("ends with its signal: what is on its way fails, and nothing stays open", async () => {
    const stopping = new AbortController();
    await using member = await fakeMember({ 76288: silent });
    const channel = await channelTo(member.address, {}, stopping.signal);
    const question = channel.ask(mapSize("m"));
    stopping.abort();
    await expect(question).rejects.toThrow(NoAnswerError);
    await member.allClosed();
    await expect(channelTo(member.address, {}, stopping.signal)).rejects.toThrow(NoAnswerError);
  });

  test("names the member that nobody listens at, and the one that lets nobody in", async () => {
    const member = await fakeMember({});
    const { address } = member;
    await member[Symbol.asyncDispose]();
    await expect(channelTo(address)).rejects.toThrow(` 127.0.0.1:${address.port}: `);
    await using refusing = await fakeMember({ 256: { error: { className: "a.b.Closed", message: "not ready" } } });
    await expect(channelTo(refusing.address)).rejects.toThrow(` 127.0.0.1:${refusing.address.port}: not ready`);
    await refusing.allClosed();
  });
});
