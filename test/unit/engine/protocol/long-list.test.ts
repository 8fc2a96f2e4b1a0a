import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { EngineError, MalformedError } from "../../../../src/engine/protocol/errors.ts";
import { encodeFrames, flag, headerBytes, offset } from "../../../../src/engine/protocol/frames.ts";
import { ListSplitter } from "../../../../src/engine/protocol/list-splitter.ts";
import { FramedEntries } from "../../../../src/engine/protocol/raw-entries.ts";

const question = { type: 0x030800, read: () => undefined };
const nothing = Buffer.alloc(0);
const begin = { flags: flag.structBegin, content: nothing };
const end = { flags: flag.structEnd, content: nothing };

function head(type = question.type + 1) {
  const content = Buffer.alloc(offset.responseFixed);
  content.writeInt32LE(type);
  return { flags: flag.unfragmented, content };
}

const answerOf = (items: readonly Buffer[]) =>
  encodeFrames([head(), begin, ...items.map((content) => ({ flags: 0, content })), end]);

/** The lists that come of an answer that arrives in pieces of so many bytes. */
function listsOf(answer: Buffer, { pieceBytes = 7, batchBytes = 100, valueBytes = 1_000, together = 1 as 1 | 2 } = {}) {
  const reader = new ListSplitter(question, { batchBytes, valueBytes }, together);
  const lists: Buffer[] = [];
  for (let at = 0; at < answer.length; at += pieceBytes) {
    // As from a socket: the memory of a piece is written to again.
    const piece = Buffer.from(answer.subarray(at, at + pieceBytes));
    lists.push(...reader.push(piece));
    piece.fill(0xdb);
  }
  return { lists, isOver: reader.isOver };
}

const itemsIn = (lists: readonly Buffer[]) =>
  lists.flatMap((list) => Array.from(new FramedEntries(list, false), ({ value }) => value.toString("hex")));

const items = fc.array(
  fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes)),
  { maxLength: 40 },
);

describe("an answer that is one list", () => {
  test("is given as short lists with the same items in their order, however it arrives", () => {
    const pieces = fc.integer({ min: 1, max: 200 });
    fc.assert(
      fc.property(items, pieces, pieces, (all, pieceBytes, batchBytes) => {
        const { lists, isOver } = listsOf(answerOf(all), { pieceBytes, batchBytes });
        expect(isOver).toBe(true);
        expect(itemsIn(lists)).toEqual(all.map((item) => item.toString("hex")));
        for (const list of lists) expect(list.length).toBeLessThan(batchBytes + 60 + 4 * headerBytes);
      }),
      { numRuns: 200 },
    );
  });

  test("never has a key in one short list and its value in the next", () => {
    const all = Array.from({ length: 40 }, (_, index) => Buffer.from(`item ${index}`));
    const { lists } = listsOf(answerOf(all), { together: 2, batchBytes: 30 });
    expect(lists.length).toBeGreaterThan(10);
    const entries = lists.flatMap((list) => Array.from(new FramedEntries(list), ({ key, value }) => `${key}=${value}`));
    expect(entries).toHaveLength(20);
    expect(entries.at(-1)).toBe("item 38=item 39");
  });

  test("is not over when it is cut off, and foreign bytes are no other error than a malformed answer", () => {
    fc.assert(
      fc.property(items, fc.nat(), fc.integer({ min: 1, max: 255 }), (all, somewhere, mask) => {
        const answer = answerOf(all);
        const at = somewhere % answer.length;
        expect(listsOf(answer.subarray(0, at)).isOver).toBe(false);
        answer[at] = (answer[at] ?? 0) ^ mask;
        try {
          itemsIn(listsOf(answer).lists);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedError);
        }
      }),
      { numRuns: 300 },
    );
  });

  test("may be the engine's exception instead", () => {
    const code = Buffer.alloc(4);
    const holder = [code, Buffer.from("java.lang.IllegalStateException"), Buffer.from("no"), nothing];
    const inner = holder.map((content) => ({ flags: 0, content }));
    const answer = encodeFrames([head(0), begin, begin, ...inner, end, end]);
    expect(() => listsOf(answer)).toThrow(new EngineError("IllegalStateException", "no"));
  });

  test("has no item larger than it may be", () => {
    expect(() => listsOf(answerOf([Buffer.alloc(2_000)]))).toThrow(" 2006 ");
  });
});
