import { expect, test } from "vitest";
import { SchemaCollection } from "../../../src/archive/save/compact-schemas.ts";
import type { CompactSchema } from "../../../src/engine/maps/client.ts";

const own = 7n;
const schema: CompactSchema = { typeName: "phone", fields: [{ name: "number", kind: 7 }] };

/** As a key or value stands in the archive: hash, type, and what comes next. */
function data(type: number, ...rest: readonly bigint[]): Buffer {
  const bytes = Buffer.alloc(8 + 12 * rest.length);
  bytes.writeInt32BE(type, 4);
  rest.forEach((word, index) => {
    bytes.writeBigInt64BE(word, 8 + 12 * index);
    bytes.writeInt32BE(-55, 16 + 12 * index);
  });
  return bytes;
}

test("after more numbers that look like schemas than are remembered, one in the middle of a job's state is still found", async () => {
  const schemas = new SchemaCollection({ schema: async (id) => (id === own ? schema : undefined) });
  const perBatch = 1_000;
  for (let batch = 0; batch < 55; batch += 1) {
    const first = 1_000_000n + BigInt(batch * perBatch);
    const readings = Array.from({ length: perBatch + 1 }, (_, index) => first + BigInt(index));
    await schemas.add([{ key: data(-7), value: data(-13, ...readings) }]);
  }
  expect(schemas.all).toEqual([]);
  await schemas.add([{ key: data(-7), value: Buffer.concat([data(-12), data(-55, own)]) }]);
  expect(schemas.all).toEqual([schema]);
});
