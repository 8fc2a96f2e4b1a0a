import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type FinishedFile, fileResult } from "../../../scripts/test/file-reporter.ts";
import { countLine, readReport } from "../../../scripts/test/results.ts";

function file(states: readonly string[], ...errors: string[]): FinishedFile {
  const tests = states.map((state, order) => ({
    fullName: `group > test ${order}`,
    result: () => ({ state }),
    diagnostic: () => ({ duration: 1_500 }),
  }));
  return {
    relativeModuleId: "test/some.test.ts",
    children: { allTests: () => tests },
    diagnostic: () => ({ duration: 9_000 }),
    errors: () => errors.map((message) => ({ message })),
  } as unknown as FinishedFile;
}

test("passed and failed tests are counted", () => {
  const result = fileResult(file(["passed", "failed", "passed"]));
  expect(countLine([result])).toBe("2 passed, 1 failed");
  expect(result).toMatchObject({ file: "test/some.test.ts", seconds: 9 });
  expect(result.tests[0]).toEqual({ name: "group test 0", passed: true, seconds: 1.5 });
});

test.each(["skipped", "pending"])("a %s test counts as failed, because every test must run", (state) => {
  expect(countLine([fileResult(file(["passed", state]))])).toBe("1 passed, 1 failed");
});

test("a file that failed outside its tests counts as a failed test, with its message", () => {
  const failed = { name: "no such module", passed: false, seconds: 0 };
  expect(fileResult(file([], "no such module")).tests).toEqual([failed]);
});

const directory = mkdtempSync(join(tmpdir(), "counts-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("a run without a report has not ended, and an interrupted run keeps the files that finished", () => {
  const path = join(directory, "report.json");
  expect(readReport(path)).toEqual({ ended: false, files: [] });
  const report = { ended: false, files: [fileResult(file(["passed"]))] };
  writeFileSync(path, JSON.stringify(report));
  expect(readReport(path)).toEqual(report);
});
