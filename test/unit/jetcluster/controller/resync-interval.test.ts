import { expect, test } from "vitest";
import { computeResyncInterval } from "../../../../src/jetcluster/controller/resync-interval.ts";
import { jobFacts } from "../../../../src/jetcluster/core/forecast/simulate-jobs.ts";
import type { Observation } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { now, observe } from "../core/observation-fixture.ts";

const minute = 60_000;
const minutesAgo = (minutes: number) => now - minutes * minute;

function withJob(snapshotsOverdueSince?: number, listedAt = now): Observation {
  const job = jobFacts({ id: "1", name: "count", status: "RUNNING" });
  const jobs = [
    {
      ...job,
      keepsState: true,
      autoScaling: true,
      snapshotInterval: 10_000,
      snapshot: undefined,
      snapshotsOverdueSince,
    },
  ];
  return observe({ size: 3, jobs, status: { jobsListedAt: new Date(listedAt).toISOString() } });
}

test.each([
  ["time changes nothing", withJob(), 10],
  ["a job will soon have been without a snapshot for too long", withJob(minutesAgo(29)), 0.5],
  ["the status will change with time alone", withJob(undefined, minutesAgo(24 * 60 - 5)), 2],
])("computes the time until the next resync when %s", (_, observation, minutes) => {
  const status = buildStatus(assess(observation, plan(observation)));
  expect(computeResyncInterval({ ...observation, cluster: { ...observation.cluster, status } }, status)).toBe(
    minutes * minute,
  );
  // The interval stays short while the status in the API server differs from the computed one.
  expect(computeResyncInterval(observation, status)).toBe(minute / 2);
});
