import { expect, test } from "vitest";
import { parseHeapMetrics } from "../../../../src/engine/metrics/parse-heap-metrics.ts";
import { metricsBlob } from "./metrics-blob-fixture.ts";

test("the heap of a client is not added to that of its member", () => {
  const own = ["maxMemory", "usedMemory"].map((metric) => ({ prefix: "runtime", metric, subject: "a", value: 100 }));
  const ofClient = own.map((each) => ({ ...each, tag: "client" }));
  expect(parseHeapMetrics(metricsBlob([...own, ...ofClient]))).toMatchObject({ maxBytes: 100, usedBytes: 100 });
});
