import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { run } from "../../cluster/run.ts";
import { operatorImageConfig } from "../../images/operator.ts";
import { naming } from "../../naming.ts";
import { temporaryDirectory } from "../../unit/archive/format/map-file-fixture.ts";
import { runScenarioOnTmpfs } from "./file-system.ts";

const parent = temporaryDirectory();
const program = join(import.meta.dirname, "volume-program.ts");
const freshDirectory = () => mkdtempSync(join(parent, "volume-"));

describe("a full volume", () => {
  test("fails the save with the file's name, keeps the existing archive, and accepts a save once space is free", async () => {
    const result = await runScenarioOnTmpfs<Record<string, unknown>>(freshDirectory(), "full", "size=3m");
    expect(result["tooLarge"]).toMatch(/^ArchiveIoError .*generation-2-\w+\/0000-0\.entries: .*ENOSPC/);
    expect(result["afterwards"]).toEqual(["2 interrupted false", "1 complete true"]);
    expect(result["files"], "the file that did not fit is gone, and its room is free again").toEqual([]);
    expect(result["noManifest"]).toMatch(/^ArchiveIoError .*generation-3-\w+\/manifest\.json: .*ENOSPC/);
    expect(result["afterManifest"]).toEqual(["3 interrupted false", "2 interrupted false", "1 complete true"]);
    expect(result["removed"]).toEqual([3, 2]);
    expect(result["again"]).toBe("done");
    expect(result["end"]).toEqual(["2 complete true", "1 complete true"]);
  }, 120_000);
});

describe("a read-only volume", () => {
  test("fails a save with the path that cannot be written, and can still be verified", async () => {
    const result = await runScenarioOnTmpfs<Record<string, unknown>>(freshDirectory(), "readOnly", "size=8m");
    expect(result["save"]).toMatch(/^ArchiveIoError .*generation-2-\w+: .*EROFS/);
    expect(result["verify"]).toBe(0);
    expect(result["output"]).toEqual([naming(/\b1\b/, " 50 ", "1.0 MB")]);
    expect(result["states"]).toEqual(["1 complete true"]);
  }, 120_000);
});

/** The environment of the operator image. It controls how much memory `free` returns to the operating system. */
const imageEnvironment = Object.fromEntries((operatorImageConfig.Env ?? []).map((line) => line.split("=", 2)));

/** Without a heap limit, the garbage collector releases blocks at unpredictable times. */
const heapLimitFlags = ["--max-semi-space-size=2", "--max-old-space-size=64"];

describe("peak memory", () => {
  test.each([
    { valueBytes: 20_000, megabytes: [16, 48, 96] },
    { valueBytes: 100, megabytes: [16, 48, 96] },
    { valueBytes: 40_000_000, megabytes: [80, 160, 240] },
  ])(
    "for writing, verifying and reading $valueBytes-byte values does not grow with the archive",
    async ({ valueBytes, megabytes }) => {
      const peaks: number[] = [];
      for (const each of megabytes) {
        const size = [String(each * 1e6), String(valueBytes)];
        const argv = [process.execPath, ...heapLimitFlags, program, "memory", freshDirectory(), ...size];
        const result = await run(argv, { timeoutMillis: 300_000, env: imageEnvironment });
        peaks.push((JSON.parse(result) as { peakBytes: number }).peakBytes);
      }
      const [small = 0, medium = 0, large = 0] = peaks;
      const shown = peaks.map((peak) => Math.round(peak / 1e6)).join(", ");
      // Uncollected garbage varies by about 20% between runs, whereas retained data would multiply the peak.
      expect(medium / small, `${shown} MB`).toBeLessThan(1.5);
      expect(large / small, `${shown} MB`).toBeLessThan(1.5);
      expect(large, `${shown} MB`).toBeLessThan(256_000_000);
    },
    400_000,
  );
});
