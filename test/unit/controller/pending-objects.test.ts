import { expect, test } from "vitest";
import { pendingObjects } from "../../../src/jetcluster/controller/observe/pending-objects.ts";
import type { ArchiveFacts } from "../../../src/jetcluster/core/model/archive/archive.ts";
import { claim, saving } from "../core/archive-cases.ts";
import { type Case, now, observe } from "../core/observation-fixture.ts";

const nothing = { pods: [], unstarted: [], ended: [], claims: [], saidFor: 0 };
const killed = { reason: "Error", exitCode: 143, lastWords: undefined, recovered: false };
const endedAs = (more: object): Case => ({ size: 3, pod: { 0: { ready: false, ended: { ...killed, ...more } } } });
const first = { name: "orders-0", uid: "pod-0" };
const archivePod = { name: "orders-archive-x", uid: "p9" };
const starting = { address: undefined, ready: false };

/** A cluster whose Job has this pod. */
function savedBy(more: object): Case {
  const { claim, work } = saving.archive!;
  return { ...saving, archive: { claim, work: { ...work!, pod: archivePod, phase: "Starting", ...more } } };
}

const made = (work: ArchiveFacts["work"]): Case => ({
  ...saving,
  archive: { claim: { ...claim, bound: false, createdAt: now }, work },
});

/** An archive claim without a volume, an hour old, in a cluster that says this of it. */
function aged(reason: string, more: object = {}): Case {
  const lastTransitionTime = new Date(now).toISOString();
  const condition = { type: "LosslessReady", status: "False", reason, message: "", lastTransitionTime } as const;
  const unbound = { ...claim, bound: false, createdAt: now - 3_600_000, ...more };
  return { ...saving, archive: { claim: unbound, work: undefined }, status: { conditions: [condition] } };
}

test("what status has said for a while is asked after at once, also by an operator that has just started", () => {
  const since = new Date(now - 60_000).toISOString();
  const blockedBy = [{ check: "PodsNotReady", observed: "", needed: "", remedy: "", since }];
  expect(pendingObjects(observe({ size: 3, pods: [0, 1], status: { blockedBy } })).saidFor).toBe(60_000);
});

test.each<[string, Case, object]>([
  ["nothing at rest", { size: 3 }, {}],
  ["a pod that is not there", { size: 3, pods: [0, 1] }, { pods: ["orders-2"] }],
  ["a pod that does not start, and does not say why", { size: 3, pod: { 0: starting } }, { unstarted: [first] }],
  ["no pod that says why itself", { size: 3, pod: { 0: { ...starting, trouble: "Unschedulable" } } }, {}],
  ["no pod that goes", { size: 3, pod: { 0: { ...starting, terminating: true } } }, {}],
  ["a member that was killed", endedAs({}), { ended: [first] }],
  ["no member that ran again since", endedAs({ recovered: true }), {}],
  ["no member whose pod says why it ended", endedAs({ reason: "OOMKilled", exitCode: 137 }), {}],
  ["no member that ended by itself", endedAs({ exitCode: 1 }), {}],
  ["a claim without a volume", { size: 1, claims: [{ bound: false }] }, { claims: ["data-orders-0"] }],
  ["a new archive claim, which no pod uses yet", made(undefined), { claims: [claim.name], unusedClaim: claim.name }],
  ["a new archive claim, which the pod that saves waits for", made(saving.archive!.work), { claims: [claim.name] }],
  ["no archive claim that has long been there", aged("ArchiveVolume"), {}],
  [
    "an archive claim whose volume is refused",
    aged("ArchiveVolumeUnavailable"),
    { claims: [claim.name], unusedClaim: claim.name, refusedClaim: claim.name },
  ],
  ["no archive claim that says itself what it lacks", aged("ArchiveVolumeUnavailable", { withoutClass: true }), {}],
  ["the pod that saves, which does not start", savedBy({ address: undefined }), { unstarted: [archivePod] }],
  ["the Job that saves, which has no pod", savedBy({ pod: undefined }), { job: { name: "orders-archive", uid: "j1" } }],
  ["not the pod that saves once it runs", savedBy({}), {}],
  ["nor one that says why itself", savedBy({ address: undefined, trouble: "no room" }), {}],
])("wanting is %s", (_, about, wanting) => {
  expect(pendingObjects(observe(about))).toEqual({ namespace: "shop", statefulSet: "orders", ...nothing, ...wanting });
});
