import { describe, expect, test } from "vitest";
import { summarizeJobFailure } from "../../../../../../src/engine/jobs/summarize-job-failure.ts";
import type { JobFacts } from "../../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { hasDamagedSnapshot } from "../../../../../../src/jetcluster/core/model/jobs/job-status-queries.ts";
import { damagedSnapshotError, observe } from "../../observation-fixture.ts";

function isDamaged(job: Partial<JobFacts>): boolean {
  const { jobs } = observe({ jobs: [job] });
  return jobs?.known === true && jobs.jobs.some(hasDamagedSnapshot);
}

/** Returns the results for a job that this exception suspended, and for a job that it failed. */
function resultsFor(exception: string): boolean[] {
  return [
    isDamaged({ status: "SUSPENDED", suspension: summarizeJobFailure(`Execution failure:\n${exception}`) }),
    isDamaged({ status: "FAILED", failure: summarizeJobFailure(exception) }),
  ];
}

const execution = "execution 0f3c-1a2b-3c41-0001";
const map = "__jet.snapshot.0f3c-1a2b-3c40-0001.0";
const longName = "payments-".repeat(9);
const unableToRestore = `Unable to restore the state for job 'payments', ${execution}.`;

const missingEntries = (job: string) =>
  `State for job '${job}', ${execution} in IMap '${map}' is corrupted: it should have 1,300 entries, but has 1,299`;

const damagedExport = (name: string) =>
  `snapshot "${name}" in IMap __jet.exportedSnapshot.${name} (0 entries) is damaged. ${unableToRestore}`;

describe("hasDamagedSnapshot", () => {
  test.each([
    ["missing entries", missingEntries("payments")],
    ["missing entries of a job with a long name", missingEntries(longName)],
    ["an automatic snapshot", `snapshot with ID 3 in IMap ${map} (12 entries) is damaged. ${unableToRestore}`],
    ["an exported snapshot", damagedExport("before-upgrade")],
    ["an exported snapshot with a long name", damagedExport(longName)],
    ["an automatic snapshot on Jet 4.5", `snapshot with ID 3 doesn't exist or is damaged. ${unableToRestore}`],
    ["an exported snapshot on Jet 4.5", `snapshot "before-upgrade" doesn't exist or is damaged. ${unableToRestore}`],
  ])("recognizes the engine's message about %s", (_, message) => {
    expect(resultsFor(`com.hazelcast.jet.JetException: ${message}`)).toEqual([true, true]);
  });

  test.each([
    "the file orders.csv is corrupted",
    "parcel 17 is damaged",
    "the price snapshot is damaged",
    "State for job applicant 17 is missing",
  ])("ignores the job's own exception: %s", (message) => {
    expect(resultsFor(`java.io.IOException: ${message}`)).toEqual([false, false]);
  });

  test("ignores the error of a job that runs again", () => {
    expect(isDamaged({ status: "RUNNING", suspension: damagedSnapshotError })).toBe(false);
  });
});
