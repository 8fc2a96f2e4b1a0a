import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { JobFacts, Observation, UnconfirmedJobs } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { type Case, now, observe } from "../observation-fixture.ts";

/** What an operator that has just started knows of jobs, beside what status says of them. */
const jobs: readonly Partial<JobFacts>[] = [
  { id: "a", name: "payments", status: "RUNNING", protected: true, quorum: 2 },
  { id: "b", name: "big", status: "RUNNING", completeness: whole("Complete") },
  { id: "c", name: "rest", status: "SUSPENDED", suspension: "" },
  { id: "d", status: "COMPLETED" },
];
const heard: UnconfirmedJobs = {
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

function statusFor(about: Case, seen: Partial<Observation> = {}): JetClusterStatus {
  const observation = { ...observe(about), ...seen };
  return buildStatus(assess(observation, plan(observation)));
}

const before = statusFor({ size: 3, jobs });
const afterRestart = (unconfirmed: UnconfirmedJobs) =>
  statusFor({ size: 3, status: before }, { jobs: { known: false, reason: "no second answer yet", unconfirmed } });
const healthOf = ({ conditions }: JetClusterStatus) => {
  const found = conditions?.find(({ type }) => type === "JobsHealthy");
  return `${found?.status} ${found?.reason}`;
};

test("nothing in status moves before the jobs were listed twice, where the first list has just what status says", () => {
  expect(healthOf(before)).toBe("True JobsRunning");
  expect(afterRestart(heard)).toEqual(before);
});

test.each<[string, UnconfirmedJobs]>([
  ["a job is missing", { ...heard, jobs: heard.jobs.slice(1) }],
  ["a job is there that was not", { ...heard, jobs: [...heard.jobs, { id: "e", status: "RUNNING" }] }],
  ["a job does not run", { ...heard, jobs: heard.jobs.map(({ id }) => ({ id, status: "NOT_RUNNING" })) }],
  ["another cluster answers", { ...heard, clusterId: "other" }],
])("what status says of jobs is not kept where the first list contradicts it: %s", (_, unconfirmed) => {
  const status = afterRestart(unconfirmed);
  expect(healthOf(status)).toBe("Unknown JobsUnknown");
  expect(status.jobsSummary).toBeUndefined();
});

const unchecked = (since: number, status: JobFacts["status"] = "RUNNING"): readonly Partial<JobFacts>[] => [
  { id: "b", status, completeness: { kind: "Unchecked", chunks: 1_900, why: "not compared yet", since } },
];

test.each(["Complete", "Incomplete"] as const)(
  "snapshots that were found %s stay so until they are compared again",
  (kind) => {
    const known = statusFor({ size: 3, jobs: [{ id: "b", completeness: whole(kind) }] });
    expect(known.jobs?.[0]?.snapshot?.state).toBe(kind);
    expect(statusFor({ size: 3, status: known, jobs: unchecked(now - 1_000) })).toEqual(known);
    expect(healthOf(statusFor({ size: 3, status: known, jobs: unchecked(now - 3_600_000) }))).toBe(
      "Unknown SnapshotUnchecked",
    );
  },
);

test("a job that was suspended with a loss has it for good", () => {
  const lost = statusFor({
    size: 3,
    jobs: [{ id: "b", status: "SUSPENDED", suspension: "", completeness: whole("Incomplete") }],
  });
  const later = statusFor({ size: 3, status: lost, jobs: unchecked(now - 3_600_000, "SUSPENDED") });
  expect(healthOf(later)).toBe("False SnapshotIncomplete");
});

test("while a StatefulSet is made again that was deleted without its pods, nothing is said of 0 members", () => {
  const whole = statusFor({ size: 3 });
  const status = statusFor({ size: 3, status: whole }, { statefulSet: undefined });
  expect(status).toMatchObject({ replicas: 3, readyMembers: 3 });
  const said = (type: string) => status.conditions?.find((condition) => condition.type === type);
  for (const type of ["SingleView", "PartitionsSafe", "QuorumMet"]) expect(said(type)?.status).toBe("True");
  expect(said("Ready")).toMatchObject({ status: "False", reason: "Reconciling" });
  expect(said("Ready")?.message).toMatch(/\b3\b/);
});
