/** Runs the dashboard's end-to-end test with screenshots, and replaces the picture in the README with a new one. */

import { copyFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { readmePictureName } from "../test/browser/screenshots.ts";
import { down, up } from "../test/cluster/cluster.ts";
import { abortOnTerminationSignal, command, StageFailed } from "./stages.ts";

const repository = join(import.meta.dirname, "..");
const screenshots = join(repository, "test-reports/screenshots");
const picture = join(repository, "docs/images/dashboard.png");

const test = ["vitest", "run", "--project=e2e", "--bail=1", "--reporter=verbose", "test/e2e/plugin/dashboard.test.ts"];
const { signal } = abortOnTerminationSignal();

try {
  await up({}, console.log);
  await command(test, { env: { JET_TEST_SCREENSHOTS: screenshots }, signal });
  copyFileSync(join(screenshots, readmePictureName), picture);
  console.log(`Updated ${picture}. Pictures of all pages are in ${screenshots}.`);
} catch (error) {
  if (!(error instanceof StageFailed)) throw error;
  console.error(error.message);
  process.exitCode = 1;
} finally {
  await down({}, console.log);
}
