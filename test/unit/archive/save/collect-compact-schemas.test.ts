import { expect, test } from "vitest";
import { SchemaCollection } from "../../../../src/archive/save/collect-compact-schemas.ts";
import type { CompactSchema } from "../../../../src/engine/maps/client.ts";

const schemaId = 7n;
const schema: CompactSchema = { typeName: "phone", fields: [{ name: "number", kind: 7 }] };

/** Encodes a key or value as the archive stores it: hash, type ID and payload. */
function serialized(type: number, ...rest: readonly bigint[]): Buffer {
  const bytes = Buffer.alloc(8 + 12 * rest.length);
  bytes.writeInt32BE(type, 4);
  rest.forEach((word, index) => {
    bytes.writeBigInt64BE(word, 8 + 12 * index);
    bytes.writeInt32BE(-55, 16 + 12 * index);
  });
  return bytes;
}

test("finds a schema inside job state after more false schema IDs than the collection remembers", async () => {
  const schemas = new SchemaCollection({ schema: async (id) => (id === schemaId ? schema : undefined) });
  const perBatch = 1_000;
  for (let batch = 0; batch < 55; batch += 1) {
    const first = 1_000_000n + BigInt(batch * perBatch);
    const readings = Array.from({ length: perBatch + 1 }, (_, index) => first + BigInt(index));
    await schemas.add([{ key: serialized(-7), value: serialized(-13, ...readings) }]);
  }
  expect(schemas.all).toEqual([]);
  await schemas.add([{ key: serialized(-7), value: Buffer.concat([serialized(-12), serialized(-55, schemaId)]) }]);
  expect(schemas.all).toEqual([schema]);
});
