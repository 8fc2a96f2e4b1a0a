import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inNetworkNamespace } from "../isolated.ts";
import { command, StageFailed } from "../stages.ts";
import { balancedShares } from "./durations.ts";
import { countTests, type FileResult, readReport } from "./results.ts";
import type { Suite } from "./tiers.ts";

export interface SuiteOptions {
  readonly files: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  readonly timeoutMillis: number;
  /** Runs Vitest in its own network namespace, without access to the outside. */
  readonly isolated?: boolean;
  /** How many Vitest processes share the files. The default is one. */
  readonly processes?: number;
}

export interface SuiteRun {
  readonly files: readonly FileResult[];
  /** Set if a test failed, or if Vitest was stopped, timed out or crashed. */
  readonly failure: StageFailed | undefined;
}

/** Runs files of one project of `vitest.config.ts`. @returns the results so far even if the run failed. */
export async function runSuite(suite: Suite, options: SuiteOptions): Promise<SuiteRun> {
  const shares = balancedShares(options.files, options.processes ?? 1);
  const runs = await Promise.all(shares.map((files) => runVitest(suite, { ...options, files })));
  const files = runs.flatMap((run) => run.files);
  return { files, failure: runs.find((run) => run.failure)?.failure ?? failedTests(suite, files) };
}

function failedTests(suite: Suite, files: readonly FileResult[]): StageFailed | undefined {
  const { passed, failed } = countTests(files);
  if (failed > 0) return new StageFailed(`${suite}: ${failed} of ${passed + failed} tests failed, see above`);
  return passed === 0 ? new StageFailed(`${suite}: no test ran`) : undefined;
}

async function runVitest(suite: Suite, options: SuiteOptions): Promise<SuiteRun> {
  const directory = mkdtempSync(join(tmpdir(), "jet-test-"));
  const report = join(directory, "report.json");
  const argv = ["vitest", "run", "--project", suite, ...options.files];
  const env = { ...options.env, JET_TEST_REPORT: report };
  try {
    const failure = await command(options.isolated ? inNetworkNamespace(argv) : argv, {
      ...options,
      env,
      name: suite,
    }).then(() => undefined, asStageFailure);
    const { ended, files } = readReport(report);
    if (!ended) return { files, failure: failure ?? new StageFailed(`${suite}: the tests did not run to their end`) };
    // The caller reports failed tests. Vitest also fails for errors that belong to no test, such as an unhandled
    // rejection.
    return { files, failure: countTests(files).failed === 0 ? failure : undefined };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function asStageFailure(error: unknown): StageFailed {
  if (error instanceof StageFailed) return error;
  throw error;
}
