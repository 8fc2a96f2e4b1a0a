/** Runs the dashboard's end-to-end test with screenshots, and replaces the picture in the README with a new one. */

import { copyFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { readmePictureName } from "../test/browser/screenshots.ts";
import { command, runStages, StageFailed } from "./stages.ts";

const repository = join(import.meta.dirname, "..");
const screenshots = join(repository, "test-reports/screenshots");
const picture = join(repository, "docs/images/dashboard.png");

process.env["JET_TEST_SCREENSHOTS"] = screenshots;
const test = ["node", "scripts/test.ts", "test:e2e", "test/e2e/dashboard.test.ts"];

try {
  await runStages([{ name: "the dashboard on a real cluster", run: () => command(test) }]);
  mkdirSync(dirname(picture), { recursive: true });
  copyFileSync(join(screenshots, readmePictureName), picture);
  console.log(`Updated ${picture}. Pictures of all pages are in ${screenshots}.`);
} catch (error) {
  if (!(error instanceof StageFailed)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
