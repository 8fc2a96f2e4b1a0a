import { createRequire } from "node:module";
import { Fields, type GenericRecord, GenericRecords } from "hazelcast-client";
import { expect, test } from "vitest";
import {
  type CompactLayout,
  compactLayout,
  newSchemaIds,
} from "../../../../src/engine/maps/find-compact-schema-ids.ts";
import type { CompactSchema } from "../../../../src/engine/protocol/messages/compact-schemas.ts";

const require = createRequire(import.meta.url);
const { PositionalObjectDataOutput } = require("hazelcast-client/lib/serialization/ObjectData.js");
const { CompactStreamSerializer } = require("hazelcast-client/lib/serialization/compact/CompactStreamSerializer.js");

/** Serializes the record with the official client. */
function serialize(record: GenericRecord): Buffer {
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

const clientSchema = (record: GenericRecord) => (record as unknown as { getSchema(): ClientSchema }).getSchema();
const schemaId = (record: GenericRecord) => BigInt(clientSchema(record).schemaId.toString());

function toCompactSchema(record: GenericRecord): CompactSchema {
  const { typeName } = clientSchema(record);
  const fields = Array.from(clientSchema(record).getFields(), ({ fieldName: name, kind }) => ({ name, kind }));
  return { typeName, fields };
}

const record = GenericRecords.compact;
const phone = record("phone", { number: Fields.INT32, mobile: Fields.BOOLEAN }, { number: 5, mobile: true });
const otherPhone = record("phone", { number: Fields.INT32 }, { number: 6 });
const city = record("city", { phone: Fields.GENERIC_RECORD, name: Fields.STRING }, { phone: otherPhone, name: "Bern" });
const all = [phone, otherPhone, city];

/** Creates a record with fields of many kinds around the nested records, which follow `textBytes` bytes of text. */
function person(textBytes: number): GenericRecord {
  return record(
    "person",
    {
      age: Fields.INT32,
      tall: Fields.BOOLEAN,
      a: Fields.STRING,
      absent: Fields.GENERIC_RECORD,
      numbers: Fields.ARRAY_OF_INT32,
      phones: Fields.ARRAY_OF_GENERIC_RECORD,
      weight: Fields.NULLABLE_INT16,
      where: Fields.GENERIC_RECORD,
    },
    {
      age: 3,
      tall: false,
      a: "a".repeat(textBytes),
      absent: null,
      numbers: [1, 2],
      phones: [null, phone, phone],
      weight: 2,
      where: city,
    },
  );
}

/** Looks up schemas in rounds, as they are fetched from a member, until no new ID appears. */
function discoverSchemaIds(bytes: Buffer, records: readonly GenericRecord[]): bigint[] {
  const known = new Map<bigint, CompactLayout | undefined>();
  for (let ids = newSchemaIds(bytes, known); ids.size > 0; ids = newSchemaIds(bytes, known)) {
    for (const id of ids) {
      const record = records.find((each) => schemaId(each) === id);
      known.set(id, record && compactLayout(toCompactSchema(record)));
    }
  }
  return [...known].flatMap(([id, layout]) => (layout ? [id] : []));
}

test.each([10, 300, 40_000, 70_000])("finds the schemas of nested values after %d bytes of text", (textBytes) => {
  const whole = person(textBytes);
  const ids = discoverSchemaIds(serialize(whole), [...all, whole]);
  expect(new Set(ids)).toEqual(new Set([whole, ...all].map(schemaId)));
});

test("finds several values among other bytes in one buffer", () => {
  const bytes = Buffer.concat([Buffer.from("key"), serialize(phone), Buffer.alloc(7, 0xff), serialize(city)]);
  expect(new Set(discoverSchemaIds(bytes, all))).toEqual(new Set(all.map(schemaId)));
});

test("tolerates truncated values and bytes that only resemble a value", () => {
  const whole = person(20);
  const bytes = serialize(whole);
  for (let end = 0; end < bytes.length; end += 1) discoverSchemaIds(bytes.subarray(0, end), [...all, whole]);
  for (let at = 16; at + 4 <= bytes.length; at += 1) {
    const wrong = Buffer.from(bytes);
    wrong.fill(0xff, at, at + 4);
    discoverSchemaIds(wrong, [...all, whole]);
  }
  expect(discoverSchemaIds(Buffer.alloc(50, 0xff), all)).toEqual([]);
});
