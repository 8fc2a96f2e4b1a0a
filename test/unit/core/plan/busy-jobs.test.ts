import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import { type Ledger, writeLedger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginArchiveStop, suspendForArchive } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import type { ArchiveFacts, ArchiveJobFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import type { JobFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim } from "../archive-cases.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** A stop with an archive beside a job, `b`, that takes its last snapshot and never ends it. `r` rests. */
const at = new Date(now - 400_000).toISOString();
const nonce = "0123456789abcdef";
const endedAt = now - 420_000;
const rests = { id: "r", name: "payments", status: "SUSPENDED", suspension: "" } as const;
const snapshot = { id: 7, startedAt: endedAt - 1_000, endedAt };
const stuck = {
  id: "b",
  name: "blocked",
  status: "COMPLETING",
  snapshot,
  moving: { forMillis: 400_000, idleMillis: 400_000 },
} as const;
const jobs = [rests, stuck];
const busy = [{ id: "b", name: "blocked", asOf: new Date(endedAt).toISOString() }];

const begun = beginArchiveStop(formed(3, { clusterId: "cluster-id" }), { size: 3, because: "Suspend", nonce }, at);
const suspending = suspendForArchive(
  begun,
  ["r", "b"].map((id) => ({ id, refresh: false })),
  at,
);

function working(ledger: Ledger, more: Partial<ArchiveJobFacts> = {}): ArchiveFacts {
  const run = `save/${ledger.operation?.archive}`;
  const none = { address: undefined, endedAt: undefined, trouble: undefined, result: undefined };
  return { claim, work: { name: "orders-archive", uid: "j1", run, phase: "Ready", deleting: false, ...none, ...more } };
}

const stopping = (ledger: Ledger, more: Case = {}): Case => ({
  ...{ size: 3, ledger, spec: { ...archiveMode, suspend: true }, metadata: { finalizers: [finalizer] } },
  ...{ archive: working(ledger), jobs },
  ...more,
});

function next(about: Case): { says: string; ledger: Ledger } {
  const step = plan(observe(about));
  const effect = step.kind === "effect" ? step.effect : undefined;
  return { says: told(step), ledger: effect && "ledger" in effect ? effect.ledger : formed(3) };
}

const left = next(stopping(suspending)).ledger;
const closed = next(stopping(left)).ledger;
const saving = next(stopping(closed)).ledger;
const still = Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { clusterState: "NO_MIGRATION" as const }]));
const result = {
  ...{ generation: 4, nonce: saving.operation?.archive ?? "", digest: "d1", clusterId: "cluster-id" },
  ...{ version: "5.7.0", entries: 10, bytes: 100, jobs: 2 },
};
const done = { archive: working(saving, { phase: "Succeeded", result }), member: still };

test("is waited for no longer than its time, and then all others are saved without it", () => {
  expect(left.operation).toMatchObject({ step: "SuspendingJobs", busy });
  expect(left.operation?.archive, "whoever saves has to know of it").not.toBe(nonce);
  expect(next(stopping(left, { archive: working(suspending) })).says).toBe("DeleteArchiveJob");
  const start = plan(observe(stopping(left, { archive: { claim, work: undefined } })));
  expect(start).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save", busy: ["b"] } } });
  expect(closed.operation).toMatchObject({ step: "SuspendingJobs", clientsOut: true, busy });
  expect(saving.operation).toMatchObject({ step: "Saving", archived: [{ id: "r" }, { id: "b", ran: true }] });
  expect(next(stopping(saving)).says).toBe("NO_MIGRATION");
  expect(next(stopping(saving, { member: still })).says).toBe("wait Archiving");
  const end = next(stopping(saving, done));
  expect(end.says).toBe("Scale 3→0 Stop/Halting Q3");
  expect(end.ledger.archive?.jobs).toMatchObject([
    { id: "r", ran: true },
    { id: "b", ran: true, busy: { asOf: busy[0]?.asOf } },
  ]);
  expect(end.ledger.archive?.jobs[0]).not.toHaveProperty("busy");
});

const moving = (seconds: number, idle = seconds) => ({
  moving: { forMillis: seconds * 1_000, idleMillis: idle * 1_000 },
});
const inHaste = { ...archiveMode.losslessRestart, archive: { storage: { size: "1Gi" }, jobTimeoutSeconds: 30 } };
const deleted = (seconds: number): Case => ({
  metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - seconds * 1_000).toISOString() },
  deletionSeenAt: now - seconds * 1_000,
});

describe("is waited for", () => {
  test.each<[string, Partial<JobFacts>, Case, boolean]>([
    ["five minutes", moving(299), {}, true],
    ["and no longer", moving(301), {}, false],
    ["as long as its snapshot gets on", moving(4_000, 10), {}, true],
    [
      "five times as long as its last snapshot took",
      { ...moving(301), snapshot: { ...snapshot, startedAt: endedAt - 70_000 } },
      {},
      true,
    ],
    ["as long as its user wants", moving(31), { spec: { losslessRestart: inHaste, suspend: true } }, false],
    ["by a deletion for half of its time", moving(290), deleted(290), true],
    ["and no longer than that, whether its snapshot gets on or not", moving(290, 1), deleted(301), false],
    ["by nobody who never saw it so", { moving: undefined }, {}, true],
    ["also where it does not start", { status: "NOT_RUNNING", ...moving(301) }, {}, false],
  ])("%s", (_, job, more, waits) => {
    const { says } = next(stopping(suspending, { jobs: [rests, { ...stuck, ...job }], ...more }));
    expect(says).toBe(waits ? "wait JobMoving" : "WriteLedger Stop/SuspendingJobs Q3");
  });
});

test("comes to rest after all: it is saved as it is by then, by another Job", () => {
  const now = { jobs: [rests, { ...rests, id: "b" }] };
  for (const ledger of [left, closed]) {
    const { operation } = next(stopping(ledger, now)).ledger;
    expect(operation).toMatchObject({ step: "SuspendingJobs", busy: [] });
    expect(operation).not.toHaveProperty("clientsOut");
    expect(operation?.archive).not.toBe(ledger.operation?.archive);
  }
  const again = next(stopping(closed, now)).ledger;
  const create = plan(observe(stopping(again, { ...now, archive: { claim, work: undefined } })));
  expect(create).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save" } } });
  expect(create).not.toHaveProperty("effect.task.busy");
  const out = next(stopping(again, now)).ledger;
  expect(next(stopping(out, now)).says).toBe("WriteLedger Stop/Quiescing Q3");
});

test.each<[string, Case]>([
  ["the job runs again", { ...done, jobs: [rests, { ...stuck, status: "RUNNING" }] }],
  ["the job comes to rest, and has more than was copied", { ...done, jobs: [rests, { ...rests, id: "b" }] }],
  ["another job neither runs nor rests", { ...done, jobs: [...jobs, { ...stuck, id: "c" }] }],
  ["the Job failed", { archive: working(saving, { phase: "Failed" }), member: still }],
  ["a member went", { ...done, islands: [[0, 1]], pod: { 2: { ready: false } }, member: { ...still, 2: "NoAnswer" } }],
  ["it is not wanted any more", { ...done, spec: archiveMode }],
])("the stop is given up when %s", (_, more) => {
  expect(next(stopping(saving, more)).says).toBe("WriteLedger Stop/ResumingJobs Q3");
});

test("nobody counts as at rest while the list of jobs is not had", () => {
  expect(next(stopping(left, { jobs: "no answer" })).says).toBe("wait JobsUnknown");
  expect(next(stopping(saving, { ...done, jobs: "no answer" })).says).toBe("wait JobsUnknown");
});

test("a copy that was begun before clients were kept out is none", () => {
  const early = { archive: working(left, { phase: "Succeeded", result }) };
  expect(next(stopping(left, early)).says).toBe("WriteLedger Stop/ResumingJobs Q3");
});

test("a stop that is given up lets the others go on, and that one when it comes to rest", () => {
  const given = next(stopping(saving, { spec: archiveMode })).ledger;
  const back: Case = { spec: archiveMode };
  expect(next(stopping(given, back)).says).toBe("ResumeJob r");
  const running = { ...back, jobs: [{ ...rests, status: "RUNNING" as const }, stuck] };
  expect(next(stopping(given, running)).says).toBe("DeleteArchiveJob");
  const over = next(stopping(given, { ...running, archive: { claim, work: undefined } }));
  expect(over.says).toBe("WriteLedger rest 3 Q3");
  expect(over.ledger.jobs?.waiting).toMatchObject([{ id: "b", by: "Stop", asked: [clusterUid] }]);
  // The next attempt finds it as it is, waits for nobody, and has it go on after the start.
  const later = { ...over.ledger, lastOperation: { ...over.ledger.lastOperation!, finishedAt: at } };
  // It keeps first in mind since when all members are one view.
  const seen = next(stopping(later, { archive: { claim, work: undefined } })).ledger;
  const again = next(stopping(seen, { archive: { claim, work: undefined } })).ledger;
  expect(again.operation).toMatchObject({ step: "Preparing", busy });
  expect(next(stopping(again)).ledger.operation?.jobs).toContainEqual({ id: "b", refresh: false });
});

describe("a job that was on its way somewhere before the stop asked anything of it", () => {
  const others = suspendForArchive(begun, [{ id: "r", refresh: false }], at);
  const said = (mode: string) => ({
    refused: [
      {
        ...{ object: "Engine/orders", effect: "SuspendJob" },
        says: `suspend job b: Refused: IllegalStateException: Cannot SUSPEND_GRACEFUL: Job is already terminating in mode: ${mode}`,
      },
    ],
  });

  test.each<[string, Ledger]>([
    ["while the Job that saves is made ready", begun],
    ["while the others are suspended", others],
  ])("is left only after the engine has named that: %s", (_, ledger) => {
    expect(next(stopping(ledger)).says).toBe("SuspendJob b");
    const { says, ledger: after } = next(stopping(ledger, said("RESTART_GRACEFUL")));
    expect(says).toMatch(/^WriteLedger Stop/);
    expect(after.operation).toMatchObject({ busy: [{ id: "b" }] });
    expect(next(stopping(after)).says, "it is not asked twice").not.toBe("SuspendJob b");
  });

  test.each([
    ["RESTART_GRACEFUL", true],
    ["RESTART_FORCEFUL", true],
    ["SUSPEND_GRACEFUL", false],
    ["CANCEL_FORCEFUL", false],
  ])("goes on after the start if the engine was to restart it: %s", (mode, ran) => {
    const beside = next(stopping(others, said(mode))).ledger;
    const copied = next(stopping(next(stopping(beside)).ledger)).ledger;
    expect(copied.operation?.archived).toMatchObject([
      { id: "r", ran: true },
      { id: "b", ran, busy: { asOf: busy[0]?.asOf } },
    ]);
    // The same where it was known before the first job was suspended.
    const early = next(stopping(begun, said(mode))).ledger;
    expect(next(stopping(early)).ledger.operation?.jobs?.map(({ id }) => id)).toEqual(ran ? ["b"] : []);
  });
});

test("a stop does not begin beside more such jobs than the ledger has room for", () => {
  const many = (count: number): Case => {
    const jobs = Array.from({ length: count }, (_, index) => {
      const id = `0123-4567-89ab-${String(index).padStart(4, "0")}`;
      return { ...stuck, id, name: `reads from ${id}`, status: "NOT_RUNNING" as const };
    });
    return stopping(formed(3, { clusterId: "cluster-id" }), { archive: { claim, work: undefined }, jobs });
  };
  expect(next(many(1_000)).says).toBe("blocked TooManyJobs");
  // Kubernetes takes 256 KiB: all of them are listed, and archived.
  const about = many(650);
  let { ledger } = next(about);
  for (const _ of ["suspended", "clients out", "saving"]) {
    ledger = next({ ...about, ledger, archive: working(ledger) }).ledger;
  }
  expect(ledger.operation?.archived).toHaveLength(650);
  expect(writeLedger(ledger).length).toBeLessThan(256 * 1_024);
  expect((writeLedger(ledger).length * 1_000) / 650, "a thousand would not fit").toBeGreaterThan(256 * 1_024);
});

test("a stop that begins beside a job that cannot start warns of it at once", () => {
  const waits = { ...stuck, status: "NOT_RUNNING" } as const;
  const idle = { archive: { claim, work: undefined }, jobs: [rests, waits] };
  const step = plan(observe(stopping(formed(3, { clusterId: "cluster-id" }), idle)));
  expect(step).toMatchObject({ warning: "JobLeftBehind", says: expect.stringContaining("blocked (b)") });
});

test("while such a member ends, status says how long that takes", () => {
  const { ledger } = next(stopping(saving, done));
  const ending = { size: 0, pods: [1], archive: { claim, work: undefined } };
  expect(plan(observe(stopping(ledger, ending)))).toMatchObject({
    for: { check: "PodsLeaving", remedy: naming(/\b11\b/) },
  });
});

test("a deletion whose time is over while such a member still ends says that all is saved", () => {
  const { ledger } = next(stopping(saving, done));
  const archive = { claim: { ...claim, stamp: toClaimRecord(ledger, "orders") }, work: undefined };
  const step = plan(observe(stopping(ledger, { ...deleted(601), ...{ size: 0, pods: [1], archive } })));
  expect(step).toMatchObject({ effect: { kind: "RemoveFinalizer" }, says: naming(/\b4\b/) });
});

test("an older operator that takes over, and does not know of such jobs, gives the stop up", () => {
  const { busy: _, clientsOut: __, ...operation } = saving.operation!;
  expect(next(stopping({ ...saving, operation }, done)).says).toBe("WriteLedger Stop/Reactivating Q3");
});
