import { expect, test } from "vitest";
import {
  type JobTransitions,
  withTransitionTimes,
} from "../../../../../src/jetcluster/controller/observe/track-job-transition-times.ts";
import type { JobFacts, JobsFacts } from "../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";

/**
 * Builds the facts for one job. The times below come from a clock that starts with the process, like the operator's,
 * and must not be compared with the observation's time.
 */
const facts = (status: JobFacts["status"]): JobsFacts => ({
  known: true,
  clusterId: "c",
  jobs: [{ id: "b", status } as JobFacts],
});

test("reports how long a job has been taking its final snapshot, and how long it has made no progress", () => {
  const transitions: JobTransitions = new Map();
  const transitionAt = (status: JobFacts["status"], at: number, stored?: number) => {
    const now = withTransitionTimes(
      facts(status),
      transitions,
      new Map(stored === undefined ? [] : [["b", stored]]),
      at,
    );
    return now.known ? now.jobs[0]?.transition : undefined;
  };
  expect(transitionAt("RUNNING", 1_000)).toBeUndefined();
  expect(transitionAt("COMPLETING", 2_000, 5)).toEqual({ forMillis: 0, idleMillis: 0 });
  expect(transitionAt("COMPLETING", 12_000, 6)).toEqual({ forMillis: 10_000, idleMillis: 10_000 });
  expect(transitionAt("COMPLETING", 22_000, 7), "it gets on").toEqual({ forMillis: 20_000, idleMillis: 0 });
  expect(transitionAt("COMPLETING", 32_000), "no member reported its progress").toEqual({
    forMillis: 30_000,
    idleMillis: 0,
  });
  expect(transitionAt("SUSPENDED", 33_000)).toBeUndefined();
  expect(transitionAt("STARTING", 40_000)).toEqual({ forMillis: 0, idleMillis: 0 });
  expect(transitionAt("STARTING", 50_000)).toEqual({ forMillis: 10_000, idleMillis: 10_000 });
});
