import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import type { JobFacts, UnconfirmedJobs } from "../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { type Case, now, observe } from "../observation-fixture.ts";

/** Tests how a restarted operator combines its first, unconfirmed job list with the previous status. */
const jobs: readonly Partial<JobFacts>[] = [
  { id: "a", name: "payments", status: "RUNNING", protected: true, quorum: 2 },
  { id: "b", name: "big", status: "RUNNING", completeness: whole("Complete") },
  { id: "c", name: "rest", status: "SUSPENDED", suspension: "" },
  { id: "d", status: "COMPLETED" },
];
const firstList: UnconfirmedJobs = {
  clusterId: "cluster-id",
  jobs: [
    { id: "c", status: "SUSPENDED" },
    { id: "a", status: "RUNNING" },
    { id: "b", status: "RUNNING" },
  ],
};

function whole(kind: "Complete" | "Incomplete"): JobFacts["completeness"] {
  return { kind, chunks: 1_900, emitted: 20_003, stored: kind === "Complete" ? 20_003 : 17_016 };
}

function statusFor(scenario: Case, seen: Partial<Observation> = {}): JetClusterStatus {
  const observation = { ...observe(scenario), ...seen };
  return buildStatus(assess(observation, plan(observation)));
}

const before = statusFor({ size: 3, jobs });
const afterRestart = (unconfirmed: UnconfirmedJobs) =>
  statusFor({ size: 3, status: before }, { jobs: { known: false, reason: "no second answer yet", unconfirmed } });
const jobsHealthSummary = ({ conditions }: JetClusterStatus) => {
  const found = conditions?.find(({ type }) => type === "JobsHealthy");
  return `${found?.status} ${found?.reason}`;
};

test("keeps the status unchanged until the second job list if the first list matches it", () => {
  expect(jobsHealthSummary(before)).toBe("True JobsRunning");
  expect(afterRestart(firstList)).toEqual(before);
});

test.each<[string, UnconfirmedJobs]>([
  ["a job is missing", { ...firstList, jobs: firstList.jobs.slice(1) }],
  ["a job is there that was not", { ...firstList, jobs: [...firstList.jobs, { id: "e", status: "RUNNING" }] }],
  ["a job does not run", { ...firstList, jobs: firstList.jobs.map(({ id }) => ({ id, status: "NOT_RUNNING" })) }],
  ["another cluster answers", { ...firstList, clusterId: "other" }],
])("discards the previous job status if the first list contradicts it: %s", (_, unconfirmed) => {
  const status = afterRestart(unconfirmed);
  expect(jobsHealthSummary(status)).toBe("Unknown JobsUnknown");
  expect(status.jobsSummary).toBeUndefined();
});

const unchecked = (since: number, status: JobFacts["status"] = "RUNNING"): readonly Partial<JobFacts>[] => [
  { id: "b", status, completeness: { kind: "Unchecked", chunks: 1_900, why: "not compared yet", since } },
];

test.each(["Complete", "Incomplete"] as const)(
  "snapshots that were found %s keep that state until they are compared again",
  (kind) => {
    const known = statusFor({ size: 3, jobs: [{ id: "b", completeness: whole(kind) }] });
    expect(known.jobs?.[0]?.snapshot?.state).toBe(kind);
    expect(statusFor({ size: 3, status: known, jobs: unchecked(now - 1_000) })).toEqual(known);
    expect(jobsHealthSummary(statusFor({ size: 3, status: known, jobs: unchecked(now - 3_600_000) }))).toBe(
      "Unknown SnapshotUnchecked",
    );
  },
);

test("a job that was suspended with an incomplete snapshot stays incomplete", () => {
  const lost = statusFor({
    size: 3,
    jobs: [{ id: "b", status: "SUSPENDED", suspension: "", completeness: whole("Incomplete") }],
  });
  const later = statusFor({ size: 3, status: lost, jobs: unchecked(now - 3_600_000, "SUSPENDED") });
  expect(jobsHealthSummary(later)).toBe("False SnapshotIncomplete");
});

test("does not report 0 members while a StatefulSet that was deleted without its pods is recreated", () => {
  const whole = statusFor({ size: 3 });
  const status = statusFor({ size: 3, status: whole }, { statefulSet: undefined });
  expect(status).toMatchObject({ replicas: 3, readyMembers: 3 });
  const findCondition = (type: string) => status.conditions?.find((condition) => condition.type === type);
  for (const type of ["SingleView", "PartitionsSafe", "QuorumMet"]) expect(findCondition(type)?.status).toBe("True");
  expect(findCondition("Ready")).toMatchObject({ status: "False", reason: "Reconciling" });
  expect(findCondition("Ready")?.message).toMatch(/\b3\b/);
});
