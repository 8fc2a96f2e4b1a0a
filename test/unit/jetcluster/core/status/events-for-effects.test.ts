import { expect, test } from "vitest";
import type { Ledger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import type { Effect, Step } from "../../../../../src/jetcluster/core/plan/step/step.ts";
import { eventForEffect } from "../../../../../src/jetcluster/core/status/events-for-effects.ts";
import { withOperationRecord } from "../legacy-ledger-fixture.ts";
import { formedLedger } from "../observation-fixture.ts";

type EffectStep = Extract<Step, { readonly kind: "effect" }>;
const preconditions = {
  clusterUid: "1",
  generation: 1,
  statefulSetUid: "2",
  ledgerEpoch: 1,
  view: undefined,
  pods: [],
};
const eventFor = (effect: Effect, before?: Ledger, more: Partial<EffectStep> = {}) =>
  eventForEffect({ kind: "effect", effect, preconditions, message: "", ...more }, before);

const at = "2026-01-01T00:00:00.000Z";
const ledger = formedLedger(3);
const withOperation = (
  kind: "Grow" | "Shrink" | "Roll" | "Stop" | "Start",
  more: Partial<NonNullable<Ledger["operation"]>> = {},
) =>
  withOperationRecord(formedLedger(3), { kind, from: 3, to: 3, replicas: 3, step: "Joining", startedAt: at, ...more });
const withLastOperation = (
  kind: "Grow" | "Shrink" | "Roll" | "Stop",
  result: "Succeeded" | "Abandoned" = "Succeeded",
) => formedLedger(3, { lastOperation: { kind, result, finishedAt: at } });
const archive = {
  generation: 1,
  nonce: "a",
  digest: "b",
  at,
  version: "5.7.0",
  entries: 0,
  bytes: 0,
  jobs: [],
};
const task = { nonce: "a", size: 3, members: [], clusterName: "orders", mapStores: {} };
const ledgerWrite = (after: Ledger): Effect => ({ kind: "WriteLedger", ledger: after });

const cases: readonly [what: string, effect: Effect, before: Ledger | undefined, reason: string | undefined][] = [
  ["more members", { kind: "Scale", from: 3, to: 5, ledger }, ledger, "ScalingUp"],
  ["one member less", { kind: "Scale", from: 5, to: 4, ledger }, ledger, "ScalingDown"],
  ["all members stop", { kind: "Scale", from: 3, to: 0, ledger }, ledger, "Stopping"],
  ["all members start", { kind: "Scale", from: 0, to: 3, ledger }, ledger, "Starting"],
  [
    "all are saved, and stop",
    { kind: "Scale", from: 3, to: 0, ledger: formedLedger(3, { archive }) },
    ledger,
    "BackupCompleted",
  ],
  ["a growth ends", ledgerWrite(withLastOperation("Grow")), withOperation("Grow"), "ScaledUp"],
  ["a shrink ends", ledgerWrite(withLastOperation("Shrink")), withOperation("Shrink"), "ScaledDown"],
  ["a roll ends", ledgerWrite(withLastOperation("Roll")), withOperation("Roll"), "RolledOut"],
  ["a growth is taken back", ledgerWrite(withLastOperation("Grow", "Abandoned")), withOperation("Grow"), undefined],
  [
    "a stop that could not save",
    ledgerWrite(withOperation("Stop", { step: "ResumingJobs", archive: "a", failure: "full" })),
    withOperation("Stop", { step: "Preparing", archive: "a" }),
    "BackupFailed",
  ],
  [
    "an archive is back in the members",
    ledgerWrite(withOperation("Start", { step: "Loaded" })),
    withOperation("Start", { step: "Loading" }),
    "RestoreCompleted",
  ],
  ["a step is written down", ledgerWrite(withOperation("Grow")), ledger, undefined],
  ["a lost ledger is written again", ledgerWrite(formedLedger(3, { archive })), undefined, undefined],
  ["a template", { kind: "WriteTemplate", ledger }, ledger, "WriteTemplate"],
  ["a StatefulSet", { kind: "CreateStatefulSet", replicas: 3, ledger }, undefined, "CreateStatefulSet"],
  ["a pod", { kind: "DeletePod", name: "orders-0", uid: "1" }, ledger, "MemberReplaced"],
  ["a volume", { kind: "DeleteClaim", name: "data-orders-3", uid: "1" }, ledger, "DeleteClaim"],
  ["the engine's state", { kind: "ChangeClusterState", to: "PASSIVE" }, ledger, "ChangeClusterState"],
  ["a job stops", { kind: "SuspendJob", job: "1" }, ledger, "SuspendJob"],
  ["a job is resumed", { kind: "ResumeJob", job: "1" }, ledger, "ResumeJob"],
  ["a job's quorum", { kind: "SetJobProtection", job: "1", protection: "Off" }, ledger, "SetJobProtection"],
  ["a save", { kind: "CreateArchiveJob", task: { ...task, kind: "save" } }, ledger, "BackupStarted"],
  ["a restore", { kind: "CreateArchiveJob", task: { ...task, kind: "restore" } }, ledger, "RestoreStarted"],
  ["the end of either", { kind: "DeleteArchiveJob", name: "orders-archive", uid: "1" }, ledger, undefined],
  ["a finalizer", { kind: "AddFinalizer" }, ledger, undefined],
  ["none any more", { kind: "RemoveFinalizer" }, ledger, undefined],
];

test.each(cases)("%s", (_, effect, before, reason) => {
  const event = eventFor(effect, before);
  expect(event?.reason).toBe(reason);
  // Release 0.1.0 used the kind of the effect as the reason.
  if (event) expect(event.action).toBe(effect.kind);
});

test("reports a failure, or something that an effect leaves behind, as a Warning", () => {
  const failed = ledgerWrite(withOperation("Stop", { step: "ResumingJobs", archive: "a", failure: "full" }));
  expect(eventFor(failed, withOperation("Stop", { step: "Preparing", archive: "a" }))?.type).toBe("Warning");
  expect(eventFor(ledgerWrite(ledger), ledger, { warning: "JobLeftBehind" })).toEqual({
    type: "Warning",
    reason: "JobLeftBehind",
    action: "WriteLedger",
  });
  expect(eventFor({ kind: "ResumeJob", job: "1" }, ledger)?.type).toBe("Normal");
});
