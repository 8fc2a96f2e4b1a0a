import { createRequire } from "node:module";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { partitionForKey, serializeLong } from "../../../../src/engine/protocol/hazelcast-serialization.ts";

const require = createRequire(import.meta.url);
const { HeapData } = require("hazelcast-client/lib/serialization/HeapData.js");
const positive = (hash: number) => (hash === -0x8000_0000 ? 0 : Math.abs(hash));

describe("a job ID as a map key", () => {
  test("is a Java Long without an explicit partition hash", () => {
    expect(serializeLong(1n).toString("hex")).toBe("00000000fffffff80000000000000001");
    expect(serializeLong(-1n).toString("hex")).toBe("00000000fffffff8ffffffffffffffff");
  });

  test("maps to the same partition as in the official client", async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (id) => {
        const key = serializeLong(id);
        expect(partitionForKey(key, 271)).toBe(positive(new HeapData(key).getPartitionHash()) % 271);
      }),
    );
  });

  test("is partitioned like keys of any length, which also match the official client", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 40 }), (payload) => {
        const key = Buffer.concat([Buffer.from("00000000fffffff5", "hex"), payload]);
        expect(partitionForKey(key, 5_000)).toBe(positive(new HeapData(key).getPartitionHash()) % 5_000);
      }),
    );
  });
});
