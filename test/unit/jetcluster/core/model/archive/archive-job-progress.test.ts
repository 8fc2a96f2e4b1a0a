import { describe, expect, test } from "vitest";
import {
  formatProgress,
  readProgress,
} from "../../../../../../src/jetcluster/core/model/archive/archive-job-progress.ts";
import { formatDuration, formatSize } from "../../../../../../src/lib/format-numbers.ts";
import { naming } from "../../../../../naming.ts";

const progress = {
  step: "copying",
  entries: 12_000,
  entriesTotal: 48_000,
  bytes: 12_400_000,
  bytesPerSecond: 3_100_000,
  millisLeft: 12_000,
};

describe("the progress that the archive Job reports", () => {
  test("is parsed", () => {
    expect(readProgress(JSON.stringify(progress))).toEqual({ known: true, progress });
    expect(readProgress("{}")).toEqual({ known: true, progress: undefined });
  });

  test("may have fields that this version does not know", () => {
    expect(readProgress(JSON.stringify({ ...progress, map: "orders" }))).toEqual({ known: true, progress });
  });

  test.each([
    ["no JSON", "<html>", /^Malformed: /],
    ["another object", '{"a":1}', /^Malformed: step$/],
    ["null", "null", /^Malformed: /],
    ["a negative count", JSON.stringify({ ...progress, entries: -1 }), /^Malformed: entries$/],
    ["a count beyond all bounds", JSON.stringify({ ...progress, bytes: 1e300 }), /^Malformed: bytes$/],
    ["a step that is a text", JSON.stringify({ ...progress, step: "x".repeat(33) }), /^Malformed: step$/],
    ["a step with a line break", JSON.stringify({ ...progress, step: "a\nb" }), /^Malformed: step$/],
  ])("is unknown if the response is %s", (_, text, reason) => {
    expect(readProgress(text)).toMatchObject({ known: false, reason: naming(reason) });
  });

  test("is formatted as one sentence", () => {
    const expectedParts = ["copying", "12000", "48000", "12.4 MB", "3.1 MB/s"];
    expect(formatProgress({ known: true, progress })).toEqual(naming(...expectedParts, "12 s"));
    const { millisLeft: _, ...withoutEstimate } = progress;
    expect(formatProgress({ known: true, progress: withoutEstimate })).toEqual(naming(...expectedParts));
    expect(formatProgress({ known: true, progress: withoutEstimate })).not.toMatch(/\b12 s\b|undefined|NaN/);
    expect(formatProgress({ known: false, reason: "NoAnswer: x" })).toContain("NoAnswer: x");
    expect(formatProgress({ known: true, progress: undefined })).toBeUndefined();
    expect(formatProgress(undefined)).toBeUndefined();
  });
});

describe("formatting of sizes and durations", () => {
  test.each([
    [0, "0 bytes"],
    [999, "999 bytes"],
    [1_000, "1 kB"],
    [12_449, "12.4 kB"],
    [999_600, "1 MB"],
    [208_000_000, "208 MB"],
    [20e9, "20 GB"],
    [3e18, "3000 PB"],
  ])("%d bytes are %s", (bytes, text) => expect(formatSize(bytes)).toBe(text));

  test.each([
    [0, "1 s"],
    [40.4, "40 s"],
    [99.9, "100 s"],
    [100, "2 min"],
    [5_999, "100 min"],
    [12_600, "3.5 h"],
  ])("%d seconds are %s", (seconds, text) => expect(formatDuration(seconds)).toBe(text));
});
