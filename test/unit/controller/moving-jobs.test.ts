import { expect, test } from "vitest";
import {
  type JobTransitions,
  withTransitionTimes,
} from "../../../src/jetcluster/controller/observe/job-transitions.ts";
import type { JobFacts, JobsFacts } from "../../../src/jetcluster/core/model/observation.ts";

/** By a clock that began with the process, as the operator's own does: no time of it may be compared with the observation's. */
const facts = (status: JobFacts["status"]): JobsFacts => ({
  ...{ known: true, clusterId: "c" },
  jobs: [{ id: "b", status } as JobFacts],
});

test("a job that takes its last snapshot is told by how long it takes, and how long it has not got on", () => {
  const memory: JobTransitions = new Map();
  const seen = (status: JobFacts["status"], at: number, stored?: number) => {
    const now = withTransitionTimes(facts(status), memory, new Map(stored === undefined ? [] : [["b", stored]]), at);
    return now.known ? now.jobs[0]?.moving : undefined;
  };
  expect(seen("RUNNING", 1_000)).toBeUndefined();
  expect(seen("COMPLETING", 2_000, 5)).toEqual({ forMillis: 0, idleMillis: 0 });
  expect(seen("COMPLETING", 12_000, 5)).toEqual({ forMillis: 10_000, idleMillis: 10_000 });
  expect(seen("COMPLETING", 22_000, 6), "it gets on").toEqual({ forMillis: 20_000, idleMillis: 0 });
  expect(seen("COMPLETING", 32_000), "nobody said how far it is").toEqual({ forMillis: 30_000, idleMillis: 0 });
  expect(seen("SUSPENDED", 33_000)).toBeUndefined();
  expect(seen("STARTING", 40_000)).toEqual({ forMillis: 0, idleMillis: 0 });
  expect(seen("STARTING", 50_000)).toEqual({ forMillis: 10_000, idleMillis: 10_000 });
});
