import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { writeLedger } from "../../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { toClaimRecord } from "../../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import { beginArchiveStop, suspendForArchive } from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import type {
  ArchiveFacts,
  ArchiveJobFacts,
} from "../../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { stuckJobs } from "../../../../../../src/jetcluster/core/model/jobs/detect-stuck-jobs.ts";
import type { JobFacts } from "../../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../../../naming.ts";
import { archiveMode, claim } from "../../archive-fixture.ts";
import { type Case, clusterUid, formedLedger, now, observe } from "../../observation-fixture.ts";
import { observeTls, type TlsCase } from "../../tls-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

/** A stop in Archive mode with two jobs. Job "b" never finishes its final snapshot, and job "r" is suspended. */
const at = new Date(now - 400_000).toISOString();
const nonce = "0123456789abcdef";
const endedAt = now - 420_000;
const suspendedJob = { id: "r", name: "payments", status: "SUSPENDED", suspension: "" } as const;
const snapshot = { id: 7, startedAt: endedAt - 1_000, endedAt };
const stuck = {
  id: "b",
  name: "blocked",
  status: "COMPLETING",
  snapshot,
  transition: { forMillis: 400_000, idleMillis: 400_000 },
} as const;
const jobs = [suspendedJob, stuck];
const busy = [{ id: "b", name: "blocked", asOf: new Date(endedAt).toISOString() }];

const begun = beginArchiveStop(
  formedLedger(3, { clusterId: "cluster-id" }),
  { size: 3, because: "Suspend", nonce },
  at,
);
const suspending = suspendForArchive(
  begun,
  ["r", "b"].map((id) => ({ id, refresh: false })),
  at,
);

function withArchiveJob(ledger: Ledger, more: Partial<ArchiveJobFacts> = {}): ArchiveFacts {
  const run = `save/${ledger.operation?.archive}`;
  const none = { address: undefined, endedAt: undefined, problem: undefined, result: undefined };
  return { claim, work: { name: "orders-archive", uid: "j1", run, phase: "Ready", deleting: false, ...none, ...more } };
}

const stopping = (ledger: Ledger, more: Case = {}): Case => ({
  size: 3,
  ledger,
  spec: { ...archiveMode, suspend: true },
  metadata: { finalizers: [finalizer] },
  archive: withArchiveJob(ledger),
  jobs,
  ...more,
});

function next(scenario: Case): { message: string; ledger: Ledger } {
  const step = plan(observe(scenario));
  const effect = step.kind === "effect" ? step.effect : undefined;
  return { message: summarizeStep(step), ledger: effect && "ledger" in effect ? effect.ledger : formedLedger(3) };
}

const leftBehind = next(stopping(suspending)).ledger;
const clientsBlocked = next(stopping(leftBehind)).ledger;
const saving = next(stopping(clientsBlocked)).ledger;
const noMigration = Object.fromEntries(
  [0, 1, 2].map((ordinal) => [ordinal, { clusterState: "NO_MIGRATION" as const }]),
);
const result = {
  generation: 4,
  nonce: saving.operation?.archive ?? "",
  digest: "d1",
  clusterId: "cluster-id",
  version: "5.7.0",
  entries: 10,
  bytes: 100,
  jobs: 2,
};
const done = { archive: withArchiveJob(saving, { phase: "Succeeded", result }), member: noMigration };

test("waits for a stuck job until its deadline, then saves without waiting for it", () => {
  expect(leftBehind.operation).toMatchObject({ step: "SuspendingJobs", busy });
  expect(leftBehind.operation?.archive, "the save Job must know about the stuck job").not.toBe(nonce);
  expect(next(stopping(leftBehind, { archive: withArchiveJob(suspending) })).message).toBe("DeleteArchiveJob");
  const start = plan(observe(stopping(leftBehind, { archive: { claim, work: undefined } })));
  expect(start).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { kind: "save", busy: ["b"] } } });
  expect(clientsBlocked.operation).toMatchObject({ step: "SuspendingJobs", clientsOut: true, busy });
  expect(saving.operation).toMatchObject({ step: "Saving", archived: [{ id: "r" }, { id: "b", ran: true }] });
  expect(next(stopping(saving)).message).toBe("NO_MIGRATION");
  expect(next(stopping(saving, { member: noMigration })).message).toBe("wait Archiving");
  const end = next(stopping(saving, done));
  expect(end.message).toBe("Scale 3→0 Stop/Halting Q3");
  expect(end.ledger.archive?.jobs).toMatchObject([
    { id: "r", ran: true },
    { id: "b", ran: true, busy: { asOf: busy[0]?.asOf } },
  ]);
  expect(end.ledger.archive?.jobs[0]).not.toHaveProperty("busy");
});

describe("with TLS, the save of a cluster with a stuck job", () => {
  function planned(seconds: number, { record, ...more }: Partial<TlsCase>): string {
    const generation = now - seconds * 1_000;
    const operation = { ...clientsBlocked.operation!, startedAt: new Date(generation).toISOString() };
    const report = { 0: { generation }, 1: { generation }, 2: { generation }, ...more.report };
    const scenario = { ...stopping({ ...clientsBlocked, operation }), ...more, report };
    const closed = { clients: ["web"], shutsClientsOut: true, generation, ...record };
    return summarizeStep(plan(observeTls({ ...scenario, mode: "Required", stage: "Required", record: closed })));
  }
  const behind = { report: { 1: { generation: 1 } } };
  const silent = { report: { 1: "None" } } as const;
  const withDeadline = {
    ...behind,
    spec: { ...archiveMode, deletion: { timeoutSeconds: 600 } },
    metadata: { finalizers: [finalizer], deletionTimestamp: at },
  };

  test.each<[string, number, Partial<TlsCase>, string]>([
    ["begins when all members refuse clients", 0, {}, "Stop/Saving"],
    ["waits for a member that is behind", 200, behind, "wait TlsChanging"],
    ["is given up if that member stays behind", 240, behind, "Stop/ResumingJobs"],
    ["waits for settings that could not be written", 0, { record: { shutsClientsOut: false } }, "wait TlsChanging"],
    ["waits for a member without a report", 119, silent, "wait TlsChanging"],
    ["but only as long as the kubelet needs", 120, silent, "Stop/Saving"],
    ["relies on a policy that works", 0, { ...behind, record: { isPolicyEnforced: true } }, "Stop/Saving"],
    ["does not wait if no client exists", 0, { ...behind, record: { clients: [] } }, "Stop/Saving"],
    ["waits briefly during a deletion with a timeout", 4, withDeadline, "wait TlsChanging"],
    ["and then saves what there is", 5, withDeadline, "Stop/Saving"],
  ])("%s", (_, seconds, scenario, step) => {
    expect(planned(seconds, scenario)).toContain(step);
  });
});

const transition = (seconds: number, idle = seconds) => ({
  transition: { forMillis: seconds * 1_000, idleMillis: idle * 1_000 },
});
const shortJobTimeout = {
  ...archiveMode.losslessRestart,
  archive: { storage: { size: "1Gi" }, jobTimeoutSeconds: 30 },
};
const deleted = (seconds: number): Case => ({
  deletionTimeout: 600,
  metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - seconds * 1_000).toISOString() },
  deletionSeenAt: now - seconds * 1_000,
});

describe("a stuck job is waited for", () => {
  test.each<[string, Partial<JobFacts>, Case, boolean]>([
    ["for five minutes", transition(299), {}, true],
    ["not for longer than five minutes", transition(301), {}, false],
    ["as long as its snapshot makes progress", transition(4_000, 10), {}, true],
    [
      "five times as long as its last snapshot took",
      { ...transition(301), snapshot: { ...snapshot, startedAt: endedAt - 70_000 } },
      {},
      true,
    ],
    [
      "for the configured timeout",
      transition(31),
      { spec: { losslessRestart: shortJobTimeout, suspend: true } },
      false,
    ],
    ["during a deletion, for half of the deletion timeout", transition(290), deleted(290), true],
    ["during a deletion, not for longer even if its snapshot makes progress", transition(290, 1), deleted(301), false],
    ["if it has not been observed as stuck yet", { transition: undefined }, {}, true],
    ["only until the timeout if it does not start", { status: "NOT_RUNNING", ...transition(301) }, {}, false],
  ])("%s", (_, job, more, waits) => {
    const { message } = next(stopping(suspending, { jobs: [suspendedJob, { ...stuck, ...job }], ...more }));
    expect(message).toBe(waits ? "wait JobMoving" : "WriteLedger Stop/SuspendingJobs Q3");
  });
});

test("restarts the save with a new Job if the stuck job is suspended after all", () => {
  const now = { jobs: [suspendedJob, { ...suspendedJob, id: "b" }] };
  for (const ledger of [leftBehind, clientsBlocked]) {
    const { operation } = next(stopping(ledger, now)).ledger;
    expect(operation).toMatchObject({ step: "SuspendingJobs", busy: [] });
    expect(operation).not.toHaveProperty("clientsOut");
    expect(operation?.archive).not.toBe(ledger.operation?.archive);
  }
  const again = next(stopping(clientsBlocked, now)).ledger;
  const create = plan(observe(stopping(again, { ...now, archive: { claim, work: undefined } })));
  expect(create).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { kind: "save" } } });
  expect(create).not.toHaveProperty("effect.task.busy");
  const out = next(stopping(again, now)).ledger;
  expect(next(stopping(out, now)).message).toBe("WriteLedger Stop/Quiescing Q3");
});

test.each<[string, Case]>([
  ["the job runs again", { ...done, jobs: [suspendedJob, { ...stuck, status: "RUNNING" }] }],
  [
    "the job becomes suspended with newer state than was saved",
    { ...done, jobs: [suspendedJob, { ...suspendedJob, id: "b" }] },
  ],
  ["another job is neither running nor suspended", { ...done, jobs: [...jobs, { ...stuck, id: "c" }] }],
  ["the Job failed", { archive: withArchiveJob(saving, { phase: "Failed" }), member: noMigration }],
  [
    "a member left",
    { ...done, subclusters: [[0, 1]], pod: { 2: { ready: false } }, member: { ...noMigration, 2: "NoAnswer" } },
  ],
  ["the stop is no longer requested", { ...done, spec: archiveMode }],
])("aborts the stop when %s", (_, more) => {
  expect(next(stopping(saving, more)).message).toBe("WriteLedger Stop/ResumingJobs Q3");
});

test("does not count any job as suspended while the job list is unavailable", () => {
  expect(next(stopping(leftBehind, { jobs: "no answer" })).message).toBe("wait JobsUnknown");
  expect(next(stopping(saving, { ...done, jobs: "no answer" })).message).toBe("wait JobsUnknown");
});

test("rejects an archive that was begun before clients were blocked", () => {
  const early = { archive: withArchiveJob(leftBehind, { phase: "Succeeded", result }) };
  expect(next(stopping(leftBehind, early)).message).toBe("WriteLedger Stop/ResumingJobs Q3");
});

test("an aborted stop resumes the other jobs, and resumes the stuck job once it is suspended", () => {
  const aborted = next(stopping(saving, { spec: archiveMode })).ledger;
  const back: Case = { spec: archiveMode };
  expect(next(stopping(aborted, back)).message).toBe("ResumeJob r");
  const running = { ...back, jobs: [{ ...suspendedJob, status: "RUNNING" as const }, stuck] };
  expect(next(stopping(aborted, running)).message).toBe("DeleteArchiveJob");
  const over = next(stopping(aborted, { ...running, archive: { claim, work: undefined } }));
  expect(over.message).toBe("WriteLedger rest 3 Q3");
  expect(over.ledger.jobs?.waiting).toMatchObject([{ id: "b", by: "Stop", asked: [clusterUid] }]);
  // The next attempt finds the job still stuck, does not wait for it, and lists it to be resumed after the start.
  const later = { ...over.ledger, lastOperation: { ...over.ledger.lastOperation!, finishedAt: at } };
  // The planner first records since when all members have been in one view.
  const seen = next(stopping(later, { archive: { claim, work: undefined } })).ledger;
  const again = next(stopping(seen, { archive: { claim, work: undefined } })).ledger;
  expect(again.operation).toMatchObject({ step: "Preparing", busy });
  expect(next(stopping(again)).ledger.operation?.jobs).toContainEqual({ id: "b", refresh: false });
});

describe("a job that was already terminating before the stop tried to suspend it", () => {
  const others = suspendForArchive(begun, [{ id: "r", refresh: false }], at);
  const rejectedInMode = (mode: string) => ({
    refused: [
      {
        object: "Engine/orders",
        effect: "SuspendJob",
        subject: "b",
        message: `suspend job b: Refused: IllegalStateException: Cannot SUSPEND_GRACEFUL: Job is already terminating in mode: ${mode}`,
      },
    ],
  });

  test.each<[string, Ledger]>([
    ["while the save Job is being prepared", begun],
    ["while the others are suspended", others],
  ])("is left behind only after the engine has reported its termination mode: %s", (_, ledger) => {
    expect(next(stopping(ledger)).message).toBe("SuspendJob b");
    const { message, ledger: after } = next(stopping(ledger, rejectedInMode("RESTART_GRACEFUL")));
    expect(message).toMatch(/^WriteLedger Stop/);
    expect(after.operation).toMatchObject({ busy: [{ id: "b" }] });
    expect(next(stopping(after)).message, "the engine is not queried twice").not.toBe("SuspendJob b");
  });

  test.each([
    ["RESTART_GRACEFUL", true],
    ["RESTART_FORCEFUL", true],
    ["SUSPEND_GRACEFUL", false],
    ["CANCEL_FORCEFUL", false],
  ])("is resumed after the start only if the engine was restarting it: %s", (mode, ran) => {
    const beside = next(stopping(others, rejectedInMode(mode))).ledger;
    const copied = next(stopping(next(stopping(beside)).ledger)).ledger;
    expect(copied.operation?.archived).toMatchObject([
      { id: "r", ran: true },
      { id: "b", ran, busy: { asOf: busy[0]?.asOf } },
    ]);
    // The same applies if the mode was known before the first job was suspended.
    const early = next(stopping(begun, rejectedInMode(mode))).ledger;
    expect(next(stopping(early)).ledger.operation?.jobs?.map(({ id }) => id)).toEqual(ran ? ["b"] : []);
  });
});

test("does not begin a stop with more stuck jobs than fit into the ledger", () => {
  const many = (count: number): Case => {
    const jobs = Array.from({ length: count }, (_, index) => {
      const id = `0123-4567-89ab-${String(index).padStart(4, "0")}`;
      return { ...stuck, id, name: `reads from ${id}`, status: "NOT_RUNNING" as const };
    });
    return stopping(formedLedger(3, { clusterId: "cluster-id" }), { archive: { claim, work: undefined }, jobs });
  };
  expect(next(many(1_000)).message).toBe("blocked TooManyJobs");
  // Kubernetes allows 256 KiB of annotations, which is enough to list and archive all of these jobs.
  const scenario = many(650);
  let { ledger } = next(scenario);
  for (const _ of ["suspended", "clients out", "saving"]) {
    ledger = next({ ...scenario, ledger, archive: withArchiveJob(ledger) }).ledger;
  }
  expect(ledger.operation?.archived).toHaveLength(650);
  expect(writeLedger(ledger).length).toBeLessThan(256 * 1_024);
  expect((writeLedger(ledger).length * 1_000) / 650, "a thousand jobs would not fit").toBeGreaterThan(256 * 1_024);
});

test("warns immediately if a stop begins with a job that cannot start", () => {
  const waits = { ...stuck, status: "NOT_RUNNING" } as const;
  const idle = { archive: { claim, work: undefined }, jobs: [suspendedJob, waits] };
  const step = plan(observe(stopping(formedLedger(3, { clusterId: "cluster-id" }), idle)));
  expect(step).toMatchObject({ warning: "JobLeftBehind", message: expect.stringContaining("blocked (b)") });
});

test("a deletion that times out while such a member terminates reports that the state was saved", () => {
  const { ledger } = next(stopping(saving, done));
  const archive = { claim: { ...claim, stamp: toClaimRecord(ledger, "orders") }, work: undefined };
  const step = plan(observe(stopping(ledger, { ...deleted(601), size: 0, pods: [1], archive })));
  expect(step).toMatchObject({ effect: { kind: "RemoveFinalizer" }, message: naming(/\b4\b/) });
});

test("an older operator that does not know about stuck jobs aborts the stop", () => {
  const { busy: _, clientsOut: __, ...operation } = saving.operation!;
  expect(next(stopping({ ...saving, operation }, done)).message).toBe("WriteLedger Stop/Reactivating Q3");
});

test.each([
  ["does not wait for a job that is known to hang", "Blocked", {}, 1],
  ["waits for a job that may only be slow", "Late", {}, 0],
  ["waits for a hanging job if the user has set a timeout", "Blocked", { jobTimeoutSeconds: 300 }, 0],
] as const)("a stop %s", (_, snapshotDelay, archive, skipped) => {
  const jobs = [
    { status: "COMPLETING", snapshotDelay, transition: { forMillis: 70_000, idleMillis: 70_000 } },
  ] as const;
  const observation = observe({ size: 3, jobs, spec: { losslessRestart: { mode: "Archive", archive } } });
  expect(stuckJobs(clusterContext(observation))).toHaveLength(skipped);
});
