import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { EngineError, MalformedError } from "../../../../src/engine/protocol/errors.ts";
import { flag, headerBytes, offset } from "../../../../src/engine/protocol/frames.ts";
import { FramedEntries } from "../../../../src/engine/protocol/serialized-entries.ts";
import { ListSplitter } from "../../../../src/engine/protocol/split-large-list-response.ts";
import { encodeFrames } from "./encode-frames.ts";

const request = { type: 0x030800, read: () => undefined };
const nothing = Buffer.alloc(0);
const begin = { flags: flag.structBegin, content: nothing };
const end = { flags: flag.structEnd, content: nothing };

function head(type = request.type + 1) {
  const content = Buffer.alloc(offset.responseFixed);
  content.writeInt32LE(type);
  return { flags: flag.unfragmented, content };
}

const encodeResponse = (items: readonly Buffer[]) =>
  encodeFrames([head(), begin, ...items.map((content) => ({ flags: 0, content })), end]);

/** Feeds a response to the splitter in chunks of `pieceBytes` and returns the resulting lists. */
function splitResponse(
  response: Buffer,
  { pieceBytes = 7, batchBytes = 100, valueBytes = 1_000, elementsPerEntry = 1 as 1 | 2 } = {},
) {
  const reader = new ListSplitter(request, { batchBytes, valueBytes }, elementsPerEntry);
  const lists: Buffer[] = [];
  for (let at = 0; at < response.length; at += pieceBytes) {
    // The chunk's memory is overwritten afterward, as a socket's buffer would be.
    const piece = Buffer.from(response.subarray(at, at + pieceBytes));
    lists.push(...reader.push(piece));
    piece.fill(0xdb);
  }
  return { lists, isComplete: reader.isComplete };
}

const itemsIn = (lists: readonly Buffer[]) =>
  lists.flatMap((list) => Array.from(new FramedEntries(list, false), ({ value }) => value.toString("hex")));

const items = fc.array(
  fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes)),
  { maxLength: 40 },
);

describe("a response that consists of one list", () => {
  test("is split into short lists with the same items in order, for any chunking", async () => {
    const pieces = fc.integer({ min: 1, max: 200 });
    await fc.assert(
      fc.property(items, pieces, pieces, (all, pieceBytes, batchBytes) => {
        const { lists, isComplete } = splitResponse(encodeResponse(all), { pieceBytes, batchBytes });
        expect(isComplete).toBe(true);
        expect(itemsIn(lists)).toEqual(all.map((item) => item.toString("hex")));
        for (const list of lists) expect(list.length).toBeLessThan(batchBytes + 60 + 4 * headerBytes);
      }),
      { numRuns: 200 },
    );
  });

  test("is never split between a key and its value", () => {
    const all = Array.from({ length: 40 }, (_, index) => Buffer.from(`item ${index}`));
    const { lists } = splitResponse(encodeResponse(all), { elementsPerEntry: 2, batchBytes: 30 });
    expect(lists.length).toBeGreaterThan(10);
    const entries = lists.flatMap((list) => Array.from(new FramedEntries(list), ({ key, value }) => `${key}=${value}`));
    expect(entries).toHaveLength(20);
    expect(entries.at(-1)).toBe("item 38=item 39");
  });

  test("is incomplete when truncated, and throws only MalformedError when corrupted", async () => {
    await fc.assert(
      fc.property(items, fc.nat(), fc.integer({ min: 1, max: 255 }), (all, somewhere, mask) => {
        const response = encodeResponse(all);
        const at = somewhere % response.length;
        expect(splitResponse(response.subarray(0, at)).isComplete).toBe(false);
        response[at] = (response[at] ?? 0) ^ mask;
        try {
          itemsIn(splitResponse(response).lists);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedError);
        }
      }),
      { numRuns: 300 },
    );
  });

  test("throws the engine's exception if the member sends one instead", () => {
    const code = Buffer.alloc(4);
    const holder = [code, Buffer.from("java.lang.IllegalStateException"), Buffer.from("no"), nothing];
    const inner = holder.map((content) => ({ flags: 0, content }));
    const response = encodeFrames([head(0), begin, begin, ...inner, end, end]);
    expect(() => splitResponse(response)).toThrow(new EngineError("IllegalStateException", "no"));
  });

  test("is rejected if an item exceeds the size limit", () => {
    expect(() => splitResponse(encodeResponse([Buffer.alloc(2_000)]))).toThrow(" 2006 ");
  });
});
