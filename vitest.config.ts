import process from "node:process";
import { defineConfig } from "vitest/config";
import { FileReporter } from "./scripts/test/file-reporter.ts";
import { SlowFilesFirst } from "./scripts/test/sequencer.ts";

/** By default two end-to-end files run at a time, each in its own cluster. `JET_CLUSTER` selects a single cluster. */
const { JET_CLUSTER: onlyCluster, JET_TEST_LANES: lanes = "2" } = process.env;

/** Set by scripts/test/suites.ts: the file that receives the results. */
const { JET_TEST_REPORT: report } = process.env;

const cpuBoundSettings = {
  // Vite turns each use of an import into a getter call, which slows these tests down.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // Loading the modules for each file takes longer than the tests. A test must therefore undo its changes to global state.
  isolate: false,
  maxWorkers: "100%",
  hookTimeout: 120_000,
};

export default defineConfig({
  test: {
    reporters: ["default", ...(report === undefined ? [] : [new FileReporter(report)])],
    sequence: { sequencer: SlowFilesFirst },
    projects: [
      {
        test: {
          ...cpuBoundSettings,
          name: "unit",
          include: ["test/unit/**/*.test.ts"],
          setupFiles: ["test/unit/property-seed.ts"],
          testTimeout: 120_000,
        },
      },
      { test: { ...cpuBoundSettings, name: "sim", include: ["test/sim/**/*.test.ts"], testTimeout: 900_000 } },
      {
        test: {
          name: "integration",
          include: ["test/integration/**/*.test.ts"],
          // This exceeds all waits inside a test, because a test that times out keeps running and takes the
          // addresses of the next one.
          testTimeout: 600_000,
          hookTimeout: 600_000,
          fileParallelism: false,
        },
      },
      {
        test: {
          name: "e2e",
          include: ["test/e2e/**/*.test.ts"],
          testTimeout: 600_000,
          // A hook may have to build images first.
          hookTimeout: 900_000,
          setupFiles: ["test/e2e/support/kubernetes/lane.ts", "test/e2e/support/kubernetes/failure-logs.ts"],
          maxWorkers: onlyCluster === undefined ? Number(lanes) : 1,
        },
      },
    ],
  },
});
