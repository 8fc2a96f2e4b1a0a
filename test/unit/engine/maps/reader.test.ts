import { describe, expect, test } from "vitest";
import type { OwnedEntries } from "../../../../src/engine/maps/client.ts";
import { createMapReader } from "../../../../src/engine/maps/reader.ts";
import { flag } from "../../../../src/engine/protocol/frames.ts";
import type { Channel } from "../../../../src/engine/protocol/long-lived-member-connection.ts";
import { type Incoming, type Message, readIncoming, readResponse } from "../../../../src/engine/protocol/message.ts";
import { intField, longField } from "../../../../src/engine/protocol/message-field-codec.ts";
import { encodeFrames } from "../protocol/encode-frames.ts";

/** Fakes a partition with entries of these sizes. It returns the requested number of entries and the next cursor. */
function partitionWith(sizes: readonly number[]) {
  const requests: number[] = [];
  const request = async <T>(message: Message<T>) => {
    const count = message.fixed![0]!.readInt32LE(0);
    const pointers = (message.fields![1] as Buffer).readInt32LE(0);
    const from = pointers === 0x7fff_ffff ? 0 : pointers;
    requests.push(count);
    const data = sizes
      .slice(from, from + count)
      .flatMap((size, index) => [longField(BigInt(from + index)), Buffer.alloc(size)]);
    const next = from + count < sizes.length ? from + count : -1;
    const contents = [Buffer.concat([intField(next), intField(64)]), null, ...data, null];
    return readResponse(message, buildResponse(message.type + 1, contents));
  };
  const channel = { request } as unknown as Channel;
  return { requests, target: { name: "m", channelFor: () => channel } };
}

/** Builds a response from these fields. A null marks the beginning or the end of a list. */
function buildResponse(type: number, contents: readonly (Buffer | null)[]): Incoming {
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

async function readKeys(reader: ReturnType<typeof createMapReader>): Promise<number[]> {
  const keys: number[] = [];
  for await (const batch of reader.partition(0))
    keys.push(...Array.from(batch, ({ key }) => Number(key.readBigInt64LE(0))));
  return keys;
}

describe("a map reader", () => {
  test("yields every entry of a partition once, across several batches", async () => {
    const { target } = partitionWith(Array.from({ length: 1_000 }, () => 92));
    expect(await readKeys(createMapReader(target, 10_000))).toEqual(Array.from({ length: 1_000 }, (_, key) => key));
  });

  test("requests one entry first, then at most twice as many as it has read, up to the batch size", async () => {
    const { requests, target } = partitionWith(Array(1_000).fill(80));
    await readKeys(createMapReader(target, 20_000));
    // Each entry takes 100 bytes, including its key and frame headers.
    expect(requests).toEqual([1, 2, 6, 18, 54, 162, 200, 200, 200, 200]);
  });

  test("does not fall back to single entries after one large entry", async () => {
    const { requests, target } = partitionWith([...Array(5_000).fill(80), 100_000, ...Array(5_000).fill(80)]);
    await readKeys(createMapReader(target, 20_000));
    expect(Math.min(...requests.slice(6))).toBeGreaterThan(150);
  });

  test("releases the memory of a batch on disposal", async () => {
    const { target } = partitionWith([100_000]);
    let late: OwnedEntries | undefined;
    for await (using batch of createMapReader(target, 10_000).partition(0)) {
      expect(Array.from(batch, ({ value }) => value.length)).toEqual([100_000]);
      late = batch;
    }
    expect(() => [...(late ?? [])]).toThrow();
  });

  test("requests single entries when each exceeds the batch size, and yields nothing for an empty partition", async () => {
    const large = partitionWith([...Array(8).fill(50_000), 50_000, 50_000]);
    expect(await readKeys(createMapReader(large.target, 20_000))).toHaveLength(10);
    expect(large.requests).toEqual(Array(10).fill(1));
    expect(await readKeys(createMapReader(partitionWith([]).target, 20_000))).toEqual([]);
  });
});
