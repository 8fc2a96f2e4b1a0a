import { expect, test } from "vitest";
import { pendingObjects } from "../../../../../src/jetcluster/controller/observe/find-pending-pods-and-pvcs.ts";

import type { ArchiveFacts } from "../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { claim, savingCase } from "../../core/archive-fixture.ts";
import { type Case, now, observe } from "../../core/observation-fixture.ts";

const nothingPending = { pods: [], unstarted: [], ended: [], claims: [], blockedForMillis: 0 };
const killed = { reason: "Error", exitCode: 143, terminationMessage: undefined, recovered: false };
const withTerminatedMember = (more: object): Case => ({
  size: 3,
  pod: { 0: { ready: false, ended: { ...killed, ...more } } },
});
const first = { name: "orders-0", uid: "pod-0" };
const archivePod = { name: "orders-archive-x", uid: "p9" };
const starting = { address: undefined, ready: false };

/** Returns a cluster whose archive Job has a starting pod, with these overrides. */
function withArchiveJob(more: object): Case {
  const { claim, work } = savingCase.archive!;
  return { ...savingCase, archive: { claim, work: { ...work!, pod: archivePod, phase: "Starting", ...more } } };
}

const withNewArchivePvc = (work: ArchiveFacts["work"]): Case => ({
  ...savingCase,
  archive: { claim: { ...claim, bound: false, createdAt: now }, work },
});

/** Returns a cluster with an hour-old unbound archive PVC and this reason in its LosslessReady condition. */
function withOldArchivePvc(reason: string, more: object = {}): Case {
  const lastTransitionTime = new Date(now).toISOString();
  const condition = { type: "LosslessReady", status: "False", reason, message: "", lastTransitionTime } as const;
  const unbound = { ...claim, bound: false, createdAt: now - 3_600_000, ...more };
  return { ...savingCase, archive: { claim: unbound, work: undefined }, status: { conditions: [condition] } };
}

test("takes the age of a blocker from the status, so that a restarted operator reads events immediately", () => {
  const since = new Date(now - 60_000).toISOString();
  const blockedBy = [{ check: "PodsNotReady", observed: "", needed: "", remedy: "", since }];
  expect(pendingObjects(observe({ size: 3, pods: [0, 1], status: { blockedBy } })).blockedForMillis).toBe(60_000);
});

test.each<[string, Case, object]>([
  ["nothing in steady state", { size: 3 }, {}],
  ["a missing pod", { size: 3, pods: [0, 1] }, { pods: ["orders-2"] }],
  ["a pod that does not start and reports no reason", { size: 3, pod: { 0: starting } }, { unstarted: [first] }],
  ["no pod that reports its own reason", { size: 3, pod: { 0: { ...starting, waitingReason: "Unschedulable" } } }, {}],
  ["no terminating pod", { size: 3, pod: { 0: { ...starting, terminating: true } } }, {}],
  ["a member that was killed", withTerminatedMember({}), { ended: [first] }],
  ["no member that has restarted since", withTerminatedMember({ recovered: true }), {}],
  ["no member whose pod reports why it terminated", withTerminatedMember({ reason: "OOMKilled", exitCode: 137 }), {}],
  ["no member that ended by itself", withTerminatedMember({ exitCode: 1 }), {}],
  ["an unbound PVC", { size: 1, claims: [{ bound: false }] }, { claims: ["data-orders-0"] }],
  [
    "a new archive PVC that no pod uses yet",
    withNewArchivePvc(undefined),
    { claims: [claim.name], unusedClaim: claim.name },
  ],
  [
    "a new archive PVC that the save pod waits for",
    withNewArchivePvc(savingCase.archive!.work),
    { claims: [claim.name] },
  ],
  ["no old archive PVC", withOldArchivePvc("ArchiveVolume"), {}],
  [
    "an archive PVC whose provisioning fails",
    withOldArchivePvc("ArchiveVolumeUnavailable"),
    { claims: [claim.name], unusedClaim: claim.name, unprovisionedClaim: claim.name },
  ],
  [
    "no archive PVC that reports its own problem",
    withOldArchivePvc("ArchiveVolumeUnavailable", { withoutClass: true }),
    {},
  ],
  ["the pod that saves, which does not start", withArchiveJob({ address: undefined }), { unstarted: [archivePod] }],
  [
    "the Job that saves, which has no pod",
    withArchiveJob({ pod: undefined }),
    { job: { name: "orders-archive", uid: "j1" } },
  ],
  ["not the pod that saves once it runs", withArchiveJob({}), {}],
  ["not a pod that reports its own problem", withArchiveJob({ address: undefined, problem: "no room" }), {}],
])("lists as pending: %s", (_, scenario, expected) => {
  expect(pendingObjects(observe(scenario))).toEqual({
    namespace: "shop",
    statefulSet: { name: "orders", uid: expect.any(String) },
    ...nothingPending,
    ...expected,
  });
});
