import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createMapWriter, type WriterLimits } from "../../../../src/engine/maps/writer.ts";
import { EngineError } from "../../../../src/engine/protocol/errors.ts";
import { MessageReader, splitFrames } from "../../../../src/engine/protocol/frames.ts";
import { partitionForKey, serializeLong } from "../../../../src/engine/protocol/hazelcast-serialization.ts";
import type { Channel } from "../../../../src/engine/protocol/long-lived-member-connection.ts";
import { encodeMessage, type Message } from "../../../../src/engine/protocol/message.ts";
import { parseFields } from "../../../../src/engine/protocol/message-field-codec.ts";
import type { RawEntry } from "../../../../src/engine/protocol/serialized-entries.ts";

const partitionCount = 7;
const generousLimits: WriterLimits = { requestBytes: 256, requestsInFlight: 4, bufferBytes: 1 << 20 };

interface Put {
  readonly partition: number;
  readonly entries: readonly (readonly [key: string, value: string])[];
  answer(error?: Error): void;
}

/**
 * Records the puts that a member would receive, decoded from the wire format. With `on demand`, each put stays pending
 * until the test responds to it.
 */
function recordPuts(answering: "at once" | "on demand") {
  const sent: Put[] = [];
  const request = <T>(message: Message<T>) =>
    new Promise<T>((resolve, reject) => {
      const answer = (error?: Error) => (error ? reject(error) : resolve(undefined as T));
      sent.push({ ...decodePut(message), answer });
      if (answering === "at once") setImmediate(answer);
    });
  const channel = { request } as unknown as Channel;
  return { sent, target: { name: "m", partitionCount, channelFor: () => channel } };
}

function decodePut(message: Message<unknown>): Omit<Put, "answer"> {
  const [sent = Buffer.alloc(0)] = new MessageReader(1 << 24).push(Buffer.concat(encodeMessage(message, 1n)));
  const [, name, list] = parseFields(splitFrames(sent));
  expect(String(name)).toBe("m");
  const entries: [string, string][] = [];
  const data = list as readonly Buffer[];
  for (let at = 0; at < data.length; at += 2) entries.push([data[at]!.toString("hex"), data[at + 1]!.toString("hex")]);
  return { partition: message.partition ?? -1, entries };
}

function entry(number: number, bytes: number): RawEntry {
  return { key: serializeLong(BigInt(number)), value: Buffer.alloc(bytes, number) };
}

describe("a map writer", () => {
  test("puts every entry once into the partition of its key, for any sizes and limits", async () => {
    const sizes = fc.array(fc.nat(2_000), { maxLength: 200 });
    const limits = fc.record({
      requestBytes: fc.integer({ min: 1, max: 3_000 }),
      requestsInFlight: fc.integer({ min: 1, max: 5 }),
      bufferBytes: fc.integer({ min: 1, max: 20_000 }),
    });
    await fc.assert(
      fc.property(sizes, limits, async (bytes, some) => {
        const { sent, target } = recordPuts("at once");
        const writer = createMapWriter(target, some);
        const entries = bytes.map((size, index) => entry(index, size));
        for (let at = 0; at < entries.length; at += 13) await writer.add(entries.slice(at, at + 13));
        await writer.finish();
        for (const { partition, entries: put } of sent) {
          for (const [key] of put) expect(partitionForKey(Buffer.from(key, "hex"), partitionCount)).toBe(partition);
        }
        const arrived = sent.flatMap((put) => put.entries);
        expect(arrived.sort()).toEqual(entries.map((e) => [e.key.toString("hex"), e.value.toString("hex")]).sort());
      }),
      { numRuns: 60 },
    );
  });

  test("copies entries, so that the caller can reuse its buffers", async () => {
    const { sent, target } = recordPuts("at once");
    const writer = createMapWriter(target, generousLimits);
    const block = Buffer.alloc(10, 5);
    await writer.add([{ key: serializeLong(1n), value: block }]);
    block.fill(9);
    await writer.finish();
    expect(sent[0]!.entries[0]![1]).toBe("05".repeat(10));
  });

  test("limits the requests in flight and continues when one completes", async () => {
    const { sent, target } = recordPuts("on demand");
    const writer = createMapWriter(target, { ...generousLimits, requestBytes: 1, requestsInFlight: 2 });
    let added = 0;
    const adding = (async () => {
      for (let number = 0; number < 5; number++) {
        await writer.add([entry(number, 10)]);
        added += 1;
      }
      await writer.finish();
    })();
    for (let answered = 0; answered < 5; answered++) {
      while (sent.length <= answered) await new Promise(setImmediate);
      await new Promise(setImmediate);
      expect(sent.length).toBeLessThanOrEqual(answered + 2);
      expect(added).toBeLessThanOrEqual(answered + 2);
      sent[answered]!.answer();
    }
    await adding;
    expect(sent).toHaveLength(5);
  });

  test("limits its buffer by flushing before it accepts more entries", async () => {
    const { sent, target } = recordPuts("on demand");
    const writer = createMapWriter(target, { requestBytes: 1 << 20, requestsInFlight: 4, bufferBytes: 20_000 });
    const adding = writer.add(Array.from({ length: 40 }, (_, number) => entry(number, 1_000)));
    let done = false;
    void adding.finally(() => {
      done = true;
    });
    for (let round = 0; round < 20; round++) await new Promise(setImmediate);
    expect(done).toBe(false);
    for (let index = 0; !done; index++) {
      while (sent.length <= index && !done) await new Promise(setImmediate);
      sent[index]?.answer();
      await new Promise(setImmediate);
    }
    await adding;
  });

  test("throws the first put error from both add and finish, and sends nothing more", async () => {
    const { sent, target } = recordPuts("on demand");
    const writer = createMapWriter(target, { ...generousLimits, requestBytes: 1, requestsInFlight: 1 });
    await writer.add([entry(1, 10)]);
    const second = writer.add([entry(2, 10)]);
    sent[0]!.answer(new EngineError("TargetNotMemberException", "member 10.0.0.1:5701: gone"));
    await expect(second).rejects.toThrow(/\bm: member 10\.0\.0\.1:5701: gone$/);
    await expect(writer.finish()).rejects.toThrow(/\bm: member 10\.0\.0\.1:5701: gone$/);
    expect(sent).toHaveLength(1);
  });
});

test("reuses the memory of a request, but only after the member has acknowledged it", async () => {
  const received: Put["entries"][number][] = [];
  const memories: unknown[] = [];
  // Like a slow socket, this reads each request only later.
  const request = async (message: Message<unknown>) => {
    memories.push(message.encoded?.buffer);
    await new Promise(setImmediate);
    received.push(...decodePut(message).entries);
  };
  const target = { name: "m", partitionCount, channelFor: () => ({ request }) as unknown as Channel };
  const writer = createMapWriter(target, { ...generousLimits, requestBytes: 40_000 });
  const entries = Array.from({ length: 600 }, (_, number) => entry(number, 4_000));
  await writer.add(entries);
  await writer.finish();
  expect(new Map(received)).toEqual(
    new Map(entries.map(({ key, value }) => [key.toString("hex"), value.toString("hex")])),
  );
  expect(new Set(memories).size).toBeLessThan(memories.length / 2);
});
