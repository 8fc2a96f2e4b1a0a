import { expect, test } from "vitest";
import { formatShortSize, formatSize } from "../../../src/lib/format-numbers.ts";

test.each([
  [0, "0 bytes", "0 B"],
  [999, "999 bytes", "999 B"],
  [2_000, "2 kB", "2.0 kB"],
  [999_600, "1 MB", "1.0 MB"],
  [12_400_000, "12.4 MB", "12 MB"],
  [208e9, "208 GB", "208 GB"],
])("formats %d bytes as %s, or as %s in a table", (bytes, long, short) => {
  expect([formatSize(bytes), formatShortSize(bytes)]).toEqual([long, short]);
});
