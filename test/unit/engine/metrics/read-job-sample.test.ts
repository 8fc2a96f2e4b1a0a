import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parseJobSample } from "../../../../src/engine/metrics/read-job-sample.ts";
import { expectParsedOrMalformed } from "../damaged-bytes.ts";

function recordedMetrics(version: string, job: "protected" | "stopped"): Buffer {
  const file = join(import.meta.dirname, "../../../fixtures/engine", version, "jobs.json");
  return Buffer.from(JSON.parse(readFileSync(file, "utf8"))[job].metrics, "base64");
}

describe.each([
  ["4.5.4", "AfterDraining"],
  ["5.5.0", "BeforeDraining"],
  ["5.7.0", "BeforeDraining"],
])("the recorded metrics of %s", (version, queuesMeasured) => {
  const running = recordedMetrics(version, "protected");

  test("have the counts and queues of each processor", () => {
    const sample = parseJobSample(running, version);
    expect(sample).toMatchObject({ executionId: expect.stringMatching(/^[0-9a-f-]{19}$/), queuesMeasured });
    const counters = sample!.processors.filter(({ vertex }) => vertex === "map-stateful-keyed");
    expect(counters.map(({ index }) => index).sort()).toEqual([...counters.keys()]);
    expect(counters.reduce((sum, { received }) => sum + received.get(0)!, 0)).toBeGreaterThan(0);
    expect(counters.some(({ queueCapacity }) => queueCapacity >= 1_024)).toBe(true);
  });

  test("have no lag, because the job has no event time", () => {
    const kinds = parseJobSample(running, version)?.processors.map(({ lag }) => lag.kind);
    expect(new Set(kinds)).toEqual(new Set(["NoWatermark"]));
  });

  test("yield no sample for a suspended job", () => {
    expect(parseJobSample(recordedMetrics(version, "stopped"), version)).toBeUndefined();
  });

  test("are either parsed or reported as malformed when they are damaged", async () => {
    await expectParsedOrMalformed(running, (data) => parseJobSample(data, version));
  });
});
