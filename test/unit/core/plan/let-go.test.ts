import { expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import { enterHalting, finishStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** A stopped cluster is being deleted: what its claims say then decides for good what becomes of the volumes. */
const at = "2026-01-01T11:00:00.000Z";
const halting = enterHalting(formed(3), { size: 3, lossless: true, because: "Remove", archive: saved }, at);
const stopped = finishStop(halting, at);
const stamp = toClaimRecord(stopped, "orders");
const deletedBefore = (seconds: number) => ({
  metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - seconds * 1_000).toISOString() },
});
const goesWithIt = { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" as const } };
const tied = { claim: { ...claim, stamp, tied: true }, work: undefined };
const free = { claim: { ...claim, stamp }, work: undefined };
const going = { size: 0, ledger: stopped, spec: archiveMode, ...deletedBefore(1) };
const isRefused = { refused: [{ object: "PersistentVolumeClaim/orders-archive", says: "no" }] };

test.each<[string, Case, string]>([
  ["goes when its claims stay, as they are to", { ...going, archive: free }, "RemoveFinalizer"],
  ["not while they would be deleted with it", { ...going, archive: tied }, "wait RetentionPending"],
  ["unless they are to", { ...going, spec: { ...archiveMode, ...goesWithIt }, archive: tied }, "RemoveFinalizer"],
  [
    "not while they would stay although they are not to",
    { ...going, spec: { ...archiveMode, ...goesWithIt }, archive: free },
    "wait RetentionPending",
  ],
  [
    "nor when the operator was away until the deletion's time was over",
    { ...going, ...deletedBefore(90_000), archive: tied },
    "wait RetentionPending",
  ],
  [
    "nor then before the claim says what was saved",
    { ...going, ledger: halting, ...deletedBefore(90_000), archive: { claim, work: undefined } },
    "wait StampMissing",
  ],
  [
    "but then, where the API server refuses the write",
    { ...going, ...deletedBefore(90_000), ...isRefused, archive: tied },
    "RemoveFinalizer",
  ],
  [
    "where the namespace goes too, so do they",
    { ...going, namespaceTerminating: true, archive: tied },
    "RemoveFinalizer",
  ],
  [
    "also where the StatefulSet is gone before",
    { spec: archiveMode, ...deletedBefore(1), archive: tied },
    "wait RetentionPending",
  ],
  [
    "another cluster's claim is never touched, and not waited for",
    {
      ...{ spec: { ...archiveMode, ...goesWithIt }, ...deletedBefore(1) },
      archive: { claim: { ...claim, stamp: { ...stamp, uid: "other" } }, work: undefined },
    },
    "RemoveFinalizer",
  ],
])("a JetCluster %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

test.each<[string, Case, boolean]>([
  ["no StatefulSet is seen, which may only lack its label", deletedBefore(1), true],
  ["its StatefulSet has stopped", { ...going, archive: free }, false],
  ["its time is over, whatever still runs", deletedBefore(90_000), false],
  ["its namespace goes too", { ...deletedBefore(1), namespaceTerminating: true }, false],
])("a JetCluster goes because %s", (_, about, unseen) => {
  expect(plan(observe(about))).toMatchObject({ effect: { kind: "RemoveFinalizer", unseen } });
});

test("a deletion's time begins with the operator's first look: one that was away has not tried to save anything", () => {
  const running: Case = { size: 3, spec: archiveMode, archive: free, ...deletedBefore(90_000) };
  expect(told(plan(observe({ ...running, ledger: { ...formed(3), unsaved: { at, jobs: [] } } })))).toBe(
    "wait StampMissing",
  );
  expect(told(plan(observe(running))), "what is lost is written down first").toBe("WriteLedger rest 3 Q3");
  expect(told(plan(observe({ ...running, deletionSeenAt: now - 1_000 })))).toBe("WriteLedger Stop/Preparing Q3");
});
