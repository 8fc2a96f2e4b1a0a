import process from "node:process";
import { defineConfig } from "vitest/config";
import { FileReporter } from "./scripts/test/file-reporter.ts";
import { SlowFilesFirst } from "./scripts/test/sequencer.ts";

/** A developer's choice of one cluster; else two files run at a time, or three, each in a cluster of its own. */
const { JET_CLUSTER: onlyCluster, JET_TEST_LANES: lanes = "2" } = process.env;

/** Set by scripts/test/suites.ts: where to leave what each file showed. */
const { JET_TEST_REPORT: report } = process.env;

export default defineConfig({
  test: {
    reporters: ["default", ...(report === undefined ? [] : [new FileReporter(report)])],
    sequence: { sequencer: SlowFilesFirst },
    projects: [
      {
        test: {
          ...{ name: "unit", include: ["test/unit/**/*.test.ts"], maxWorkers: "100%" },
          ...{ testTimeout: 120_000, hookTimeout: 120_000 },
        },
      },
      {
        test: {
          ...{ name: "sim", include: ["test/sim/**/*.test.ts"], maxWorkers: "100%" },
          ...{ testTimeout: 900_000, hookTimeout: 120_000 },
        },
      },
      {
        test: {
          name: "integration",
          include: ["test/integration/**/*.test.ts"],
          // More than all waits inside: a test that is ended goes on, and takes the addresses of the next.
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
          // A hook may have to make images first.
          hookTimeout: 900_000,
          setupFiles: ["test/e2e/lane.ts"],
          maxWorkers: onlyCluster === undefined ? Number(lanes) : 1,
        },
      },
    ],
  },
});
