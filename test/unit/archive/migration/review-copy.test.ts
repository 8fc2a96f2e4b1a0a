import { expect, test } from "vitest";
import { findWarnings, type SourceCopy } from "../../../../src/archive/migration/review-copy.ts";
import { naming } from "../../../naming.ts";

test("warns about changed maps, large snapshots, serialization settings and lite members", async () => {
  const copy = {
    maps: { size: async () => 2 },
    source: {
      version: "5.3.8",
      liteMembers: 1,
      config: "<byte-order>BIG_ENDIAN</byte-order><enable-compression>true</enable-compression>",
    },
    manifest: {
      jobs: [
        { id: "1", name: "small" },
        { id: "2", name: "totals" },
      ],
      maps: [
        { kind: "user", name: "prices", entries: 2 },
        { kind: "user", name: "orders", entries: 1 },
        { kind: "snapshot", name: "__jet.snapshot.1.0", bytes: 1_000 },
        { kind: "snapshot", name: "__jet.snapshot.2.1", bytes: 200_000 },
      ],
    },
  } as unknown as SourceCopy;
  expect(await findWarnings(copy)).toEqual(
    [/: orders$/, /: totals$/, /: enable-compression$/, /lite/].map((each) => naming(each)),
  );
});
