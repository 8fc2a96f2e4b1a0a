import { describe, expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { LedgerJobRecords, WaitingJob } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import type { JobFacts, Observation } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { type Case, formed, now, observe, uuidOf } from "../observation-fixture.ts";

function statusAt(about: Case): JetClusterStatus {
  return statusIn(observe({ size: 3, ...about }));
}

function statusIn(observation: Observation): JetClusterStatus {
  return buildStatus(assess(observation, plan(observation)));
}

function jobsHealthy(about: Case): string {
  const found = statusAt(about).conditions?.find((c) => c.type === "JobsHealthy");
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
const settled = { since: new Date(now - 10_000).toISOString(), members: [0, 1, 2].map(uuidOf) };

function remembering(jobs: Partial<LedgerJobRecords>) {
  return formed(3, { jobs: { waiting: [], vanished: [], ...jobs } });
}

describe("JobsHealthy", () => {
  test("names a job that waits to go on, and what it waits for", () => {
    const about: Case = { ledger: remembering({ waiting: [waiting], settled }), jobs: [suspended] };
    expect(jobsHealthy(about)).toEqual(
      naming(/^False JobsWaiting: /, "fixed (f)", "2026-01-01T11:59:50.000Z", "60 s", "spec.splitBrain.settleSeconds"),
    );
  });

  test("says that a person must resume it where the spec says so", () => {
    const spec = { jobs: { resume: "Manual" as const } };
    const about: Case = { spec, ledger: remembering({ waiting: [waiting], settled }), jobs: [suspended] };
    expect(jobsHealthy(about)).toContain("spec.jobs.resume");
  });

  test("says how many members a job needs that was suspended in a larger cluster", () => {
    const about: Case = { ledger: remembering({ waiting: [{ ...waiting, size: 7 }], settled }), jobs: [suspended] };
    expect(jobsHealthy(about)).toEqual(naming(/\b4\b/, /\b7\b/, /spec\.replicas\D+5\b/));
  });

  test("leaves it to a person where nobody knows who suspended a job", () => {
    const about: Case = { ledger: remembering({ waiting: [{ ...waiting, snapshots: [] }] }), jobs: [suspended] };
    expect(jobsHealthy(about)).toMatch(/^False JobsWaiting: .*acknowledge-loss/);
  });

  test.each([
    ["", "Request"],
    ["java.lang.IllegalStateException: no such topic", "Engine"],
  ])("says who suspended it, as a program can read it: %j", (suspension, suspendedBy) => {
    expect(statusAt({ jobs: [{ ...suspended, suspension }] }).jobs).toMatchObject([{ suspendedBy }]);
  });

  test("is True for a job that its user suspended", () => {
    expect(jobsHealthy({ jobs: [suspended] })).toMatch(/^True JobsRunning/);
  });

  test("tells a damaged snapshot from other failures, in the engine's words", () => {
    const damaged = "JetException: State for job 'fixed' is corrupted: it should have 13 entries, but has 12";
    const jobs = (suspension: string) => ({ jobs: [{ ...suspended, suspension }] });
    expect(jobsHealthy(jobs(damaged))).toEqual(naming(/^False SnapshotDamaged: /, "fixed (f)", damaged));
    expect(jobsHealthy(jobs("boom"))).toMatch(/^False JobsNotRunning/);
  });

  test("names a job that has long stored no state although it runs, and whose pod to delete", () => {
    const hour = 3_600_000;
    const hangs = (more: Partial<JobFacts>) => jobsHealthy({ size: 3, jobs: [{ ...silent, ...more }] });
    const silent: Partial<JobFacts> = { id: "f", name: "fixed", recordedAt: now - hour };
    expect(hangs({})).toEqual(
      naming(/^False JobsNotRunning: /, "fixed (f)", "RUNNING", "T11:00:00", "kubectl delete pod -n shop orders-0"),
    );
    expect(hangs({ status: "COMPLETING" })).toContain("COMPLETING");
    expect(hangs({ snapshot: { id: 1, startedAt: now - 9_000, endedAt: now - 8_000 } })).toMatch(/^True/);
    expect(hangs({ snapshotInterval: hour })).toMatch(/^True/);
    expect(hangs({ keepsState: false })).toMatch(/^True/);
  });

  test("does not know what becomes of a job that has long been on its way", () => {
    const movingFor = (forMillis: number) =>
      jobsHealthy({ jobs: [{ id: "f", status: "COMPLETING", moving: { forMillis, idleMillis: 0 } }] });
    expect(movingFor(5_000)).toMatch(/^True/);
    expect(movingFor(70_000)).toMatch(/^Unknown JobMoving: .*\bf\b/);
  });

  test("says of a job that failed for a damaged snapshot what the engine says", () => {
    const cause = "State for job 'payments' is corrupted";
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z", cause }];
    const about: Case = { ledger: remembering({ vanished }), jobs: [{ id: "v", status: "FAILED", failure: cause }] };
    expect(jobsHealthy(about)).toContain(`payments (v), ${cause}`);
    expect(statusAt(about).jobs).toEqual([{ id: "v", name: "payments", status: "VANISHED", reason: cause }]);
  });

  test("names vanished jobs, also while the others are unknown, and how to take note of them", () => {
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z" }];
    for (const jobs of [[], "asked once"]) {
      const says = jobsHealthy({ ledger: remembering({ vanished }), jobs });
      expect(says).toMatch(/^False JobsVanished: .*payments \(v\), .*2026-01-01T11:00:00.000Z/);
      expect(says).toContain("kubectl annotate");
    }
  });
});

describe("on the side of a split that is asked for its jobs", () => {
  const split: Case = { size: 3, islands: [[0, 1], [2]], spec: { backupCount: 0 } };
  const verdicts = (about: Case) =>
    (statusAt({ ...split, ...about }).conditions ?? []).flatMap(({ type, status }) =>
      ["JobsHealthy", "JobsProtected"].includes(type) ? [`${type} ${status}`] : [],
    );

  test("jobs that it has lost are neither healthy nor protected, though it counts as another cluster", () => {
    const status = { jobs: [{ id: "v", name: "payments", status: "RUNNING" }] };
    const ledger = formed(3, { clusterId: "before" });
    expect(verdicts({ status, ledger })).toEqual(["JobsHealthy Unknown", "JobsProtected Unknown"]);
    const jobs = [{ id: "v", protected: true }];
    expect(verdicts({ status, ledger, jobs })).toEqual(["JobsHealthy True", "JobsProtected True"]);
  });

  test("nobody knows whether one that is suspended is whole, where backups are too few", () => {
    const jobs = [{ ...suspended, protected: true }];
    expect(verdicts({ jobs })).toEqual(["JobsHealthy Unknown", "JobsProtected True"]);
    expect(verdicts({ jobs, spec: { backupCount: 1 } })).toEqual(["JobsHealthy True", "JobsProtected True"]);
  });

  test("nobody knows who has suspended one that ran without auto-scaling", () => {
    const jobs = [{ ...suspended, protected: true }];
    const ledger = remembering({ unscaled: { members: [0, 1, 2].map(uuidOf), jobs: ["f"] } });
    const about = { jobs, ledger, spec: { backupCount: 1 } };
    expect(verdicts(about)).toEqual(["JobsHealthy Unknown", "JobsProtected True"]);
  });
});

describe("Ready", () => {
  const ready = (about: Case) => {
    const found = statusAt(about).conditions?.find((c) => c.type === "Ready");
    return `${found?.status} ${found?.reason}`;
  };
  const running = { id: "f", status: "RUNNING" as const, autoScaling: false };

  test("stays True while nothing is done but to keep in mind which jobs run", () => {
    expect(ready({ jobs: [running] })).toBe("True Ready");
  });

  test("is False then, too, where another size is asked for", () => {
    expect(ready({ jobs: [running], spec: { replicas: 5 } })).toBe("False Reconciling");
  });
});

describe("status.jobs", () => {
  const told = { jobs: [{ id: "v", name: "payments", status: "RUNNING" }] };
  const reason = expect.any(String);

  test("keeps a job that is missing until the ledger has it, and as long as that has it", () => {
    const unsafe = statusAt({ status: told, member: { 0: { safe: false } } });
    expect(unsafe.jobs).toEqual([{ id: "v", name: "payments", status: "UNKNOWN", reason }]);
    const vanished = [{ id: "v", name: "payments", at: "2026-01-01T11:00:00.000Z" }];
    const noted = statusAt({ status: unsafe, ledger: remembering({ vanished }) });
    expect(noted.jobs).toEqual([{ id: "v", name: "payments", status: "VANISHED", reason }]);
    const unheard = statusAt({ status: noted, ledger: remembering({ vanished }), jobs: "asked once" });
    expect(unheard.jobs).toEqual(noted.jobs);
    expect(statusAt({ status: unheard }).jobs).toEqual([]);
  });

  test("keeps a job that is missing while the cluster's id is still to be remembered", () => {
    const { clusterId: _, ...ledger } = formed(3);
    expect(statusAt({ status: told, ledger }).jobs).toEqual([{ id: "v", name: "payments", status: "UNKNOWN", reason }]);
  });

  test("tells anew of a missing job whose note went with the ledger, so that it is noted again", () => {
    const noted = { jobs: [{ id: "v", name: "payments", status: "VANISHED", reason: "x" }] };
    const ledger = { kind: "absent" } as const;
    const missing = [{ id: "v", name: "payments", status: "UNKNOWN" }];
    expect(statusAt({ status: noted, ledger }).jobs).toEqual(missing);
    expect(statusAt({ status: noted, ledger, jobs: "asked once" }).jobs).toEqual(missing);
    const again = plan(observe({ size: 3, status: { jobs: missing } }));
    expect(again).toMatchObject({ effect: { ledger: { jobs: { vanished: [{ id: "v", name: "payments" }] } } } });
  });

  test("keeps the jobs by name while the StatefulSet is gone, so that they are missed if they do not come back", () => {
    const gone: Case = { status: told, jobs: "nobody to ask" };
    expect(statusIn(observe(gone)).jobs).toEqual([{ id: "v", name: "payments", status: "UNKNOWN" }]);
    expect(statusIn(observe({ ...gone, spec: { suspend: true } })).jobs).toBeUndefined();
  });

  test("leaves the jobs of a total loss to that", () => {
    const ledger = formed(3, { stateLost: { at: "2026-01-01T11:00:00.000Z", jobs: ["payments (v)"] } });
    expect(statusAt({ status: told, ledger }).jobs).toEqual([]);
    const since = { jobs: [{ id: "w", status: "RUNNING" }] };
    expect(statusAt({ status: since, ledger }).jobs).toEqual([{ id: "w", status: "UNKNOWN", reason }]);
  });

  test("takes no job for lost that may have ended while nobody looked: the engine forgets it after a week", () => {
    const day = 86_400_000;
    const listed = (days: number) => ({ ...told, jobsListedAt: new Date(now - days * day).toISOString() });
    expect(plan(observe({ size: 3, status: listed(5) }))).toMatchObject({
      effect: { ledger: { jobs: { vanished: [{ id: "v" }] } } },
    });
    expect(plan(observe({ size: 3, status: listed(8) })).kind).toBe("done");
    expect(statusAt({ status: listed(8) }).jobs).toEqual([]);
  });

  test("says when the engine was last asked, once a day", () => {
    const listedAt = (before?: string) =>
      statusAt({ jobs: [], ...(before !== undefined && { status: { jobsListedAt: before } }) }).jobsListedAt;
    const ago = (hours: number) => new Date(now - hours * 3_600_000).toISOString();
    expect(listedAt()).toBe("2026-01-01T12:00:00Z");
    expect(listedAt(ago(23))).toBe(ago(23));
    expect(listedAt(ago(25))).toBe("2026-01-01T12:00:00Z");
    expect(listedAt(ago(-2))).toBe("2026-01-01T12:00:00Z");
    const unheard = statusAt({ jobs: "asked once", status: { ...told, jobsListedAt: ago(200) } });
    expect(unheard.jobsListedAt).toBe(ago(200));
  });

  test("lets a job go that has ended", () => {
    expect(statusAt({ status: told, jobs: [{ id: "v", status: "COMPLETED" }] }).jobs).toEqual([]);
  });
});

test("a password in the exception of a job is not shown", () => {
  const suspension = "SQLException: no driver for jdbc:postgresql://db/shop?password=yellowbird";
  const shown = JSON.stringify(statusAt({ jobs: [{ status: "SUSPENDED", suspension }] }));
  expect(shown).toContain("SQLException");
  expect(shown).not.toContain("yellowbird");
});
