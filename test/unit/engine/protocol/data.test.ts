import { createRequire } from "node:module";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { partitionForKey, serializeLong } from "../../../../src/engine/protocol/serialization.ts";

const require = createRequire(import.meta.url);
const { HeapData } = require("hazelcast-client/lib/serialization/HeapData.js");
const positive = (hash: number) => (hash === -0x8000_0000 ? 0 : Math.abs(hash));

describe("a job id as a map's key", () => {
  test("is a Java Long without a hash of its own", () => {
    expect(serializeLong(1n).toString("hex")).toBe("00000000fffffff80000000000000001");
    expect(serializeLong(-1n).toString("hex")).toBe("00000000fffffff8ffffffffffffffff");
  });

  test("lives in the partition that the official client would ask", () => {
    fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (id) => {
        const key = serializeLong(id);
        expect(partitionForKey(key, 271)).toBe(positive(new HeapData(key).getPartitionHash()) % 271);
      }),
    );
  });

  test("and so do keys of any length", () => {
    fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 40 }), (payload) => {
        const key = Buffer.concat([Buffer.from("00000000fffffff5", "hex"), payload]);
        expect(partitionForKey(key, 5_000)).toBe(positive(new HeapData(key).getPartitionHash()) % 5_000);
      }),
    );
  });
});
