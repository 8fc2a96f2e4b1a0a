import { describe, expect, test } from "vitest";
import { planRollback } from "../../../../../src/cli/commands/job/rollback.ts";
import { formatJobStamp, readJobStamp } from "../../../../../src/jetjob/core/ledger/job-stamp.ts";
import type { JobLedger } from "../../../../../src/jetjob/core/ledger/ledger.ts";
import type { Revision } from "../../../../../src/jetjob/core/ledger/revision-record.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { connectorWarning } from "../../../../../src/jetjob/core/status/connector-warnings.ts";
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
  sql,
  unavailable,
} from "../job-fixture.ts";
import { advance, commands, run, runUntil, settle } from "../run-planner.ts";
import { edited, engineUpgrade, failing, prepared, rolledBack, stable, upgraded, verifying } from "../situations.ts";

const retain = { spec: { deletionPolicy: "Retain" } } as const;
const prune = { metadata: deleted };
const kept = settle(stable, prune);

/** The new JetJob finds the ledger, but neither the helpers, their reports nor the lock of the old one. */
function appliedAgain(before: JobObservation, ...changes: Change[]): JobObservation {
  const metadata = { ...created.jetJob.metadata, uid: `${before.jetJob.metadata.uid}+` };
  const observation = { jetJob: { ...created.jetJob, metadata, spec: before.jetJob.spec }, helpers: [] };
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

  test("can roll back to that job's program once its own spec has named it", () => {
    const upgrading = runUntil("wait Verifying", settle(appliedAgain(kept)), { spec: { jar: jar(2) } });
    expect(commands(upgrading, { job: failed("boom") })).toContain("Submit 1 from fraud.r2");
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

describe("a JetJob that finds a retained ledger in a new, empty cluster", () => {
  const empty = { engine: { jobs: [], clusterId: "c2" }, cluster: { emptyAt: kept.now + 1_000 } };
  const completed = settle(settle(stable, { job: { status: "COMPLETED", details: undefined } }), prune, retain);

  test("starts clean, even if the deleted job had completed", () => {
    for (const before of [kept, completed])
      expect(commands(appliedAgain(before, empty))).toEqual(["Submit 1 from nothing", "done"]);
  });

  test.each<[string, Change]>([
    ["the cluster or its PVC is older than the job", { cluster: { emptyAt: kept.now - 1_000 } }],
    ["the cluster was restored", { cluster: { emptyAt: undefined } }],
    ["the cluster's data knows the job", { engine: { stamp: readJobStamp(formatJobStamp(ledgerOf(kept))) } }],
  ])("asks if %s", (_, change) => expect(commands(appliedAgain(kept, empty, change))).toEqual(["wait StateLost"]));

  test("asks if it has had the state itself", () => {
    expect(commands(stable, empty)).toEqual(["wait StateLost"]);
    expect(commands(settle(appliedAgain(kept)), empty)).toEqual(["wait StateLost"]);
  });

  test("continues with the job if a later restore brings it back", () => {
    const before = settle(upgraded, prune);
    const { jobs = [] } = before.engine.known ? before.engine : {};
    const restored = { jobs, clusterId: "c3", stamp: readJobStamp(formatJobStamp(ledgerOf(before))) };
    expect(commands(settle(appliedAgain(before, empty)), { engine: restored })).toEqual(["Resume", "done"]);
  });
});

describe("a JetJob that finds the state of another program", () => {
  const back = { spec: { jar: jar(1) } };
  const changed = appliedAgain(kept, { spec: { jar: jar(2) } });
  const preparedWith = (before: JobObservation, preparation: NonNullable<Change["preparation"]>) =>
    edit(advance(runUntil("wait Preparing", before))!, { preparation });
  const withLedger = (before: JobObservation, change: Partial<JobLedger>) =>
    edit(before, { observation: { ledger: { kind: "ledger", ledger: { ...ledgerOf(before), ...change } } } });

  test("upgrades with the state, and never resumes the deleted program", () => {
    expect(commands(changed)).toEqual(["Cancel", "Submit 2 from fraud.r2", "done"]);
  });

  test("leaves it suspended while the upgrade is refused, and resumes it when the spec names it", () => {
    const refused = edit(preparedWith(changed, { guarantee: "NONE" }));
    expect(commands(refused)).toEqual(["wait NoGuarantee"]);
    expect(blockerOf(refused).remedy).toContain("no job runs meanwhile");
    expect(commands(refused, back)).toEqual(["Resume", "done"]);
  });

  test.each(["KeepState", "FromScratch"] as const)("rolls back only the state of a failure in the mode %s", (mode) => {
    const failure = edit(runUntil("wait Verifying", changed, { spec: { upgrade: { mode } } }), { job: failed("boom") });
    expect(commands(failure)).toEqual(["Cancel", "wait RolledBack"]);
    const idle = settle(settle(failure), { seconds: 3 * 86_400 });
    expect(buildJobStatus(idle, planJob(idle)).phase).toBe("Failed");
    expect(commands(idle, back)[0]).toBe("Submit 1 from fraud.r2");
    expect(commands(idle, { spec: { jar: jar(3), upgrade: {} } })[0]).toBe("Submit 3 from fraud.r2");
  });

  test("offers to skip a record on which the new program has failed, and then tries that program again", () => {
    const job = failed("bad JSON for partition pay-0 at offset 15");
    const idle = settle(runUntil("wait Verifying", changed), { job });
    expect(blockerOf(idle).command).toContain("--topic=pay --partition=0 --skip=15 --if-unreadable");
    const kafka = { skip: [{ topic: "pay", partition: 0, offset: 15, ifUnreadable: true }] };
    expect(commands(idle, { spec: { kafka } })).toEqual([expect.stringMatching(/^Submit 3 from fraud/), "done"]);
  });

  test("runs only its own program, at whichever step of an upgrade or a rollback the other was deleted", () => {
    for (const before of [...run(edited), ...run(failing)]) {
      const sent = commands(appliedAgain(settle(before, prune), { spec: { jar: jar(9) } }));
      expect(sent.filter((each) => /Resume|Submit/.test(each))).toEqual([
        expect.stringMatching(/^Submit [23] from fraud/),
      ]);
      expect(sent.at(-1)).toBe("done");
    }
  });

  test("continues a rollback if the manifest is the deleted one", () => {
    expect(commands(appliedAgain(settle(rolledBack, prune)))).toEqual(["Resume", "wait RolledBack"]);
  });

  test("treats a job that was left running as its predecessor", () => {
    const upgrading = runUntil("wait Verifying", changed, { job: { status: "RUNNING" } });
    expect(commands(upgrading, { job: failed("boom") })).toContain("Submit 1 from fraud.r2");
  });

  test("recognizes a new JetJob by its empty status if the ledger names none", () => {
    const unnamed = withLedger(changed, { jetJobUid: undefined });
    const whenRefused = (from: JobObservation) => commands(preparedWith(from, { guarantee: "NONE" }));
    expect(whenRefused(unnamed)).not.toContain("Resume");
    expect(whenRefused(edit(unnamed, { status: { jobId: ledgerOf(kept).job!.id } }))).toContain("Resume");
  });

  test.each<[string, Partial<Revision>, NonNullable<Change["preparation"]>, string]>([
    ["another main class", { mainClass: "shop.A" }, { mainClass: "shop.B" }, "wait StateWouldBeDropped"],
    ["the same main class", { mainClass: "shop.A" }, { mainClass: "shop.A" }, "done"],
    [
      "an unrecorded one in another package",
      { packages: ["shop"] },
      { packages: ["bank"] },
      "wait StateWouldBeDropped",
    ],
    ["an unrecorded one in the same package", { packages: ["shop"] }, { packages: ["shop"] }, "done"],
  ])("with %s", (_, old, preparation, last) => {
    const { job } = ledgerOf(changed);
    const found = preparedWith(
      withLedger(changed, { job: { ...job!, revision: { ...job!.revision, ...old } } }),
      preparation,
    );
    expect(commands(found).at(-1)).toBe(last);
    expect(commands(found, { accept: "keep-state:2" })).toContain("Submit 2 from fraud.r2");
    expect(commands(found, { spec: { startFrom: { empty: true, token: "1" } } })).toContain("Submit 3 from nothing");
  });

  test.each([
    ["spec.jar.arguments", { jar: { ...jar(2), arguments: ["refunds"] } }],
    ["spec.pod.env", { pod: { env: [{ name: "TABLE", value: "refunds" }] } }],
  ])("asks about other values in %s without showing them, unless the old ones are unknown", (field, spec) => {
    const successor = appliedAgain(kept, { spec });
    expect(commands(successor)).toEqual(["wait StateWouldBeDropped"]);
    const question = blockerOf(settle(successor));
    expect(question.observed).toContain(field);
    expect(question.command).toContain("keep-state:2");
    expect(JSON.stringify(question)).not.toContain("refunds");
    expect(commands(successor, { accept: "keep-state:2" })).toContain("Submit 2 from fraud.r2");
    expect(commands(withLedger(successor, { programs: {} }))).toContain("Submit 2 from fraud.r2");
    expect(commands(stable, { spec })).toContain("Submit 2 from fraud.r2");
  });

  test("reports a revision as pending until its rollout begins", () => {
    const isPending = (observation: JobObservation) =>
      buildJobStatus(observation, planJob(observation)).revisionPending;
    const begun = runUntil("wait Preparing", edited);
    expect([stable, edited, begun, rolledBack].map(isPending)).toEqual([undefined, true, undefined, undefined]);
  });

  test("asks about an SQL statement with another sink", () => {
    const successor = appliedAgain(settle(settle(created, { spec: sql("totals") }), prune), { spec: sql("alerts") });
    expect(commands(successor)).toEqual(["wait StateWouldBeDropped"]);
    expect(blockerOf(settle(successor)).observed).toMatch(/writes to totals.*writes to alerts/);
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

describe("the past of a deleted JetJob", () => {
  const statusOf = (observation: JobObservation) => buildJobStatus(observation, planJob(observation));
  const other = { spec: { jar: jar(7) } };

  test("shows in the status only of a JetJob with the same program", () => {
    const lines = [`pay/0/10/0 ${JSON.stringify({ source: "a", offset: 10, lastOffset: 10, records: 1 })}`];
    const details = { kafka: { skipped: { occasion: "", at: 0, lines } } };
    const left = settle(settle(stable, { job: failed("boom") }, { details }), prune);
    expect(statusOf(appliedAgain(left))).toMatchObject({ lastError: { message: "boom" }, skipped: [{ records: 1 }] });
    for (const observation of run(appliedAgain(left, other))) {
      const { lastError, skipped, revision } = statusOf(observation);
      expect([lastError, revision === 1 ? skipped : undefined]).toEqual([undefined, undefined]);
    }
  });

  test("is named as such before a rollback returns to it", () => {
    const preview = (running: JobObservation) => () => planRollback(running.jetJob, ledgerOf(running), undefined);
    expect(preview(settle(appliedAgain(kept, other)))).toThrow("revision 1 (from a deleted JetJob of this name)");
    expect(preview(upgraded)).toThrow("revision 1, choose");
  });

  test("causes a warning about transactions only if its job was lost before the deletion", () => {
    const warnings = (first: JobObservation) =>
      run(first).flatMap((observation) => {
        const step = planJob(observation);
        return (step.kind === "effect" && connectorWarning(observation, step.effect)?.reason) || [];
      });
    const withSink = settle(prepared, { preparation: { xaSink: true } });
    const empty = { cluster: { emptyAt: withSink.now + 1_000 }, engine: { jobs: [], stamp: undefined } };
    expect(warnings(edit(withSink, prune))).toEqual([]);
    expect(warnings(appliedAgain(settle(withSink, prune), empty))).toEqual([]);
    expect(warnings(edit(withSink, prune, { engine: { jobs: [] } }))).toEqual(["TransactionsMayRemain"]);
  });
});

test("the time without a JetJob does not count toward the deadline of a rollout, although the members were the same", () => {
  const dayLater = edit(verifying, { seconds: 86_400 });
  const creationTimestamp = new Date(dayLater.now).toISOString();
  const returned = edit(dayLater, { metadata: { creationTimestamp } });
  expect(nextStep(returned)).toBe("wait Verifying");
  expect(nextStep(edit(returned, { seconds: 700 }))).toBe(nextStep(dayLater));
  expect(nextStep(dayLater)).not.toBe("wait Verifying");
});
