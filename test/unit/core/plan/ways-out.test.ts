import { expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import { toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { currentOperation } from "../../../../src/jetcluster/core/ledger/legacy-operation.ts";
import {
  beginArchiveStop,
  beginStopAbort,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { openLedger, reopenFromVolumes, reopenLedger } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { PodFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { acceptanceValue } from "../../../../src/jetcluster/core/model/spec/acceptance.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved, saving } from "../archive-cases.ts";
import { beginGrow, beginRoll, beginShrink, enterStep, retemplateGrow, takeNextAway } from "../first-release.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** Where a cluster would have waited for ever, or lost what it had, for something that nobody needs. */
const at = new Date(now - 60_000).toISOString();
const longAgo = new Date(now - 5 * 3_600_000).toISOString();
const kept = { metadata: { finalizers: [finalizer] } };
const deleted = { metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 10_000).toISOString() } };
const archive = { archive: { claim, work: undefined } };
const five = { ...archiveMode, replicas: 5 };
const old = { templateHash: "old" };
const badImage: Partial<PodFacts> = { ...{ ready: false, address: undefined, down: true }, trouble: "ErrImagePull" };
const noImage = { 0: badImage, 1: badImage, 2: badImage };
const job = { id: "r", refresh: false };
const suspended = [{ id: "r", status: "SUSPENDED" as const, suspension: "" }];
const unread: Case["jobs"] = "nobody answers";

const unformed = openLedger({ uid: clusterUid, version: "5.7.0", size: 3, at });
const rolling = beginRoll(formed(5), { size: 5, version: "5.7.0", jobs: [] }, at);
const rollingSuspended = enterStep(
  beginRoll(formed(5), { size: 5, version: "5.7.0", jobs: [job] }, at),
  "Replacing",
  at,
);
const shrinking = takeNextAway(beginShrink(formed(9), { from: 9, to: 3 }, [], at), at);
const reopened = reopenFromVolumes(
  { size: 3, quorumBase: 7, epoch: 4, version: "5.7.0", suspended: [{ id: "r", refresh: true }] },
  { uid: clusterUid, at, alive: true },
);
const preparing = beginArchiveStop(formed(3), { size: 3, because: "Suspend", nonce: "0123456789abcdef" }, at);
const givenUp = (step: "Reactivating" | "ResumingJobs"): Ledger =>
  beginStopAbort(suspendForArchive(preparing, [job], at), { step, failure: "no room" }, at);
const savingLong: Ledger = {
  ...(saving.ledger as Ledger),
  operation: { ...(saving.ledger as Ledger).operation!, startedAt: longAgo },
};
const withoutClass = { ...claim, bound: false, withoutClass: true };
const starting = { ...saving.archive!.work!, phase: "Starting" as const };
/** One of three is lost with its node; the others are one view. */
const twoLeft: Case = {
  ...{ size: 3, spec: archiveMode, ...kept, ...archive, islands: [[0, 1]] },
  ...{ member: { 2: "NoAnswer" }, pod: { 2: { ready: false, nodeLost: true } }, jobs: suspended },
};
const calm = { clusterState: "NO_MIGRATION" } as const;
const minority = { splitBrain: { minority: "SuspendJobs" as const } };
const split: Case = {
  ...{
    size: 5,
    islands: [
      [0, 1, 2],
      [3, 4],
    ],
  },
  sides: [{ of: [3, 4], jobs: [{ id: "u", status: "RUNNING", protected: false }] }],
};

/** A growth from one, or a roll of three, had written another template than the only member has that is left. */
const onlyOne = {
  size: 1,
  statefulSet: { templateHash: "new", specHash: "new" },
  specHash: "new",
  templateHash: "new",
};
const triedThree = retemplateGrow(beginGrow(formed(1), { from: 1, to: 3 }, at), "5.7.0");
const withoutRoom: Partial<PodFacts> = { ready: false, address: undefined, createdAt: Date.parse(longAgo) };
const few = { ...archiveMode, backupCount: 2, suspend: true };
const mostHaveNoRoom: Case = { size: 3, spec: few, ...kept, ...archive, islands: [[0]] };

test.each<[string, Case, string]>([
  [
    "the only member that is left has an older template: it stays, with all that it holds",
    {
      ...onlyOne,
      ledger: beginShrink(triedThree, { from: 2, to: 1 }, [], at),
      pod: { 0: old },
      spec: { replicas: 1 },
    },
    "WriteLedger rest 1 Q1",
  ],
  [
    "the only member came up by itself while it was to be replaced: it stays",
    { ...onlyOne, ledger: beginRoll(formed(1), { size: 1, version: "5.7.0", jobs: [] }, at), pod: { 0: old } },
    "WriteLedger rest 1 Q1",
  ],
  [
    "the only member has another template than was tried beside it, and that is taken back: nobody is replaced",
    { ...onlyOne, specHash: "spec", templateHash: "old", pod: { 0: old }, spec: { replicas: 1 } },
    "WriteTemplate Roll/Replacing Q1",
  ],
  [
    "stopped while most have no room: these go first",
    { ...mostHaveNoRoom, pod: { 1: withoutRoom, 2: withoutRoom } },
    "Scale 3→2 Shrink/Leaving Q3",
  ],

  [
    "deleted while it is rolled, it is saved before anybody else is replaced",
    { size: 5, ledger: rolling, spec: five, ...deleted, ...archive, pod: { 0: old, 1: old } },
    "WriteLedger rest 5 Q5",
  ],
  [
    "deleted while jobs are suspended for a roll, these go on first",
    { size: 5, ledger: rollingSuspended, spec: five, ...deleted, ...archive, pod: { 0: old }, jobs: suspended },
    "ResumeJob r",
  ],
  [
    "and for no other template, which the API server may refuse for ever",
    {
      ...{ size: 5, ledger: enterStep(rollingSuspended, "ResumingJobs", at), spec: five, ...deleted, ...archive },
      ...{ jobs: suspended, statefulSet: { specHash: "other" } },
    },
    "ResumeJob r",
  ],
  [
    "deleted while it shrinks, it is saved before anybody else leaves",
    { size: 7, ledger: shrinking, spec: { ...archiveMode, replicas: 3 }, ...deleted, ...archive },
    "WriteLedger rest 7 Q7",
  ],
  [
    "deleted before anything has formed, nobody is waited for",
    { size: 3, ledger: unformed, spec: archiveMode, ...deleted, ...archive, pod: noImage, jobs: unread },
    "Scale 3→0 Stop/Halting Q3",
  ],
  [
    "nor where it is suspended then",
    { size: 3, ledger: unformed, spec: { ...archiveMode, suspend: true }, ...kept, ...archive, pod: noImage },
    "Scale 3→0 Stop/Halting Q3",
  ],
  [
    "standing still, it is saved no longer than its user allows, also when a member is silent",
    { ...saving, ledger: savingLong, member: { ...saving.member, 2: "NoAnswer" } },
    "WriteLedger Stop/Reactivating Q3",
  ],
  [
    "after a stop that was given up, the majority that is left works again without the lost member",
    { ...twoLeft, ledger: givenUp("Reactivating") },
    "NO_MIGRATION",
  ],
  [
    "once its state has changed for it",
    { ...twoLeft, ledger: givenUp("Reactivating"), member: { ...twoLeft.member, 0: calm, 1: calm } },
    "WriteLedger Stop/ResumingJobs Q3",
  ],
  ["and its jobs go on", { ...twoLeft, ledger: givenUp("ResumingJobs") }, "ResumeJob r"],
  [
    "which a minority does not",
    { ...twoLeft, islands: [[0]], member: { 1: "NoAnswer", 2: "NoAnswer" }, ledger: givenUp("ResumingJobs") },
    "wait MembersUnknown",
  ],
  [
    "a stop that can never be prepared ends when another mode is asked for",
    { size: 3, ledger: preparing, spec: { suspend: true }, archive: { claim: withoutClass, work: starting } },
    "DeleteArchiveJob",
  ],
  [
    "and at once when the JetCluster is deleted",
    { size: 3, ledger: preparing, spec: archiveMode, ...deleted, archive: { claim: withoutClass, work: starting } },
    "Scale 3→0 Stop/Halting Q3",
  ],
  [
    "a PASSIVE that a person set is named although a member that starts waits for it to end",
    {
      ...{ size: 3, islands: [[0, 1]], pod: { 2: { ready: false } } },
      member: { 0: { clusterState: "PASSIVE" }, 1: { clusterState: "PASSIVE" }, 2: "NoAnswer" },
    },
    "blocked ForeignClusterState",
  ],
  [
    "scaled down by hand, a corrected spec still comes to a pod that cannot run",
    {
      ...{ size: 2, ledger: formed(3), islands: [[0]], statefulSet: { specHash: "other" } },
      ...{ member: { 1: "NoAnswer" }, pod: { 1: { ...badImage, createdAt: now - 300_000 } } },
    },
    "WriteTemplate Roll/Replacing Q3",
  ],
  [
    "split while a stop is prepared, the smaller side's jobs are suspended as its user wants",
    {
      ...split,
      ledger: { ...preparing, quorumBase: 5, formedSize: 5 },
      ...kept,
      spec: { ...five, ...minority, suspend: true },
    },
    "WriteLedger Stop/Preparing Q5",
  ],
  [
    "made again after a shrink, its quorum is that of the members it has",
    { size: 3, ledger: reopenLedger({ size: 3, quorumBase: 7, epoch: 4, version: "5.7.0" }, { uid: clusterUid, at }) },
    "WriteLedger rest 3 Q3",
  ],
  [
    "also where its members kept its state, and jobs were suspended for that shrink",
    { size: 3, ledger: enterStep(reopened, "ResumingJobs", at) },
    "WriteLedger rest 3 Q3",
  ],
])("%s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

/** Without its StatefulSet. */
const remembered = (ledger: Ledger, more: Case = {}): Case => ({
  ...{ spec: archiveMode, archive: { claim: { ...claim, stamp: toClaimRecord(ledger, "orders") }, work: undefined } },
  status: { replicas: 3, quorum: { base: 3, needed: 2, live: 3 } },
  ...more,
});

function ledgerAfter(about: Case): Ledger {
  const step = plan(observe(about));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(`${told(step)} writes no ledger`);
  return step.effect.ledger;
}

test("an acceptance that was used up accepts nothing again when the ledger is lost with the StatefulSet", () => {
  const accepted = acceptanceValue({ uid: clusterUid, generation: 1 }, undefined, "restore-archive");
  const left = { metadata: { finalizers: [finalizer], annotations: { [annotation.accept]: accepted } } };
  expect(ledgerAfter(remembered(formed(3, { archive: saved, accepted }), left)).accepted).toBe(accepted);
});

test.each([
  [false, "Start/Activating"],
  // Its protection may be off: that is put right first.
  [true, "Roll/RefreshingQuorum"],
])(
  "jobs that a roll or a shrink had suspended (quorum refreshed: %j) go on when the ledger was lost",
  (refresh, step) => {
    const jobs = [{ id: "r", refresh }];
    const suspending = beginShrink(formed(3), { from: 3, to: 1 }, jobs, at);
    const ledger = ledgerAfter(remembered(suspending, { ...kept, pods: [0, 1, 2], jobs: suspended }));
    const operation = currentOperation(ledger);
    expect(`${operation?.kind}/${operation?.step}`).toBe(step);
    expect(operation?.jobs).toEqual(jobs);
  },
);
