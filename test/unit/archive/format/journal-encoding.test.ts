import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeJournalParts, encodeJournalPart } from "../../../../src/archive/format/journal-encoding.ts";
import { MalformedError } from "../../../../src/engine/protocol/errors.ts";
import { convertEvent } from "../../../../src/engine/protocol/messages/event-journals.ts";

const part = fc.record({
  partition: fc.nat(),
  firstSequence: fc.bigInt(0n, 2n ** 62n),
  events: fc.array(fc.uint8Array({ minLength: 1 }).map((bytes) => Buffer.from(bytes))),
  replaces: fc.constant(true),
});

test("events keep their numbers wherever a block of the file ends", async () => {
  const property = fc.property(fc.array(part), fc.nat(30), (parts, cut) => {
    const entries = parts.flatMap(encodeJournalPart);
    expect(decodeJournalParts(entries)).toEqual(parts);
    const blocks = [entries.slice(0, cut), entries.slice(cut)];
    expect(blocks.flatMap(decodeJournalParts).flatMap(encodeJournalPart)).toEqual(entries);
  });
  await fc.assert(property, { seed: 1 });
});

const event = Buffer.from(["00000001", "00000001aa", "00000002bbcc", "ffffffff"].join(""), "hex");

test("reads the stored form", () => {
  const key = Buffer.from(["00000005", "0000000000000100", "01"].join(""), "hex");
  expect(decodeJournalParts([{ key, value: event }])).toEqual([
    { partition: 5, firstSequence: 256n, replaces: true, events: [event] },
  ]);
  expect(convertEvent(event, () => Buffer.of(7)).toString("hex")).toBe("0000000100000001070000000107ffffffff");
});

test("rejects every truncated event", () => {
  for (let length = 0; length < event.length; length++) {
    expect(() => convertEvent(event.subarray(0, length), (same) => same)).toThrow(MalformedError);
  }
});
