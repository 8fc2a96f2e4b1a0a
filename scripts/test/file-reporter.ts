import { writeFileSync } from "node:fs";
import type { Reporter, TestCase, TestModule } from "vitest/node";
import type { FileResult, RunReport } from "./results.ts";

/** The part of a test file's result that is used here. */
export interface FinishedFile {
  readonly relativeModuleId: string;
  readonly children: { allTests(): Iterable<Pick<TestCase, "fullName" | "result" | "diagnostic">> };
  diagnostic(): { readonly duration: number };
  errors(): readonly { readonly message: string }[];
}

/** Writes the results for `readReport` after each test file, so that an interrupted run keeps its results so far. */
export class FileReporter implements Reporter {
  readonly #path: string;
  readonly #files: FileResult[] = [];

  constructor(path: string) {
    this.#path = path;
  }

  /** Prints failures immediately. The default reporter prints them only after all files have finished. */
  onTestCaseResult(test: TestCase): void {
    for (const { message, stack = message, diff = "" } of test.result().errors ?? []) {
      console.error(`failed: ${test.module.relativeModuleId}: ${test.fullName}\n${stack}\n${diff}`);
    }
  }

  onTestModuleEnd(file: TestModule): void {
    // These errors come from the file's setup, so no test result reports them.
    for (const { message, stack = message } of file.errors()) {
      console.error(`failed: ${file.relativeModuleId}\n${stack}`);
    }
    this.#files.push(fileResult(file));
    this.#write(false);
  }

  onTestRunEnd(): void {
    this.#write(true);
  }

  #write(ended: boolean): void {
    writeFileSync(this.#path, JSON.stringify({ ended, files: this.#files } satisfies RunReport));
  }
}

/**
 * Converts the result of a test file. A file that failed as a whole counts as one failed test. A test that did not run
 * also counts as failed, because skipping tests is not allowed.
 */
export function fileResult(ended: FinishedFile): FileResult {
  const tests = [...ended.children.allTests()].map((test) => ({
    name: test.fullName.replaceAll(" > ", " "),
    passed: test.result().state === "passed",
    seconds: (test.diagnostic()?.duration ?? 0) / 1_000,
  }));
  const broken = ended.errors().map(({ message }) => ({ name: message, passed: false, seconds: 0 }));
  const seconds = ended.diagnostic().duration / 1_000;
  return { file: ended.relativeModuleId, seconds, tests: [...tests, ...broken.slice(0, 1)] };
}
