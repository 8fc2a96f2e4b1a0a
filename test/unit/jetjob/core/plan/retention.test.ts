import { describe, expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import {
  blockerOf,
  type Change,
  canceled,
  created,
  deleted,
  edit,
  failed,
  jar,
  ledgerOf,
  nextStep,
  unavailable,
} from "../job-fixture.ts";
import { commands, run, runUntil, settle } from "../run-planner.ts";
import { edited, engineUpgrade, failing, stable, upgraded } from "../situations.ts";

const retain = { spec: { deletionPolicy: "Retain" } } as const;
const prune = { metadata: deleted };
const kept = settle(stable, prune);

/** The new JetJob finds the ledger, but neither the helpers, their reports nor the lock of the old one. */
function appliedAgain(before: JobObservation, ...changes: Change[]): JobObservation {
  const observation = { jetJob: { ...created.jetJob, spec: before.jetJob.spec }, helpers: [] };
  return edit(
    before,
    { observation, cluster: { lock: undefined }, engine: { preparation: undefined, copy: undefined } },
    ...changes,
  );
}

describe("a deletion without a policy", () => {
  test("suspends the job, and deletes nothing", () => {
    expect(commands(upgraded, prune)).toEqual(["Suspend", "done"]);
  });

  test("leaves no job running, starts no helper and loses no state at any step of an upgrade or a rollback", () => {
    for (const before of [...run(edited), ...run(failing)]) {
      expect(run(edit(before, prune)).map(nextStep).join()).not.toMatch(/CreateHelper|Cancel |DeleteSnapshot/);
      const after = settle(before, prune);
      expect(after.jetJob.metadata.finalizers).toEqual([]);
      expect(after.engine.known && after.engine.jobs.filter(({ status }) => status === "RUNNING")).toEqual([]);
      const continued = commands(appliedAgain(after, { seconds: 86_400 }));
      expect(continued.join()).not.toContain("from nothing");
      expect(continued.at(-1)).toMatch(/^done|RolledBack/);
    }
  });

  test.each<[string, Change, string]>([
    ["does not wait for a stopped cluster", { cluster: unavailable("Stopped") }, "done"],
    [
      "waits for a stopped cluster whose engine would restart the job",
      { cluster: { ...unavailable("Stopped"), restartsJobsByItself: true } },
      "wait ClusterStopped",
    ],
    [
      "waits for a stopped cluster whose carried-over state is not recorded",
      { cluster: { ...unavailable("Stopped"), ...engineUpgrade.cluster } },
      "wait ClusterStopped",
    ],
    ["does not wait for a cluster that is gone", { observation: { cluster: undefined } }, "done"],
    ["leaves the job to a cluster that is being deleted", { cluster: unavailable("Deleting") }, "done"],
    ["does not wait for a lost job", { job: canceled }, "done"],
    ["does not touch another job of the name", { job: { id: "other", marker: undefined } }, "done"],
    [
      "waits while the cluster would resume the job",
      { cluster: { clusterResumedJobs: [ledgerOf(stable).job!.id] } },
      "wait HeldByCluster",
    ],
  ])("%s", (_, change, last) => {
    expect(commands(stable, prune, change)).toEqual([last]);
    expect(ledgerOf(settle(stable, prune, change)).retainedIn).toBe("orders");
  });

  test("suspends a job that cannot take a final snapshot at its last one", () => {
    expect(commands(stable, prune, { job: { snapshotDelay: "Blocked" } })).toEqual(["SuspendForcefully", "done"]);
  });

  test("offers Cancel while the job cannot be suspended", () => {
    expect(blockerOf(settle(stable, prune, { job: { status: "NOT_RUNNING" } })).remedy).toContain(
      "deletionPolicy to Cancel",
    );
  });

  test("keeps no ledger if no job was ever submitted", () => {
    expect(ledgerOf(settle(runUntil("wait Preparing", created), prune)).retainedIn).toBeUndefined();
  });
});

describe("a job that has nothing to keep", () => {
  const prepared = runUntil("wait WaitingForLock", created);
  const firstStart = runUntil("wait Verifying", prepared);
  const stateless = edit(runUntil("wait Verifying", prepared, { preparation: { guarantee: "NONE" } }), {
    details: { takesSnapshots: false },
    seconds: 60,
  });
  const completed = edit(stable, { job: { status: "COMPLETED", details: undefined } });
  const policyOf = (each: JobObservation) => buildJobStatus(each, planJob(each)).inEffect?.deletionPolicy;
  const cases: [string, JobObservation, string[]][] = [
    ["has no guarantee", stateless, ["Cancel", "done"]],
    ["has completed", completed, ["done"]],
    ["failed before its first snapshot", edit(firstStart, { job: failed("boom") }), ["Cancel", "done"]],
  ];

  test.each(cases)("is removed with its ledger and stamp if it %s", (_, before, expected) => {
    const observations = run(edit(before, prune));
    expect(commands(before, prune)).toEqual(expected);
    expect(planJob(observations.at(-2)!)).toMatchObject({ effect: { removesStamp: true } });
    expect(ledgerOf(observations.at(-1)!).retainedIn).toBeUndefined();
    expect(policyOf(observations.at(-1)!)).toBe("Cancel");
  });

  test.each(cases)("is retained by an explicit policy, and in a stopped cluster, if it %s", (_, before) => {
    for (const change of [retain, { cluster: unavailable("Stopped") }]) {
      const after = settle(before, prune, change);
      expect(commands(before, prune, change)).not.toContain("Cancel");
      expect([after.jetJob.metadata.finalizers, ledgerOf(after).retainedIn]).toEqual([[], "orders"]);
    }
  });

  test("is canceled although a foreground deletion removes its ledger", () => {
    const released = runUntil("Cancel Canceling", stateless, prune);
    const status = buildJobStatus(released, planJob(released));
    const after = settle(released, { status, observation: { ledger: { kind: "absent" } } });
    expect([after.ledger.kind, after.engine.known && after.engine.jobs[0]?.wasCanceled]).toEqual(["absent", true]);
  });

  test("keeps its named snapshots", () => {
    const ledger = { ...ledgerOf(settle(completed)), namedSnapshots: ["fraud.monday"] };
    const named = edit(completed, { observation: { ledger: { kind: "ledger", ledger } } });
    expect(policyOf(named)).toBe("Retain");
    expect(commands(named, prune, { engine: { snapshots: ["fraud.monday"] } })).toEqual(["done"]);
  });

  test("is not confused with one that may complete its first snapshot, or that a restore has brought back", () => {
    expect(policyOf(firstStart)).toBe("Retain");
    expect(commands(settle(completed), prune, { observation: { engine: stable.engine } })).toEqual(["Suspend", "done"]);
  });
});

describe("a JetJob that finds retained state", () => {
  test("resumes the same job", () => expect(commands(appliedAgain(kept))).toEqual(["Resume", "done"]));

  test("upgrades to a changed spec with the state, and can roll back", () => {
    const changed = appliedAgain(kept, { spec: { jar: jar(2) } });
    expect(commands(changed)).toContain("Submit 2 from fraud.r2");
    expect(commands(runUntil("wait Verifying", changed), { job: failed("boom") })).toContain("Submit 1 from fraud.r2");
  });

  test("continues after an engine upgrade", () => {
    expect(commands(appliedAgain(kept, engineUpgrade))).toEqual(["Submit 1 from fraud", "done"]);
  });

  test("asks if the job was lost in the meantime", () => {
    expect(commands(appliedAgain(kept, { engine: { jobs: [] } }))).toEqual(["wait StateLost"]);
  });

  test("removes the state and the ledger when it is deleted with Cancel", () => {
    const removing = appliedAgain(settle(upgraded, prune), { metadata: deleted, spec: { deletionPolicy: "Cancel" } });
    expect(commands(removing)).toEqual(["Cancel", "Delete fraud.r2", "done"]);
    expect(ledgerOf(settle(removing)).retainedIn).toBeUndefined();
  });
});

test("an unacknowledged loss from before the cluster's last stop holds back only a first deployment", () => {
  const loss = { cluster: { hasEarlierLoss: true } };
  expect(commands(created, loss)).toEqual(["wait ClusterStateLost"]);
  expect(commands(edited, loss)).toContain("Submit 2 from fraud.r2");
});

test("a new ledger needs no change of its owner, and a forbidden change names the chart value", () => {
  expect(planJob(runUntil("WriteLedger", created))).toMatchObject({
    effect: { ledger: { retainedIn: "orders" } },
  });
  const rejectedRequests = [
    { object: "JetJob/fraud", message: "cannot set an ownerRef on a resource you can't delete" },
  ];
  const refused = edit(stable, { spec: { deletionPolicy: "Cancel" }, observation: { rejectedRequests } });
  expect(buildJobStatus(refused, planJob(refused)).blockedBy?.[0]?.remedy).toContain("rbac.configMapOwners");
});
