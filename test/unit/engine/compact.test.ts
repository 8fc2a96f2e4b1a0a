import { createRequire } from "node:module";
import { Fields, type GenericRecord, GenericRecords } from "hazelcast-client";
import { expect, test } from "vitest";
import { type CompactLayout, compactLayout, newSchemaIds } from "../../../src/engine/maps/compact.ts";
import type { CompactSchema } from "../../../src/engine/protocol/messages/schemas.ts";

const require = createRequire(import.meta.url);
const { PositionalObjectDataOutput } = require("hazelcast-client/lib/serialization/ObjectData.js");
const { CompactStreamSerializer } = require("hazelcast-client/lib/serialization/compact/CompactStreamSerializer.js");

/** Bytes as the official client makes them. */
function serialised(record: GenericRecord): Buffer {
  const serializer = new CompactStreamSerializer({ get: () => ({}) });
  const output = new PositionalObjectDataOutput(undefined, true);
  output.writeInt(0x1234_5678);
  output.writeInt(-55);
  serializer.write(output, record);
  return output.toBuffer();
}

interface ClientSchema {
  readonly typeName: string;
  readonly schemaId: { toString(): string };
  getFields(): Iterable<{ fieldName: string; kind: number }>;
}

const schemaOf = (record: GenericRecord) => (record as unknown as { getSchema(): ClientSchema }).getSchema();
const idOf = (record: GenericRecord) => BigInt(schemaOf(record).schemaId.toString());

function ours(record: GenericRecord): CompactSchema {
  const { typeName } = schemaOf(record);
  const fields = Array.from(schemaOf(record).getFields(), ({ fieldName: name, kind }) => ({ name, kind }));
  return { typeName, fields };
}

const record = GenericRecords.compact;
const phone = record("phone", { number: Fields.INT32, mobile: Fields.BOOLEAN }, { number: 5, mobile: true });
const otherPhone = record("phone", { number: Fields.INT32 }, { number: 6 });
const city = record("city", { phone: Fields.GENERIC_RECORD, name: Fields.STRING }, { phone: otherPhone, name: "Bern" });
const all = [phone, otherPhone, city];

/** With something of every kind around the values that count, and so many bytes of text before them. */
function person(textBytes: number): GenericRecord {
  return record(
    "person",
    {
      age: Fields.INT32,
      tall: Fields.BOOLEAN,
      a: Fields.STRING,
      nobody: Fields.GENERIC_RECORD,
      numbers: Fields.ARRAY_OF_INT32,
      phones: Fields.ARRAY_OF_GENERIC_RECORD,
      weight: Fields.NULLABLE_INT16,
      where: Fields.GENERIC_RECORD,
    },
    {
      ...{ age: 3, tall: false, a: "a".repeat(textBytes), nobody: null, numbers: [1, 2] },
      ...{ phones: [null, phone, phone], weight: 2, where: city },
    },
  );
}

/** As a member learns them: one question after the other, until no id is new. */
function found(bytes: Buffer, records: readonly GenericRecord[]): bigint[] {
  const known = new Map<bigint, CompactLayout | undefined>();
  for (let ids = newSchemaIds(bytes, known); ids.size > 0; ids = newSchemaIds(bytes, known)) {
    for (const id of ids) {
      const record = records.find((each) => idOf(each) === id);
      known.set(id, record && compactLayout(ours(record)));
    }
  }
  return [...known].flatMap(([id, layout]) => (layout ? [id] : []));
}

test.each([10, 300, 40_000, 70_000])(
  "schemas of values within a value are found, after %d bytes of text",
  (textBytes) => {
    const whole = person(textBytes);
    const ids = found(serialised(whole), [...all, whole]);
    expect(new Set(ids)).toEqual(new Set([whole, ...all].map(idOf)));
  },
);

test("several values in one piece, between other bytes, are all found", () => {
  const bytes = Buffer.concat([Buffer.from("key"), serialised(phone), Buffer.alloc(7, 0xff), serialised(city)]);
  expect(new Set(found(bytes, all))).toEqual(new Set(all.map(idOf)));
});

test("bytes that only look like a value, or end within one, do no harm", () => {
  const whole = person(20);
  const bytes = serialised(whole);
  for (let end = 0; end < bytes.length; end += 1) found(bytes.subarray(0, end), [...all, whole]);
  for (let at = 16; at + 4 <= bytes.length; at += 1) {
    const wrong = Buffer.from(bytes);
    wrong.fill(0xff, at, at + 4);
    found(wrong, [...all, whole]);
  }
  expect(found(Buffer.alloc(50, 0xff), all)).toEqual([]);
});
