import { describe, expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import type { LedgerJobRecords, WaitingJob } from "../../../../../src/jetcluster/core/ledger/job-record-schemas.ts";
import type { JobFacts } from "../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../../naming.ts";
import { archiveMode, claim, savedArchive } from "../archive-fixture.ts";
import { type Case, formedLedger, now, observe, uuidAt } from "../observation-fixture.ts";

function statusAt(scenario: Case): JetClusterStatus {
  return statusIn(observe({ size: 3, ...scenario }));
}

function statusIn(observation: Observation): JetClusterStatus {
  return buildStatus(assess(observation, plan(observation)));
}

function jobsHealthy(scenario: Case): string {
  const found = statusAt(scenario).conditions?.find((c) => c.type === "JobsHealthy");
  return `${found?.status} ${found?.reason}: ${found?.message}`;
}

const snapshot = { id: 7, startedAt: now - 90_000, endedAt: now - 89_900 };
const suspended = {
  id: "f",
  name: "fixed",
  status: "SUSPENDED" as const,
  suspension: "",
  autoScaling: false,
  snapshot,
};
const waiting: WaitingJob = {
  id: "f",
  name: "fixed",
  by: "MemberLoss",
  size: 3,
  snapshots: [`7@${snapshot.startedAt}`],
};
const settled = { since: new Date(now - 10_000).toISOString(), members: [0, 1, 2].map(uuidAt) };

function withJobRecords(jobs: Partial<LedgerJobRecords>) {
  return formedLedger(3, { jobs: { waiting: [], vanished: [], ...jobs } });
}

describe("JobsHealthy", () => {
  test("names a job that is waiting to be resumed, and what it waits for", () => {
    const scenario: Case = { ledger: withJobRecords({ waiting: [waiting], settled }), jobs: [suspended] };
    expect(jobsHealthy(scenario)).toEqual(
      naming(/^False JobsWaiting: /, "fixed (f)", "2026-01-01T11:59:50.000Z", "60 s", "spec.splitBrain.settleSeconds"),
    );
  });

  test("reports that the user must resume the job if spec.jobs.resume is Manual", () => {
    const spec = { jobs: { resume: "Manual" as const } };
    const scenario: Case = { spec, ledger: withJobRecords({ waiting: [waiting], settled }), jobs: [suspended] };
    expect(jobsHealthy(scenario)).toContain("spec.jobs.resume");
  });

  test("reports how many members a job needs that was suspended in a larger cluster", () => {
    const scenario: Case = {
      ledger: withJobRecords({ waiting: [{ ...waiting, size: 7 }], settled }),
      jobs: [suspended],
    };
    expect(jobsHealthy(scenario)).toEqual(naming(/\b4\b/, /\b7\b/, /spec\.replicas\D+5\b/));
  });

  test("leaves the decision to the user if the cause of a suspension is unknown", () => {
    const scenario: Case = { ledger: withJobRecords({ waiting: [{ ...waiting, snapshots: [] }] }), jobs: [suspended] };
    expect(jobsHealthy(scenario)).toMatch(/^False JobsWaiting: .*acknowledge-loss/);
  });

  test.each([
    ["", "Request"],
    ["java.lang.IllegalStateException: no such topic", "Engine"],
  ])("reports in suspendedBy who suspended a job with the cause %j", (suspension, suspendedBy) => {
    expect(statusAt({ jobs: [{ ...suspended, suspension }] }).jobs).toMatchObject([{ suspendedBy }]);
  });

  test("is True for a job that the user suspended", () => {
    expect(jobsHealthy({ jobs: [suspended] })).toMatch(/^True JobsRunning/);
  });

  test.each([
    ["JournalOverflowed", "Up to 131 events"],
    ["OutputLost", "131 records"],
  ] as const)("names a job with the loss %s, also beside another problem", (reason, extent) => {
    const open = [{ jobId: "r", name: "reader", reason, extent: "131", at: new Date(now).toISOString() }];
    const ledger = { ...formedLedger(3), lostRecords: { open, acknowledged: [] } };
    expect(jobsHealthy({ ledger })).toEqual(naming(`False ${reason}: `, "reader (r)", extent));
    expect(jobsHealthy({ ledger, jobs: [{ ...suspended, suspension: "boom" }] })).toEqual(naming("boom", extent));
  });

  test("distinguishes a damaged snapshot from other failures, and quotes the engine's message", () => {
    const damaged = "JetException: State for job 'fixed' is corrupted: it should have 13 entries, but has 12";
    const jobs = (suspension: string) => ({ jobs: [{ ...suspended, suspension }] });
    expect(jobsHealthy(jobs(damaged))).toEqual(naming(/^False SnapshotDamaged: /, "fixed (f)", damaged));
    expect(jobsHealthy(jobs("boom"))).toMatch(/^False JobsNotRunning/);
  });

  test("names a running job that has taken no snapshot for a long time, and the pod to delete", () => {
    const hour = 3_600_000;
    const hangs = (more: Partial<JobFacts>) => jobsHealthy({ size: 3, jobs: [{ ...silent, ...more }] });
    const silent: Partial<JobFacts> = { id: "f", name: "fixed", snapshotsOverdueSince: now - hour };
    expect(hangs({})).toEqual(
      naming(/^False JobsNotRunning: /, "fixed (f)", "RUNNING", "T11:00:00", "kubectl delete pod -n shop orders-0"),
    );
    expect(hangs({ status: "COMPLETING" })).toContain("COMPLETING");
    expect(hangs({ snapshotsOverdueSince: now - 90_000 })).toMatch(/^False (?!.*delete)/);
    expect(hangs({ snapshotsOverdueSince: undefined })).toMatch(/^True/);
  });

  test("is Unknown for a job that has been in transition for a long time", () => {
    const movingFor = (forMillis: number) =>
      jobsHealthy({ jobs: [{ id: "f", status: "COMPLETING", transition: { forMillis, idleMillis: 0 } }] });
    expect(movingFor(5_000)).toMatch(/^True/);
    expect(movingFor(70_000)).toMatch(/^Unknown JobMoving: .*\bf\b/);
  });

  test("quotes the engine's message for a job that failed because of a damaged snapshot", () => {
    const cause = "State for job 'payments' is corrupted";
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z", cause }];
    const scenario: Case = {
      ledger: withJobRecords({ vanished }),
      jobs: [{ id: "v", status: "FAILED", failure: cause }],
    };
    expect(jobsHealthy(scenario)).toContain(`payments (v), ${cause}`);
    expect(statusAt(scenario).jobs).toEqual([{ id: "v", name: "payments", status: "VANISHED", reason: cause }]);
  });

  test("names vanished jobs and how to acknowledge them, even while the job list is unavailable", () => {
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z" }];
    for (const jobs of [[], "asked once"]) {
      const summary = jobsHealthy({ ledger: withJobRecords({ vanished }), jobs });
      expect(summary).toMatch(/^False JobsVanished: .*payments \(v\), .*2026-01-01T11:00:00.000Z/);
      expect(summary).toContain("kubectl annotate");
    }
  });

  test("does not suggest acknowledging a vanished job while a restore would bring it back", () => {
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T12:00:00.000Z" }];
    const archive = { ...savedArchive, jobs: [{ id: "v", ran: true, quorum: 0 }] };
    const summary = jobsHealthy({
      ledger: { ...withJobRecords({ vanished }), archive },
      spec: archiveMode,
      archive: { claim, work: undefined },
    });
    expect(summary).toMatch(/^False JobsVanished: .*StateLost/);
    expect(summary).not.toContain("acknowledge-loss");
  });
});

describe("on the side of a split that is queried for its jobs", () => {
  const split: Case = { size: 3, subclusters: [[0, 1], [2]], spec: { backupCount: 0 } };
  const verdicts = (scenario: Case) =>
    (statusAt({ ...split, ...scenario }).conditions ?? []).flatMap(({ type, status, message }) =>
      ["JobsHealthy", "JobsProtected"].includes(type)
        ? [`${type} ${status}${message.includes("only one side") ? " for other sides" : ""}`]
        : [],
    );

  test("missing jobs make JobsHealthy and JobsProtected Unknown, even if the side has another cluster ID", () => {
    const status = { jobs: [{ id: "v", name: "payments", status: "RUNNING" }] };
    const ledger = formedLedger(3, { clusterId: "before" });
    expect(verdicts({ status, ledger })).toEqual(["JobsHealthy Unknown", "JobsProtected Unknown"]);
    const jobs = [{ id: "v", protected: true }];
    expect(verdicts({ status, ledger, jobs })).toEqual([
      "JobsHealthy Unknown for other sides",
      "JobsProtected Unknown for other sides",
    ]);
  });

  test("the health of a suspended job is Unknown if there are too few partition backups", () => {
    const jobs = [{ ...suspended, protected: true }];
    expect(verdicts({ jobs })).toEqual(["JobsHealthy Unknown", "JobsProtected Unknown for other sides"]);
    expect(verdicts({ jobs, spec: { backupCount: 1 } })).toEqual([
      "JobsHealthy Unknown for other sides",
      "JobsProtected Unknown for other sides",
    ]);
  });

  test("the health of a suspended job without auto-scaling is Unknown, because the cause of its suspension is unknown", () => {
    const jobs = [{ ...suspended, protected: true }];
    const ledger = withJobRecords({ unscaled: { members: [0, 1, 2].map(uuidAt), jobs: ["f"] } });
    const scenario = { jobs, ledger, spec: { backupCount: 1 } };
    expect(verdicts(scenario)).toEqual(["JobsHealthy Unknown", "JobsProtected Unknown for other sides"]);
  });
});

describe("Ready", () => {
  const ready = (scenario: Case) => {
    const found = statusAt(scenario).conditions?.find((c) => c.type === "Ready");
    return `${found?.status} ${found?.reason}`;
  };
  const running = { id: "f", status: "RUNNING" as const, autoScaling: false };

  test("stays True while the only step is to record the running jobs", () => {
    expect(ready({ jobs: [running] })).toBe("True Ready");
  });

  test("is False during that step if another size is desired", () => {
    expect(ready({ jobs: [running], spec: { replicas: 5 } })).toBe("False Reconciling");
  });
});

describe("status.jobs", () => {
  const previousStatus = { jobs: [{ id: "v", name: "payments", status: "RUNNING" }] };
  const reason = expect.any(String);

  test("keeps a missing job until the ledger records it, and for as long as that record exists", () => {
    const unsafe = statusAt({ status: previousStatus, member: { 0: { safe: false } } });
    expect(unsafe.jobs).toEqual([{ id: "v", name: "payments", status: "UNKNOWN", reason }]);
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z" }];
    const withVanishedJob = statusAt({ status: unsafe, ledger: withJobRecords({ vanished }) });
    expect(withVanishedJob.jobs).toEqual([{ id: "v", name: "payments", status: "VANISHED", reason }]);
    const jobsUnknown = statusAt({ status: withVanishedJob, ledger: withJobRecords({ vanished }), jobs: "asked once" });
    expect(jobsUnknown.jobs).toEqual(withVanishedJob.jobs);
    expect(statusAt({ status: jobsUnknown }).jobs).toEqual([]);
  });

  test("keeps a missing job while the cluster ID is not yet recorded", () => {
    const { clusterId: _, ...ledger } = formedLedger(3);
    expect(statusAt({ status: previousStatus, ledger }).jobs).toEqual([
      { id: "v", name: "payments", status: "UNKNOWN", reason },
    ]);
  });

  test("resets a vanished job to UNKNOWN if the ledger was lost, so that it is recorded again", () => {
    const withVanishedJob = { jobs: [{ id: "v", name: "payments", status: "VANISHED", reason: "x" }] };
    const ledger = { kind: "absent" } as const;
    const missing = [{ id: "v", name: "payments", status: "UNKNOWN" }];
    expect(statusAt({ status: withVanishedJob, ledger }).jobs).toEqual(missing);
    expect(statusAt({ status: withVanishedJob, ledger, jobs: "asked once" }).jobs).toEqual(missing);
    const again = plan(observe({ size: 3, status: { jobs: missing } }));
    expect(again).toMatchObject({ effect: { ledger: { jobs: { vanished: [{ id: "v", name: "payments" }] } } } });
  });

  test("keeps the job names while the StatefulSet is gone, so that jobs that do not return are detected", () => {
    const gone: Case = { status: previousStatus, jobs: "no member to ask" };
    expect(statusIn(observe(gone)).jobs).toEqual([{ id: "v", name: "payments", status: "UNKNOWN" }]);
    expect(statusIn(observe({ ...gone, spec: { suspend: true } })).jobs).toBeUndefined();
  });

  test("omits the jobs that a total loss already reports", () => {
    const ledger = formedLedger(3, { loss: { kind: "Total", at: "2026-01-01T11:00:00.000Z", jobs: ["payments (v)"] } });
    expect(statusAt({ status: previousStatus, ledger }).jobs).toEqual([]);
    const since = { jobs: [{ id: "w", status: "RUNNING" }] };
    expect(statusAt({ status: since, ledger }).jobs).toEqual([{ id: "w", status: "UNKNOWN", reason }]);
  });

  test("does not report a job as lost if it may have finished unobserved, because the engine forgets it after a week", () => {
    const day = 86_400_000;
    const listed = (days: number) => ({ ...previousStatus, jobsListedAt: new Date(now - days * day).toISOString() });
    expect(plan(observe({ size: 3, status: listed(5) }))).toMatchObject({
      effect: { ledger: { jobs: { vanished: [{ id: "v" }] } } },
    });
    expect(plan(observe({ size: 3, status: listed(8) })).kind).toBe("done");
    expect(statusAt({ status: listed(8) }).jobs).toEqual([]);
  });

  test("updates jobsListedAt once a day", () => {
    const listedAt = (before?: string) =>
      statusAt({ jobs: [], ...(before !== undefined && { status: { jobsListedAt: before } }) }).jobsListedAt;
    const ago = (hours: number) => new Date(now - hours * 3_600_000).toISOString();
    expect(listedAt()).toBe("2026-01-01T12:00:00Z");
    expect(listedAt(ago(23))).toBe(ago(23));
    expect(listedAt(ago(25))).toBe("2026-01-01T12:00:00Z");
    expect(listedAt(ago(-2))).toBe("2026-01-01T12:00:00Z");
    const jobsUnknown = statusAt({ jobs: "asked once", status: { ...previousStatus, jobsListedAt: ago(200) } });
    expect(jobsUnknown.jobsListedAt).toBe(ago(200));
  });

  test("drops a job that has finished", () => {
    expect(statusAt({ status: previousStatus, jobs: [{ id: "v", status: "COMPLETED" }] }).jobs).toEqual([]);
  });
});

test("hides a password in a job's exception", () => {
  const suspension = "SQLException: no driver for jdbc:postgresql://db/shop?password=yellowbird";
  const shown = JSON.stringify(statusAt({ jobs: [{ status: "SUSPENDED", suspension }] }));
  expect(shown).toContain("SQLException");
  expect(shown).not.toContain("yellowbird");
});
