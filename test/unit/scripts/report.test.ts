import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { slowestFiles, writeReport } from "../../../scripts/test/report.ts";
import type { FileResult } from "../../../scripts/test/results.ts";

const files: FileResult[] = [
  { file: "b.test.ts", seconds: 30, engines: "4.5.4", tests: [{ name: "forms", passed: false, seconds: 20 }] },
  { file: "c.test.ts", seconds: 1, tests: [{ name: "parses", passed: true, seconds: 1 }] },
  { file: "a.test.ts", seconds: 90, tests: [{ name: "scales", passed: true, seconds: 80 }] },
];

test("a report names the commit, the failed tests and each file's result", () => {
  const directory = mkdtempSync(join(tmpdir(), "jet-report-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const run = { task: "test:full", commit: "abc1234", startedAt: new Date(0), files };
  const path = writeReport(run, join(directory, "reports"));
  const page = readFileSync(path, "utf8");
  expect(page).toContain("# test:full at abc1234");
  expect(page).toContain("2 passed, 1 failed");
  expect(page).toContain("- `b.test.ts`: forms");
  expect(page).toContain("| b.test.ts | 4.5.4 | 0 passed, 1 failed | 30 |");
  expect(JSON.parse(readFileSync(path.replace(/md$/, "json"), "utf8"))).toMatchObject({ commit: "abc1234", files });
});

test("the slowest files come first", () => {
  expect(slowestFiles(files, 2)).toEqual(["    90.0 s  a.test.ts", "    30.0 s  b.test.ts (4.5.4)"]);
});
