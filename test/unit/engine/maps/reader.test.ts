import { describe, expect, test } from "vitest";
import type { OwnedEntries } from "../../../../src/engine/maps/client.ts";
import { createMapReader } from "../../../../src/engine/maps/reader.ts";
import type { Channel } from "../../../../src/engine/protocol/channel.ts";
import { intField, longField } from "../../../../src/engine/protocol/fields.ts";
import { encodeFrames, flag } from "../../../../src/engine/protocol/frames.ts";
import { type Incoming, type Message, readIncoming, readResponse } from "../../../../src/engine/protocol/message.ts";

/** A partition of `sizes.length` entries of these sizes; it gives as many as it is asked for, and where to go on. */
function partitionWith(sizes: readonly number[]) {
  const asked: number[] = [];
  const ask = async <T>(message: Message<T>) => {
    const count = message.fixed![0]!.readInt32LE(0);
    const pointers = (message.fields![1] as Buffer).readInt32LE(0);
    const from = pointers === 0x7fff_ffff ? 0 : pointers;
    asked.push(count);
    const data = sizes
      .slice(from, from + count)
      .flatMap((size, index) => [longField(BigInt(from + index)), Buffer.alloc(size)]);
    const next = from + count < sizes.length ? from + count : -1;
    const contents = [Buffer.concat([intField(next), intField(64)]), null, ...data, null];
    return readResponse(message, incomingOf(message.type + 1, contents));
  };
  const channel = { ask } as unknown as Channel;
  return { asked, target: { name: "m", channelOf: () => channel } };
}

/** An answer of these fields; null stands for the beginning and the end of a list. */
function incomingOf(type: number, contents: readonly (Buffer | null)[]): Incoming {
  const nothing = Buffer.alloc(0);
  let structFlag: number = flag.structEnd;
  const fields = contents.map((content) => {
    if (content) return { flags: 0, content };
    structFlag = structFlag === flag.structEnd ? flag.structBegin : flag.structEnd;
    return { flags: structFlag, content: nothing };
  });
  const head = { flags: flag.unfragmented, content: Buffer.concat([intField(type), Buffer.alloc(10)]) };
  return readIncoming(encodeFrames([head, ...fields]));
}

async function keysOf(reader: ReturnType<typeof createMapReader>): Promise<number[]> {
  const keys: number[] = [];
  for await (const batch of reader.partition(0))
    keys.push(...Array.from(batch, ({ key }) => Number(key.readBigInt64LE(0))));
  return keys;
}

describe("a reader of a map", () => {
  test("gives every entry of a partition once, in as many batches as it takes", async () => {
    const { target } = partitionWith(Array.from({ length: 1_000 }, () => 92));
    expect(await keysOf(createMapReader(target, 10_000))).toEqual(Array.from({ length: 1_000 }, (_, key) => key));
  });

  test("asks for one entry first, then for never more than twice as many as it knows, up to a batch", async () => {
    const { asked, target } = partitionWith(Array(1_000).fill(80));
    await keysOf(createMapReader(target, 20_000));
    // 100 bytes each, with key and frames.
    expect(asked).toEqual([1, 2, 6, 18, 54, 162, 200, 200, 200, 200]);
  });

  test("does not ask for the rest one by one after a large entry", async () => {
    const { asked, target } = partitionWith([...Array(5_000).fill(80), 100_000, ...Array(5_000).fill(80)]);
    await keysOf(createMapReader(target, 20_000));
    expect(Math.min(...asked.slice(6))).toBeGreaterThan(150);
  });

  test("gives batches whose memory is gone once they are disposed of", async () => {
    const { target } = partitionWith([100_000]);
    let late: OwnedEntries | undefined;
    for await (using batch of createMapReader(target, 10_000).partition(0)) {
      expect(Array.from(batch, ({ value }) => value.length)).toEqual([100_000]);
      late = batch;
    }
    expect(() => [...(late ?? [])]).toThrow();
  });

  test("asks for one entry at a time when each is larger than a batch, and gives nothing for an empty partition", async () => {
    const large = partitionWith([...Array(8).fill(50_000), 50_000, 50_000]);
    expect(await keysOf(createMapReader(large.target, 20_000))).toHaveLength(10);
    expect(large.asked).toEqual(Array(10).fill(1));
    expect(await keysOf(createMapReader(partitionWith([]).target, 20_000))).toEqual([]);
  });
});
