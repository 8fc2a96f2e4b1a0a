import { describe, expect, test } from "vitest";
import { status as statusSchema } from "../../../../../src/api/jetjob/status.ts";
import { type JobBlockReason, jobBlockReasons } from "../../../../../src/api/reasons/job-reasons.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { naming } from "../../../../naming.ts";
import { blockedSituations } from "../blocked-situations.ts";
import { created, deleted, edit, failed, jar, snapshot, unavailable } from "../job-fixture.ts";
import { run, runUntil, settle } from "../run-planner.ts";
import {
  copying,
  edited,
  failing,
  prepared,
  preparing,
  rollingBack,
  stable,
  upgraded,
  verifying,
} from "../situations.ts";

const statusOf = (observation: JobObservation) => statusSchema.parse(buildJobStatus(observation, planJob(observation)));
const published = (observation: JobObservation) => edit(observation, { status: statusOf(observation) });
const blocked = (reason: JobBlockReason) => blockedSituations[reason][0];

/** Returns the phase, followed by the conditions that are True. */
function summarize(observation: JobObservation): string {
  const { phase, conditions = [] } = statusOf(observation);
  return [phase, ...conditions.filter(({ status }) => status === "True").map(({ type }) => type)].join(" ");
}

test.each(Object.entries(blockedSituations))("explains %s", (check, [observation, ...names]) => {
  const { blockedBy = [] } = statusOf(observation);
  expect(blockedBy).toMatchObject([{ check }]);
  expect(Object.values(blockedBy[0] ?? {}).join("\n")).toEqual(naming(...names));
  expect(summarize(observation).includes("Stalled")).toBe(
    jobBlockReasons[check as JobBlockReason]?.resolution === "NeedsUser",
  );
  expect(summarize(observation)).not.toContain("Ready");
});

test("names what each step waits for, so that the text is clear on its own", () => {
  const steps = [...run(edited), ...run(failing), ...Object.values(blockedSituations).map(([one]) => one)];
  const texts = steps.flatMap((observation) => statusOf(observation).rollout?.waitingFor ?? []);
  expect(texts).toContain("the result of the preparation pod");
  expect(texts.filter((text) => /^(its|that|this) /.test(text))).toEqual([]);
});

test("suggests the log of a failed preparation, but not that of a failed copy, whose pod is gone", () => {
  expect(statusOf(blocked("PreparationFailed")).blockedBy?.[0]?.command).toContain("logs");
  expect(blocked("CopyFailed").helpers.map(({ task }) => task)).toEqual(["prepare", "prepare"]);
  expect(statusOf(blocked("CopyFailed")).blockedBy?.[0]).not.toHaveProperty("command");
});

test("a healthy upgrade reports its old job as CANCELED, and only a job that has failed as FAILED", () => {
  const statuses = run(edited).map((observation) => statusOf(observation).jobStatus);
  expect(statuses).toContain("CANCELED");
  expect(statuses).not.toContain("FAILED");
  expect(statusOf(edit(stable, { job: { status: "FAILED", details: undefined } })).jobStatus).toBe("FAILED");
});

describe("the phase and the conditions", () => {
  const deploying = runUntil("wait Verifying", created);
  test.each<readonly [string, JobObservation, string]>([
    ["a new JetJob", created, "Pending Reconciling"],
    ["a missing cluster", blocked("ClusterNotFound"), "Pending Stalled"],
    ["a first revision without a snapshot", deploying, "Deploying Reconciling"],
    ["a first revision that has failed", settle(deploying, { job: failed("boom") }), "Failed Stalled"],
    ["a stable job", stable, "Stable Ready"],
    ["a job that runs during scaling", edit(stable, { cluster: unavailable("Busy") }), "Stable Ready"],
    ["an edit that has not been applied", blocked("EngineUpgradePending"), "Stable Reconciling"],
    ["an upgrade", copying, "Upgrading Reconciling"],
    ["a refused upgrade", blocked("StateWouldBeDropped"), "Upgrading Stalled"],
    ["a rollback", rollingBack, "RollingBack Reconciling"],
    ["a finished rollback", blocked("RolledBack"), "RolledBack Stalled"],
    ["a failed rollback", settle(rollingBack, { helperFailure: "no image" }), "Failed Stalled"],
    ["a suspended job", settle(stable, { spec: { suspend: true } }), "Suspended"],
    ["a stopped cluster", blocked("ClusterStopped"), "Suspended"],
    ["a job that waits for its restart", blocked("JobFailed"), "Restarting Reconciling"],
    ["a completed job", settle(stable, { job: { status: "COMPLETED", details: undefined } }), "Completed"],
    ["a lost job", blocked("StateLost"), "Failed Stalled"],
    ["a damaged snapshot", blocked("SnapshotDamaged"), "Failed Stalled"],
    ["a deletion", edit(stable, { metadata: deleted }), "Deleting Reconciling"],
  ])("describe %s", (_, observation, expected) => expect(summarize(observation)).toBe(expected));

  test("are Unknown while the cluster cannot be queried", () => {
    const status = statusOf(edit(blocked("ClusterUnavailable"), { status: statusOf(stable) }));
    expect(status).toMatchObject({ phase: "Unknown", jobStatus: "UNKNOWN" });
    expect(status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "Unknown" }));
  });

  test.each([
    ["the lock", prepared],
    ["the first snapshot of a job that cannot be rolled back", settle(deploying, { seconds: 611 })],
  ])("become Stalled after ten minutes of waiting for %s", (_, observation) => {
    expect(summarize(edit(published(observation), { seconds: 599 }))).not.toContain("Stalled");
    expect(summarize(edit(published(observation), { seconds: 601 }))).toContain("Stalled");
  });

  test("leave a verification to its own deadline", () => {
    const patient = published(edit(verifying, { spec: { upgrade: { progressDeadlineSeconds: 3_600 } } }));
    expect(summarize(edit(patient, { seconds: 700 }))).toBe("Upgrading Reconciling");
  });

  test("are Ready only at the end of an upgrade, and never during a rollback", () => {
    const isReady = (observation: JobObservation) => summarize(observation).includes("Ready");
    expect(run(edited).filter(isReady)).toEqual([upgraded]);
    expect(run(failing).filter(isReady)).toEqual([]);
  });
});

test("does not change with time or with each snapshot", () => {
  const { stats, ...next } = snapshot(2);
  const after = (seconds: number) =>
    statusOf(
      edit(published(stable), {
        seconds,
        details: { snapshot: { ...next, stats: { ...stats, endedAt: stats.endedAt + seconds * 1_000 } } },
      }),
    );
  expect(after(60)).toEqual(statusOf(stable));
  expect(after(301).lastSnapshot).not.toEqual(statusOf(stable).lastSnapshot);
});

test("requests the lock only while the job is being replaced", () => {
  const orphaned = edit(copying, { metadata: deleted, spec: { deletionPolicy: "Orphan" } });
  for (const one of [prepared, copying, orphaned]) expect(statusOf(one).lockRequest).toBeDefined();
  for (const one of [preparing, verifying, edit(copying, { metadata: deleted })])
    expect(statusOf(one).lockRequest).toBeUndefined();
});

test("lists the revisions, and only the complete copies", () => {
  expect(statusOf(copying).snapshotCopies).toBeUndefined();
  expect(statusOf(upgraded)).toMatchObject({
    revision: 2,
    snapshotCopies: ["fraud.r2"],
    revisions: [{ revision: 2, source: "example.com/fraud:2", startedFrom: "fraud.r2" }, { revision: 1 }],
  });
});

test("says when spec.startFrom has set the state", () => {
  const spec = { startFrom: { empty: true, token: "1" } };
  const replaced = settle(stable, { spec });
  const { stateReplacedAt, revisions } = statusOf(replaced);
  expect(stateReplacedAt).toBe(revisions![0]!.submittedAt);
  expect(statusOf(settle(replaced, { spec: { jar: jar(2) }, seconds: 60 })).stateReplacedAt).toBe(stateReplacedAt);
  const givenUp = settle(runUntil("wait Verifying", stable, { spec }), { job: failed("boom") });
  for (const other of [upgraded, givenUp]) expect(statusOf(other).stateReplacedAt).toBeUndefined();
});

test("fits its schema with very long texts, and leaves out a command that would be cut", () => {
  const text = "\u001b[31m'\"\n😀".repeat(10_000);
  const url = { url: `https://example.com/${"a".repeat(2_000)}`, sha256: "a".repeat(64) };
  const refused = settle(prepared, { engine: { statefulVertices: [text] } });
  const starts = [
    edit(preparing, { helperFailure: text }),
    edit(verifying, { job: failed(text) }),
    edit(stable, { job: failed(text) }),
    edit(created, { spec: { jar: url } }),
    refused,
  ];
  for (const observation of starts.flatMap(run)) expect(() => statusOf(observation)).not.toThrow();
  expect(statusOf(refused).blockedBy?.[0]).not.toHaveProperty("command");
});

test("a suspended job reports an edit that has not been rolled out", () => {
  const message = (observation: JobObservation) => statusOf(observation).conditions?.[0]?.message;
  const suspended = settle(stable, { spec: { suspend: true } });
  expect(message(suspended)).toBe("The job is suspended, because spec.suspend is set.");
  expect(message(settle(suspended, { spec: { jar: jar(2) } }))).toMatch(/A new revision is pending[^,]+$/);
  expect(message(settle(suspended, { spec: { startFrom: { empty: true, token: "1" } } }))).toContain("discarded");
});
