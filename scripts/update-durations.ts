/** `npm run test:durations`: updates the table that balances parallel tests from the reports in test-reports/. */
import { writeFileSync } from "node:fs";
import process from "node:process";
import { secondsOf, updatedDurations } from "./test/durations.ts";
import { readRuns } from "./test/report.ts";
import { testFiles, tierOf } from "./test/tiers.ts";

const table = "scripts/test/durations.json";
const suites = ["sim", "integration", "e2e"] as const;

// test:full gives the files of the other tiers more seeds and engines than they have before a merge.
const results = readRuns("test-reports").flatMap(({ task, files }) =>
  files.filter(({ file }) => task !== "test:full" || tierOf(file) === "full"),
);
if (results.length === 0) {
  console.error("test-reports/ has no results to use. Run `npm test` or `npm run test:cluster` first.");
  process.exit(2);
}

const durations = updatedDurations(suites.flatMap(testFiles), results);
writeFileSync(table, `${JSON.stringify(durations, undefined, 2)}\n`);
console.log(`Updated ${table}. The files of test:cluster, of which two run at a time, add up to:`);
for (const suite of suites) {
  const files = testFiles(suite).filter((file) => tierOf(file) === "cluster");
  const seconds = files.reduce((sum, file) => sum + secondsOf(file, durations), 0);
  console.log(`${(seconds / 60).toFixed(1).padStart(8)} minutes  ${suite}`);
}
