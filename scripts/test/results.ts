import { existsSync, readFileSync } from "node:fs";

interface TestResult {
  readonly name: string;
  readonly passed: boolean;
  readonly seconds: number;
}

export interface FileResult {
  readonly file: string;
  /** Includes the file's hooks, where cluster tests spend much of their time. */
  readonly seconds: number;
  readonly tests: readonly TestResult[];
  /** The engine versions that the file was configured to use. */
  readonly engines?: string;
}

/** The results of one Vitest process so far. */
export interface RunReport {
  /** False if the process was stopped or crashed before its last file ended. */
  readonly ended: boolean;
  readonly files: readonly FileResult[];
}

/** Reads what `FileReporter` wrote last. There is no file if the run ended before its first test file did. */
export function readReport(path: string): RunReport {
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as RunReport) : { ended: false, files: [] };
}

export function countTests(files: readonly FileResult[]): { readonly passed: number; readonly failed: number } {
  const tests = files.flatMap((file) => file.tests);
  const passed = tests.filter((test) => test.passed).length;
  return { passed, failed: tests.length - passed };
}

/** Returns the summary line that ends every run. */
export function countLine(files: readonly FileResult[]): string {
  const { passed, failed } = countTests(files);
  return `${passed} passed, ${failed} failed`;
}
