import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MalformedError } from "../../../../src/engine/protocol/errors.ts";
import { type Frame, flag, MessageReader, splitFrames } from "../../../../src/engine/protocol/frames.ts";
import { parseFields } from "../../../../src/engine/protocol/message-field-codec.ts";
import { encodeFrames } from "./encode-frames.ts";

const content = (text: string) => Buffer.from(text);
const unfragmentedFrames = (...texts: string[]): Frame[] => [
  { flags: flag.unfragmented, content: content(texts[0] ?? "") },
  ...texts.slice(1).map((text) => ({ flags: 0, content: content(text) })),
];
const texts = (messages: Buffer[]) =>
  messages.map((message) => splitFrames(message).map((frame) => frame.content.toString()));

function fragment(id: bigint, flags: number, ...parts: string[]): Buffer {
  const head = Buffer.alloc(8);
  head.writeBigInt64LE(id);
  return encodeFrames([{ flags, content: head }, ...parts.map((part) => ({ flags: 0, content: content(part) }))]);
}

describe("messages in a byte stream", () => {
  test("are reassembled for any chunking, even if the chunk buffers are reused", async () => {
    const cut = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });
    await fc.assert(
      fc.property(fc.array(fc.array(fc.string(), { minLength: 1 }), { minLength: 1 }), cut, (messages, lengths) => {
        const stream = Buffer.concat(messages.map((parts) => encodeFrames(unfragmentedFrames(...parts))));
        const reader = new MessageReader(1 << 20);
        const seen: Buffer[] = [];
        for (let at = 0, i = 0; at < stream.length; i++) {
          const length = lengths[i % lengths.length]!;
          const chunk = Buffer.from(stream.subarray(at, at + length));
          seen.push(...reader.push(chunk));
          chunk.fill(0xee);
          at += length;
        }
        expect(texts(seen)).toEqual(messages);
      }),
    );
  });

  test("are reassembled from interleaved fragments by their IDs", () => {
    const reader = new MessageReader(1 << 20);
    const seen = [
      ...reader.push(fragment(1n, flag.begin, "a", "b")),
      ...reader.push(fragment(2n, flag.begin, "x")),
      ...reader.push(encodeFrames(unfragmentedFrames("between"))),
      ...reader.push(fragment(1n, 0, "c")),
      ...reader.push(fragment(2n, flag.end, "y")),
      ...reader.push(fragment(1n, flag.end, "d")),
    ];
    expect(texts(seen)).toEqual([["between"], ["x", "y"], ["a", "b", "c", "d"]]);
  });

  test.each([
    ["a fragment that has no beginning", fragment(5n, flag.end, "a")],
    ["a fragment without an id", encodeFrames([{ flags: flag.begin, content: content("short") }])],
    ["a frame shorter than its header", Buffer.from([5, 0, 0, 0, 0, 0])],
    ["a frame of negative length", Buffer.from([0, 0, 0, 0x80, 0, 0])],
    ["a frame of a gigabyte", Buffer.from([0, 0, 0, 0x40, 0, 0])],
    ["an HTTP response", content("HTTP/1.1 400 Bad Request\r\n\r\n")],
  ])("%s is malformed", (_, bytes) => {
    expect(() => new MessageReader(1 << 20).push(bytes)).toThrow(MalformedError);
  });

  test("exceeding the total size limit is malformed, even with complete messages", () => {
    const reader = new MessageReader(100);
    const message = encodeFrames(unfragmentedFrames("0123456789"));
    expect(() => {
      for (let i = 0; i < 10; i++) reader.push(message);
    }).toThrow(MalformedError);
  });
});

test("the value size limit applies to each value, not to the whole message", () => {
  const message = (bytes: number) =>
    encodeFrames([...unfragmentedFrames("head"), { flags: 0, content: Buffer.alloc(bytes) }]);
  const reader = () => new MessageReader(10_000, "Message", 1_000);
  expect(() => reader().push(message(1_500))).toThrow(MalformedError);
  const large = [1, 2, 3].map(() => ({ flags: 0, content: Buffer.alloc(900) }));
  expect(reader().push(encodeFrames([...unfragmentedFrames("head"), ...large]))).toHaveLength(1);
});

describe("fields of a message", () => {
  const begin = { flags: flag.structBegin, content: Buffer.alloc(0) };
  const end = { flags: flag.structEnd, content: Buffer.alloc(0) };

  test("nest as structures and lists", () => {
    const value = { flags: 0, content: content("v") };
    const nothing = { flags: flag.null, content: Buffer.alloc(0) };
    expect(parseFields([value, begin, begin, value, end, nothing, end, value])).toEqual([
      content("v"),
      [[content("v")], null],
      content("v"),
    ]);
  });

  test.each([
    ["an end marker without a begin marker", [end]],
    ["a begin marker without an end marker", [begin]],
    ["a sequence of 100,000 begin markers", Array.from({ length: 100_000 }, () => begin)],
  ])("%s is malformed", (_, frames) => {
    expect(() => parseFields(frames)).toThrow(MalformedError);
  });
});
