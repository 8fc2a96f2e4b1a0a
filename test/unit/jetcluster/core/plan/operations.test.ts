/** Table tests of the planner for scale-down, rolling update, stop, start and deletion. */

import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginStart,
  beginStop,
  beginStopAbort,
  enterHalting,
  finishStop,
  recordClientsAllowed,
} from "../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../../src/jetcluster/core/ledger/transitions.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import {
  beginLegacyRollout,
  beginLegacyScaleDown,
  enterResumingJobs,
  enterStep,
  removeNextMember,
  withOperationRecord,
} from "../legacy-ledger-fixture.ts";
import {
  addressAt,
  type Case,
  clusterUid,
  formedLedger,
  now,
  observe,
  uuidAt,
  viewWith,
} from "../observation-fixture.ts";
import { summarizeStep } from "./summarize-step.ts";

const at = "2026-01-01T11:00:00.000Z";
const acceptance = `${clusterUid}/1/lose-data`;
const accepted = { annotations: { [annotation.accept]: acceptance } };
const hotRestart = {
  licenseKeySecretRef: { name: "licence", key: "key" },
  losslessRestart: { mode: "HotRestart" as const, hotRestart: { storage: { size: "1Gi" } } },
};
const volumes = (size: number) => Array.from({ length: size }, () => ({}));
const withFinalizerAndPvcs = { metadata: { finalizers: [finalizer] }, claims: volumes(3) };
const deleting = { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" as const } };
const protectedJob = { id: "p", name: "payments", protected: true, quorum: 2 };

/** Returns a ledger without the member list. Recording the members has its own tests. */
function withoutMembers(size: number): Ledger {
  const { members: _, ...ledger } = formedLedger(size);
  return ledger;
}

const shrinking = beginLegacyScaleDown(withoutMembers(5), { from: 5, to: 3 }, [], at);
/** Returns the ledger of a scale-down from five members that has reached its target size. */
function endedAt(to: number, jobs: { id: string; refresh: boolean }[] = []): Ledger {
  const begun = beginLegacyScaleDown(withoutMembers(5), { from: 5, to }, jobs, at);
  return jobs.length > 0 ? removeNextMember(begun, at) : begun;
}

const suspending = beginLegacyScaleDown(withoutMembers(3), { from: 3, to: 1 }, [{ id: "p", refresh: true }], at);
/** Returns a scale-down that suspends two jobs, with the given job first in the ledger. */
function suspendingBoth(first: "p" | "q"): Ledger {
  const jobs = [first, first === "p" ? "q" : "p"].map((id) => ({ id, refresh: false }));
  return beginLegacyScaleDown(withoutMembers(3), { from: 3, to: 1 }, jobs, at);
}
/** A scale-down that was aborted before any member left. Its job still has to be resumed. */
const aborted = enterResumingJobs(
  beginLegacyScaleDown(withoutMembers(5), { from: 5, to: 3 }, [{ id: "p", refresh: false }], at),
  at,
);
const rolling = beginLegacyRollout(formedLedger(3), { size: 3, version: "5.7.0", jobs: [] }, at);
const rollingFive = beginLegacyRollout(formedLedger(5), { size: 5, version: "5.7.0", jobs: [] }, at);
const suspendAll = { jobs: { duringDisruption: "Suspend" as const } };
const rollSuspending = beginLegacyRollout(
  formedLedger(3),
  { size: 3, version: "5.7.0", jobs: [{ id: "p", refresh: false }] },
  at,
);
const quiescing = beginStop(formedLedger(3), 3, "Suspend", at);
const reactivating = enterStep(quiescing, "Reactivating", at);
/** Returns a job whose snapshot has made no progress for this many seconds. */
const stalledJob = (seconds: number) => ({
  ...{ id: "b", status: "COMPLETING" as const },
  moving: { forMillis: seconds * 1_000, idleMillis: seconds * 1_000 },
});
const halting = enterHalting(quiescing, { size: 3, lossless: true, because: "Suspend" }, at);
const stopped = finishStop(halting, at);
const starting = beginStart(stopped, 3, at);
const justStarted = beginStart(stopped, 3, new Date(now - 60_000).toISOString());
const lost = finishStop(enterHalting(formedLedger(3), { size: 3, lossless: false, because: "Suspend" }, at), at);
const withoutAddress = { ready: false, address: undefined };
/** Makes these pods unschedulable. The other members form one view. */
const unscheduled = (...ordinals: readonly number[]) => ({
  pod: Object.fromEntries(ordinals.map((ordinal) => [ordinal, withoutAddress])),
  islands: [[0, 1, 2, 3, 4].filter((ordinal) => !ordinals.includes(ordinal))],
});
const failedCreate = { object: "Pod/orders-4", says: "FailedCreate: exceeded quota" };
/** Member 5 is the next to leave, and pods 3 and 4 are not members. */
const pastThree = { size: 6, spec: { replicas: 3 }, islands: [[0, 1, 2, 5]] };
/** The last pod cannot start. */
const hanging = {
  pod: { 2: { ready: false, address: undefined, trouble: "ImagePullBackOff" } },
  islands: [[0, 1]],
};
const passive = {
  0: { clusterState: "PASSIVE" },
  1: { clusterState: "PASSIVE" },
  2: { clusterState: "PASSIVE" },
} as const;
const noMigration = {
  0: { clusterState: "NO_MIGRATION" },
  1: { clusterState: "NO_MIGRATION" },
  2: { clusterState: "NO_MIGRATION" },
} as const;

/**
 * Each row has a title, a case, and the expected step: the effect with its numbers, or the reason why nothing is done.
 */
const cases: Record<string, [string, Case, string][]> = {
  shrink: [
    ["one member at a time", { size: 5, spec: { replicas: 3 } }, "Scale 5→4 Shrink/Leaving Q5"],
    [
      "not before evictions are held off",
      { size: 5, spec: { replicas: 3 }, budget: { maxUnavailable: 1 } },
      "wait BudgetOpen",
    ],
    [
      "not before the budget is in force",
      { size: 5, spec: { replicas: 3 }, budget: { inForce: false } },
      "wait BudgetOpen",
    ],
    ["not while the jobs are unknown", { size: 5, spec: { replicas: 3 }, jobs: "asked once" }, "wait JobsUnknown"],
    [
      "not while a member is unsafe",
      { size: 5, spec: { replicas: 3 }, member: { 2: { safe: false } } },
      "wait PartitionsNotSafe",
    ],
    [
      "not while the cluster is split",
      {
        size: 5,
        spec: { replicas: 3 },
        islands: [
          [0, 1, 2],
          [3, 4],
        ],
      },
      "wait ViewsDiffer",
    ],
    [
      "not while a member is silent",
      { size: 5, spec: { replicas: 3 }, member: { 1: "NoAnswer: timeout" } },
      "wait MembersUnknown",
    ],
    [
      "the next one after the last has gone",
      { size: 4, spec: { replicas: 3 }, ledger: shrinking },
      "Scale 4→3 Shrink/Leaving Q5",
    ],
    [
      "past a pod without room further down, where those that stay are whole and safe",
      { size: 5, spec: { replicas: 3 }, ...unscheduled(3) },
      "Scale 5→4 Shrink/Leaving Q5",
    ],
    [
      "past such a pod, jobs first that are to be suspended",
      {
        size: 5,
        spec: { replicas: 3 },
        ...unscheduled(3),
        ledger: beginLegacyScaleDown(withoutMembers(5), { from: 5, to: 3 }, [{ id: "p", refresh: false }], at),
        jobs: [protectedJob],
      },
      "SuspendJob p",
    ],
    [
      "not past one of those that stay",
      { size: 5, spec: { replicas: 3, backupCount: 2 }, ...unscheduled(1, 3) },
      "wait PodsNotReady",
    ],
    [
      "not past such a pod while others are unsafe",
      { size: 5, spec: { replicas: 3 }, ...unscheduled(3), member: { 2: { safe: false } } },
      "wait PartitionsNotSafe",
    ],
    [
      "further, where its own end waits for a pod without room that is not wanted any more",
      { size: 4, spec: { replicas: 3 }, ledger: endedAt(4), ...unscheduled(3, 4) },
      "Scale 4→3 Shrink/Leaving Q5",
    ],
    [
      "further with the jobs on its list that are suspended",
      { size: 4, spec: { replicas: 3 }, ledger: endedAt(4, [{ id: "p", refresh: false }]), ...unscheduled(3, 4) },
      "Scale 4→3 Shrink/Leaving Q5",
    ],
    [
      "waits for the pod object to go",
      { size: 4, spec: { replicas: 3 }, ledger: shrinking, pods: [0, 1, 2, 3, 4] },
      "wait PodsLeaving",
    ],
    [
      "lowers Q only at its end",
      { size: 3, spec: { replicas: 3 }, ledger: withOperationRecord(shrinking, { replicas: 3 }) },
      "WriteLedger rest 3 Q3",
    ],
    [
      "ends where it is when more are wanted again",
      { size: 4, spec: { replicas: 5 }, ledger: shrinking },
      "WriteLedger rest 4 Q4",
    ],
    [
      "that ended before anybody left begins anew past a pod that no node has room for",
      { size: 5, spec: { replicas: 3 }, ledger: aborted, ...unscheduled(3), jobs: [{ ...protectedJob }] },
      "SuspendJob p",
    ],
    [
      "begins with pods that no node has room for",
      { size: 5, spec: { replicas: 3, backupCount: 2 }, ...unscheduled(3, 4) },
      "Scale 5→4 Shrink/Leaving Q5",
    ],
    [
      "goes on with the next of them",
      { size: 4, spec: { replicas: 3 }, ledger: shrinking, ...unscheduled(3, 4) },
      "Scale 4→3 Shrink/Leaving Q5",
    ],
    [
      "begins with a pod that a quota keeps from being made",
      { size: 5, spec: { replicas: 3 }, pods: [0, 1, 2, 3], troubles: [failedCreate] },
      "Scale 5→4 Shrink/Leaving Q5",
    ],
    [
      "not with one whose predecessor could not mount its volume",
      { size: 5, spec: { replicas: 3 }, pods: [0, 1, 2, 3], troubles: [{ ...failedCreate, uid: "pod-4" }] },
      "wait PodsNotReady",
    ],
    [
      "not with one that is missing for a reason that nobody knows",
      { size: 5, spec: { replicas: 3 }, pods: [0, 1, 2, 3] },
      "wait PodsNotReady",
    ],
    [
      "not with one that was made a moment ago: it may be on its way",
      {
        size: 5,
        spec: { replicas: 3 },
        islands: [[0, 1, 2, 3]],
        pod: { 4: { ...withoutAddress, createdAt: now - 60_000 } },
      },
      "wait PodsNotReady",
    ],
    [
      "not with one whose node is lost: its member may run",
      { size: 5, spec: { replicas: 3 }, islands: [[0, 1, 2, 3]], pod: { 4: { ...withoutAddress, nodeLost: true } } },
      "blocked NodeUnreachable",
    ],
    [
      "not while another is silent",
      { size: 5, spec: { replicas: 3 }, ...unscheduled(4), member: { 1: "timeout" } },
      "wait MembersUnknown",
    ],
    [
      "takes no member past such a pod while another has just gone and comes again",
      {
        ...pastThree,
        spec: { replicas: 3, backupCount: 2 },
        pod: { 3: withoutAddress, 4: { ...withoutAddress, createdAt: now - 5_000 } },
      },
      "wait PodsNotReady",
    ],
    [
      "but does where Kubernetes has not even tried to make the other, because the first was refused",
      {
        ...pastThree,
        ...{ spec: { replicas: 3, backupCount: 2 }, pods: [0, 1, 2, 5] },
        troubles: [{ ...failedCreate, object: "Pod/orders-3" }],
      },
      "Scale 6→5 Shrink/Leaving Q6",
    ],
    [
      "takes no member while one below it is missing",
      { size: 5, spec: { replicas: 3 }, ...unscheduled(1) },
      "wait PodsNotReady",
    ],
    [
      "ends before it began when more are wanted again: jobs still to be suspended are left alone",
      { size: 3, spec: { replicas: 3 }, ledger: suspending, jobs: [{ ...protectedJob, status: "STARTING" }] },
      "WriteLedger rest 3 Q3",
    ],
    [
      "a job let go on that does not get to RUNNING is not waited for",
      { size: 1, spec: { replicas: 1 }, ledger: resuming(), jobs: [{ ...protectedJob, status: "NOT_RUNNING" }] },
      "WriteLedger rest 1 Q1",
    ],
    [
      "a job on its way into its suspension is waited for before it goes on",
      { size: 1, spec: { replicas: 1 }, ledger: resuming(), jobs: [{ ...protectedJob, status: "COMPLETING" }] },
      "wait JobMoving",
    ],
    [
      "refuses what would strand a protected job",
      { size: 3, spec: { replicas: 1 }, jobs: [protectedJob] },
      "blocked JobsWouldStrand",
    ],
    [
      "a protected job that can still start does not hinder",
      { size: 5, spec: { replicas: 3 }, jobs: [{ ...protectedJob, quorum: 3 }] },
      "Scale 5→4 Shrink/Leaving Q5",
    ],
    [
      "not while a job's quorum cannot be read: it may need more members",
      { size: 5, spec: { replicas: 1 }, jobs: [{ ...protectedJob, status: "SUSPENDED", quorum: undefined }] },
      "wait QuorumUnknown",
    ],
    [
      "nor where not even its protection can be read",
      { size: 5, spec: { replicas: 1 }, jobs: [{ id: "p", protected: undefined, quorum: undefined }] },
      "wait QuorumUnknown",
    ],
    [
      "past one that is known to be unprotected",
      { size: 5, spec: { replicas: 1 }, jobs: [{ id: "p", protected: false, quorum: undefined }] },
      "Scale 5→4 Shrink/Leaving Q5",
    ],
    [
      "no other member leaves once a quorum cannot be read any more",
      { size: 4, spec: { replicas: 3 }, ledger: shrinking, jobs: [{ ...protectedJob, quorum: undefined }] },
      "wait QuorumUnknown",
    ],
    [
      "which setting the size back ends",
      { size: 4, spec: { replicas: 5 }, ledger: shrinking, jobs: [{ ...protectedJob, quorum: undefined }] },
      "WriteLedger rest 4 Q4",
    ],
    [
      "suspends first what is refreshed",
      { size: 3, spec: { replicas: 1, jobs: { quorumRefresh: "Automatic" } }, jobs: [protectedJob] },
      "WriteLedger Shrink/SuspendingJobs Q3",
    ],
    [
      "4.x cannot refresh",
      {
        size: 3,
        version: "4.5.4",
        ledger: formedLedger(3, { version: "4.5.4" }),
        spec: { replicas: 1, jobs: { quorumRefresh: "Automatic" } },
        jobs: [protectedJob],
      },
      "blocked JobsWouldStrand",
    ],
    [
      "suspends a listed job that runs",
      { size: 3, spec: { replicas: 1 }, ledger: suspending, jobs: [protectedJob] },
      "SuspendJob p",
    ],
    [
      "waits while the suspension is on its way",
      { size: 3, spec: { replicas: 1 }, ledger: suspending, jobs: [{ ...protectedJob, status: "COMPLETING" }] },
      "wait JobMoving",
    ],
    ...(["p", "q"] as const).map((first): [string, Case, string] => [
      `suspends no second job while the first is on its way, whichever is listed first: ${first}`,
      {
        size: 3,
        spec: { replicas: 1 },
        ledger: suspendingBoth(first),
        jobs: [
          { ...protectedJob, quorum: 1, status: "COMPLETING" },
          { ...protectedJob, quorum: 1, id: "q" },
        ],
      },
      "wait JobMoving",
    ]),
    [
      "does not wait for a job that is restarting while another one can be suspended",
      {
        size: 3,
        spec: { replicas: 1 },
        ledger: suspendingBoth("q"),
        jobs: [
          { ...protectedJob, quorum: 1, status: "NOT_RUNNING" },
          { ...protectedJob, quorum: 1, id: "q" },
        ],
      },
      "SuspendJob q",
    ],
    [
      "goes on once all are suspended",
      { size: 3, spec: { replicas: 1 }, ledger: suspending, jobs: [{ ...protectedJob, status: "SUSPENDED" }] },
      "Scale 3→2 Shrink/Leaving Q3",
    ],
    [
      "takes protection off",
      { size: 1, spec: { replicas: 1 }, ledger: refreshing(), jobs: [{ ...protectedJob, status: "SUSPENDED" }] },
      "Protection p Off",
    ],
    [
      "and puts it on again",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: refreshing(),
        jobs: [{ ...protectedJob, status: "SUSPENDED", protected: false, quorum: 0 }],
      },
      "Protection p On",
    ],
    [
      "until the quorum fits",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: refreshing(),
        jobs: [{ ...protectedJob, status: "SUSPENDED", quorum: 1 }],
      },
      "ResumeJob p",
    ],
    [
      "a job that somebody let go on while its protection was off is suspended again",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: refreshing(),
        jobs: [{ ...protectedJob, protected: false, quorum: 0 }],
      },
      "SuspendJob p",
    ],
    [
      "and waited for until it can be",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: refreshing(),
        jobs: [{ ...protectedJob, status: "STARTING", protected: false, quorum: 0 }],
      },
      "wait JobMoving",
    ],
    [
      "a job that somebody let go on with its protection is left alone",
      { size: 1, spec: { replicas: 1 }, ledger: refreshing(), jobs: [{ ...protectedJob, quorum: 1 }] },
      "WriteLedger rest 1 Q1",
    ],
    [
      "a quorum that cannot be read does not pass for a fresh one",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: refreshing(),
        jobs: [{ ...protectedJob, status: "SUSPENDED", quorum: undefined }],
      },
      "wait QuorumUnknown",
    ],
    [
      "resumes what it suspended",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: resuming(),
        jobs: [{ ...protectedJob, status: "SUSPENDED", quorum: 1 }],
      },
      "ResumeJob p",
    ],
    [
      "and nothing else",
      {
        size: 1,
        spec: { replicas: 1 },
        ledger: resuming(),
        jobs: [
          { ...protectedJob, quorum: 1 },
          { id: "u", status: "SUSPENDED" },
        ],
      },
      "WriteLedger rest 1 Q1",
    ],
  ],
  roll: [
    ["begins with the template", { size: 3, specHash: "other" }, "WriteTemplate Roll/Replacing Q3"],
    [
      "refreshes no quorum, so that it suspends no job that is to keep running",
      {
        size: 3,
        specHash: "other",
        spec: { jobs: { quorumRefresh: "Automatic" } },
        jobs: [{ ...protectedJob, quorum: 3 }],
      },
      "WriteTemplate Roll/Replacing Q3",
    ],
    ["a newer operator's template is only pending", { size: 3, templateHash: "other" }, "done"],
    [
      "not before evictions are held off",
      { size: 3, specHash: "other", budget: { maxUnavailable: 1 } },
      "wait BudgetOpen",
    ],
    [
      "begins also while a pod is no member: the new template may be what lets it start",
      { size: 3, specHash: "other", pod: { 2: withoutAddress }, islands: [[0, 1]] },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "not while the others still count on the member that it was",
      { size: 3, specHash: "other", pod: { 2: withoutAddress } },
      "wait ForeignMembers",
    ],
    ["the highest ordinal first", { size: 3, ledger: rolling, pod: outdated(0, 1, 2) }, "DeletePod orders-2"],
    [
      "the master last",
      { size: 3, ledger: rolling, pod: outdated(0, 2), member: seeing(2, 0, 1) },
      "DeletePod orders-0",
    ],
    [
      "one after the other",
      { size: 3, ledger: rolling, pod: { ...outdated(0, 1), 2: { ready: false } } },
      "wait PodsNotReady",
    ],
    [
      "stops at a pod that does not come up",
      {
        size: 3,
        ledger: rolling,
        pod: { ...outdated(0, 1), 2: { ready: false, address: undefined, trouble: "ImagePullBackOff" } },
        islands: [[0, 1]],
      },
      "wait PodsNotReady",
    ],
    [
      "goes on although what all must share was changed meanwhile",
      { size: 3, ledger: rolling, ...{ specHash: "other", restartHash: "other" }, pod: outdated(0, 1) },
      "DeletePod orders-1",
    ],
    [
      "says so where it cannot end",
      { size: 3, ledger: rolling, ...{ specHash: "other", restartHash: "other" }, ...hanging },
      "blocked RestartWaits",
    ],
    [
      "takes a reverted template at once",
      {
        size: 3,
        ledger: rolling,
        specHash: "other",
        pod: { ...outdated(0, 1), 2: { ready: false, address: undefined } },
        islands: [[0, 1]],
      },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "replaces a pod that never joined at once",
      {
        size: 3,
        ledger: rolling,
        pod: { 2: { ready: false, address: undefined, templateHash: "bad" } },
        islands: [[0, 1]],
      },
      "DeletePod orders-2",
    ],
    [
      "never one behind a partition, where the larger side may be",
      { size: 5, spec: { replicas: 5, backupCount: 3 }, ledger: rollingFive, ...behindAPartition(0, 1, 2) },
      "blocked NodeUnreachable",
    ],
    [
      "writes no other template either while a part of the cluster is out of reach",
      {
        ...{ size: 5, spec: { replicas: 5, backupCount: 3 }, ledger: rollingFive, specHash: "other" },
        ...behindAPartition(0, 1, 2),
      },
      "blocked NodeUnreachable",
    ],
    [
      "replaces it also while jobs are to be suspended, which only a whole cluster can do",
      {
        size: 3,
        ledger: rollSuspending,
        pod: { ...outdated(0, 1), 2: { ready: false, address: undefined, templateHash: "bad" } },
        islands: [[0, 1]],
        jobs: "a member is missing",
      },
      "DeletePod orders-2",
    ],
    [
      "writes another template also while a member is not ready, which only this may help",
      { size: 3, ledger: rolling, specHash: "other", pod: { 2: { ready: false, trouble: "ImagePullBackOff" } } },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "taken back before any pod had it: no more jobs are suspended, and those that were go on",
      {
        ...{ size: 3, ledger: rollSuspending, specHash: "other", templateHash: "template" },
        jobs: [{ id: "p", status: "STARTING" }],
      },
      "WriteTemplate Roll/SuspendingJobs Q3",
    ],
    [
      "which are let go on then, while others run",
      { size: 3, ledger: rollSuspending, spec: suspendAll, jobs: [{ id: "p", status: "SUSPENDED" }, { id: "q" }] },
      "ResumeJob p",
    ],
    ["ends when all have the template", { size: 3, ledger: rolling }, "WriteLedger rest 3 Q3"],
    [
      "of a default that was written out stops nobody, as it makes the same pods",
      { size: 3, specHash: "other", restartHash: "other", templateHash: "template" },
      "WriteTemplate Roll/Replacing Q3",
    ],
    [
      "nor does it stop a single member",
      { size: 1, specHash: "other", templateHash: "template" },
      "WriteTemplate Roll/Replacing Q1",
    ],
    ["of one member is a restart, refused", { size: 1, specHash: "other" }, "blocked NotLossless"],
    [
      "of a cluster-wide key is a restart, refused",
      { size: 3, specHash: "other", restartHash: "other" },
      "blocked NotLossless",
    ],
    [
      "a restart whose loss is accepted",
      { size: 3, specHash: "other", restartHash: "other", metadata: accepted },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "writes the template while nobody runs",
      { size: 0, spec: { replicas: 3 }, specHash: "other", restartHash: "other", ledger: stopped },
      "WriteTemplate stopped Q3",
    ],
  ],
  stop: [
    ["is refused without losslessness", { size: 3, spec: { suspend: true } }, "blocked NotLossless"],
    [
      "an acceptance of another generation does not count",
      { size: 3, spec: { suspend: true }, metadata: { generation: 2, ...accepted } },
      "blocked NotLossless",
    ],
    [
      "an acceptance counts once: a later restart-at of the same generation needs another",
      { size: 1, specHash: "other", metadata: accepted, ledger: formedLedger(1, { accepted: acceptance }) },
      "blocked NotLossless",
    ],
    [
      "the next one of that generation is numbered",
      {
        size: 1,
        specHash: "other",
        metadata: { annotations: { [annotation.accept]: `${acceptance}/2` } },
        ledger: formedLedger(1, { accepted: acceptance }),
      },
      "Scale 1→0 Stop/Halting Q1",
    ],
    [
      "is done at once when the loss is accepted",
      { size: 3, spec: { suspend: true }, metadata: accepted },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "is written down before the engine is asked",
      { size: 3, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs },
      "WriteLedger Stop/Quiescing Q3",
    ],
    [
      "not with a volume missing",
      { size: 3, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, claims: volumes(2) },
      "blocked VolumesMissing",
    ],
    [
      "asks for PASSIVE",
      { size: 3, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: quiescing },
      "PASSIVE",
    ],
    [
      "until every member says so",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: quiescing,
        member: { 0: { clusterState: "PASSIVE" } },
      },
      "PASSIVE",
    ],
    [
      "then all stop in one write",
      { size: 3, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: quiescing, member: passive },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "never with a member silent",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: quiescing,
        member: { ...passive, 1: "NoAnswer: refused" },
      },
      "wait MembersUnknown",
    ],
    [
      "never with a pod missing",
      {
        size: 3,
        pods: [0, 1],
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: quiescing,
        member: passive,
      },
      "wait PodsNotReady",
    ],
    [
      "is given up when a member came anew",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: quiescing,
        member: { 1: { uuid: "fresh" } },
      },
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "is given up when it is not wanted any more",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: quiescing, member: passive },
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "is given up when a member was lost: a PASSIVE cluster may not let it in again",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: quiescing,
        member: passive,
        islands: [[0, 1]],
        pod: { 2: { ready: false, address: undefined } },
      },
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "given up, the rest goes back to ACTIVE without the member that was lost",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: reactivating,
        member: passive,
        islands: [[0, 1]],
        pod: { 2: { ready: false, address: undefined } },
      },
      "ACTIVE",
    ],
    [
      "given up, it becomes ACTIVE although a member is silent to the operator",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        ledger: reactivating,
        member: { ...passive, 1: "NoAnswer" },
      },
      "ACTIVE",
    ],
    [
      "and that member is waited for afterwards",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: reactivating, member: { 1: "NoAnswer" } },
      "wait MembersUnknown",
    ],
    [
      "scaled down by hand while PASSIVE goes back to its members",
      { size: 2, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: quiescing, member: passive },
      "Scale 2→3 Stop/Quiescing Q3",
    ],
    [
      "scaled to nobody by hand while PASSIVE: not back with a volume missing",
      {
        size: 0,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        claims: volumes(2),
        ledger: quiescing,
      },
      "blocked VolumesMissing",
    ],
    [
      "scaled up by hand stops all that there are by then",
      {
        size: 4,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        claims: volumes(4),
        ledger: quiescing,
      },
      "WriteLedger Stop/Quiescing Q4",
    ],
    [
      "given up, it goes back to ACTIVE",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: reactivating, member: passive },
      "ACTIVE",
    ],
    [
      "then to another state, for a master that starts no job after a refused PASSIVE",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: reactivating },
      "NO_MIGRATION",
    ],
    [
      "which all must have",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        ledger: reactivating,
        member: { 1: { clusterState: "NO_MIGRATION" } },
      },
      "ACTIVE",
    ],
    [
      "who answer",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        ledger: reactivating,
        member: { ...noMigration, 1: "NoAnswer" },
      },
      "WriteLedger Stop/ResumingJobs Q3",
    ],
    [
      "but not while a job takes the snapshot that PASSIVE waits for",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: reactivating, jobs: [stalledJob(59)] },
      "wait JobMoving",
    ],
    [
      "which may never end: clients are let in then",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: reactivating, jobs: [stalledJob(61)] },
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "once",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        ledger: recordClientsAllowed(reactivating),
        jobs: [stalledJob(61)],
      },
      "wait JobMoving",
    ],
    [
      "and back",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        ledger: enterStep(reactivating, "ResumingJobs", at),
        member: noMigration,
      },
      "ACTIVE",
    ],
    [
      "and ends when all are",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, ledger: enterStep(reactivating, "ResumingJobs", at) },
      "WriteLedger rest 3 Q3",
    ],
    [
      "waits until every pod is gone",
      { size: 0, pods: [1], spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: halting },
      "wait PodsLeaving",
    ],
    [
      "names a node that does not report, where one of them was",
      {
        ...{ size: 0, pods: [1], pod: { 1: { ready: false, terminating: true, nodeLost: true } } },
        ...{ spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: halting },
      },
      "blocked NodeUnreachable",
    ],
    [
      "ends stopped",
      { size: 0, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: halting },
      "WriteLedger stopped Q3",
    ],
    [
      "stays stopped",
      { size: 0, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: stopped },
      "done",
    ],
    [
      "scaled up by hand goes back to nobody",
      { size: 2, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: stopped },
      "Scale 2→0 stopped Q3",
    ],
    [
      "a PASSIVE that comes right after the stop was given up is undone",
      { size: 3, member: passive, ledger: abandoned("Reactivating", 60) },
      "ACTIVE",
    ],
    [
      "so is a NO_MIGRATION on the way back from it",
      { size: 3, member: noMigration, ledger: abandoned("Reactivating", 60) },
      "ACTIVE",
    ],
    [
      "one that comes minutes later is somebody else's",
      { size: 3, member: passive, ledger: abandoned("Reactivating", 180) },
      "blocked ForeignClusterState",
    ],
    [
      "so is one after a stop that never asked for it",
      { size: 3, member: passive, ledger: abandoned("ResumingJobs", 1) },
      "blocked ForeignClusterState",
    ],
    ["a PASSIVE of somebody else's is left alone", { size: 3, member: passive }, "blocked ForeignClusterState"],
  ],
  start: [
    [
      "exactly the members that were stopped",
      { size: 0, spec: { ...hotRestart, replicas: 5 }, ...withFinalizerAndPvcs, ledger: stopped },
      "Scale 0→3 Start/Joining Q3",
    ],
    [
      "not with a volume missing",
      { size: 0, spec: { ...hotRestart, replicas: 3 }, ...withFinalizerAndPvcs, claims: volumes(2), ledger: stopped },
      "blocked VolumesMissing",
    ],
    [
      "with one that is restored from a snapshot and is bound only to its pod",
      {
        size: 0,
        spec: { ...hotRestart, replicas: 3 },
        ...withFinalizerAndPvcs,
        claims: [{}, { bound: false, restored: true }, {}],
        ledger: stopped,
      },
      "Scale 0→3 Start/Joining Q3",
    ],
    [
      "not with an empty one that is not bound",
      {
        size: 0,
        spec: { ...hotRestart, replicas: 3 },
        ...withFinalizerAndPvcs,
        claims: [{}, { bound: false }, {}],
        ledger: stopped,
      },
      "blocked VolumesMissing",
    ],
    [
      "not before the last pod is gone",
      { size: 0, pods: [0], spec: { ...hotRestart, replicas: 3 }, ...withFinalizerAndPvcs, ledger: stopped },
      "wait PodsLeaving",
    ],
    [
      "nor while one of an earlier StatefulSet may still be a member",
      {
        size: 0,
        earlierPods: { 4: {} },
        spec: { ...hotRestart, replicas: 3 },
        ...withFinalizerAndPvcs,
        ledger: stopped,
      },
      "wait PodsLeaving",
    ],
    [
      "waits for all of them in one view",
      {
        size: 3,
        spec: { ...hotRestart },
        ...withFinalizerAndPvcs,
        ledger: justStarted,
        islands: [[0, 1], [2]],
        member: passive,
      },
      "wait ViewsDiffer",
    ],
    [
      "then it is written down that jobs go on",
      { size: 3, spec: { ...hotRestart }, ...withFinalizerAndPvcs, ledger: starting, member: passive },
      "WriteLedger Start/Activating Q3",
    ],
    [
      "and they do",
      {
        size: 3,
        spec: { ...hotRestart },
        ...withFinalizerAndPvcs,
        ledger: enterStep(starting, "Activating", at),
        member: passive,
      },
      "ACTIVE",
    ],
    [
      "that hangs goes back down when a stop is asked for again",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: starting,
        member: passive,
        ...hanging,
      },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "that hangs goes back down for another template",
      {
        size: 3,
        spec: hotRestart,
        specHash: "other",
        ...withFinalizerAndPvcs,
        ledger: starting,
        member: passive,
        ...hanging,
      },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "whose last pod a quota keeps from being made goes back down for another template",
      {
        ...{ size: 3, spec: hotRestart, specHash: "other", ...withFinalizerAndPvcs, ledger: starting, member: passive },
        ...{ pods: [0, 1], troubles: [{ ...failedCreate, object: "Pod/orders-2" }] },
      },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "never goes back down once members may be at work",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: enterStep(starting, "Activating", at),
        member: passive,
        ...hanging,
      },
      "wait PodsNotReady",
    ],
    [
      "never goes back down past one that says it works",
      { size: 3, spec: { ...hotRestart, suspend: true }, ...withFinalizerAndPvcs, ledger: starting, ...hanging },
      "wait PodsNotReady",
    ],
    [
      "never goes back down past one that is ready and says nothing",
      {
        size: 3,
        spec: { ...hotRestart, suspend: true },
        ...withFinalizerAndPvcs,
        ledger: starting,
        ...hanging,
        member: { ...passive, 1: "timeout" },
      },
      "wait PodsNotReady",
    ],
    [
      "from nothing takes another size while its members are not all there",
      { size: 5, spec: { replicas: 3 }, ledger: beginStart(lost, 5, at), ...hanging },
      "Scale 5→0 Stop/Halting Q5",
    ],
    [
      "and ends",
      { size: 3, spec: { ...hotRestart }, ...withFinalizerAndPvcs, ledger: starting },
      "WriteLedger rest 3 Q3",
    ],
    [
      "the StatefulSet is gone, the volumes are there",
      { spec: { ...hotRestart }, metadata: withFinalizerAndPvcs.metadata, claims: pvcsWithRecord("old-uid") },
      "Create 3 Start/Joining Q3",
    ],
    [
      "not by another minor version, in which no job of theirs would go on",
      {
        version: "5.5.0",
        spec: { ...hotRestart },
        metadata: withFinalizerAndPvcs.metadata,
        claims: pvcsWithRecord("old-uid"),
      },
      "blocked MinorVersionChanged",
    ],
    [
      "unless that is accepted",
      {
        version: "5.5.0",
        spec: { ...hotRestart },
        metadata: { ...withFinalizerAndPvcs.metadata, ...accepted },
        claims: pvcsWithRecord("old-uid"),
      },
      "Create 3 Start/Joining Q3",
    ],
    [
      "another cluster's volumes are never taken",
      {
        spec: { ...hotRestart, clusterName: "else" },
        metadata: withFinalizerAndPvcs.metadata,
        claims: pvcsWithRecord("old-uid"),
      },
      "blocked ForeignVolumes",
    ],
  ],
  remove: [
    ["a lossless cluster gets the finalizer", { size: 3, spec: hotRestart, claims: volumes(3) }, "AddFinalizer"],
    ["any other goes at once", { size: 3, metadata: { deletionTimestamp: at } }, "done"],
    [
      "stops gracefully first",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, metadata: deletedAgo(1) },
      "WriteLedger Stop/Quiescing Q3",
    ],
    [
      "goes when stopped",
      { size: 0, spec: hotRestart, ...withFinalizerAndPvcs, ledger: stopped, metadata: deletedAgo(1) },
      "RemoveFinalizer",
    ],
    [
      "goes in time whatever the engine does",
      {
        size: 3,
        spec: { ...hotRestart, deletion: { timeoutSeconds: 30 } },
        ...withFinalizerAndPvcs,
        metadata: deletedAgo(31),
        member: { 0: "NoAnswer", 1: "NoAnswer", 2: "NoAnswer" },
      },
      "RemoveFinalizer",
    ],
    [
      "a damaged ledger is no reason to let a cluster with state go: it is written again first",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        metadata: deletedAgo(1),
        ledger: { kind: "damaged", detail: "x" },
      },
      "WriteLedger Start/Activating Q3",
    ],
    [
      "nothing is decided from a newer operator's ledger",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        metadata: deletedAgo(1),
        ledger: { kind: "tooNew", version: 2 },
      },
      "blocked LedgerTooNew",
    ],
    [
      "and yet it goes in time",
      {
        size: 3,
        spec: hotRestart,
        ...withFinalizerAndPvcs,
        metadata: deletedAgo(601),
        ledger: { kind: "tooNew", version: 2 },
      },
      "RemoveFinalizer",
    ],
    [
      "goes at once when nobody is left, whatever the ledger says",
      { size: 0, spec: hotRestart, ...withFinalizerAndPvcs, metadata: deletedAgo(1), ledger: { kind: "absent" } },
      "RemoveFinalizer",
    ],
    [
      "waits no longer than that",
      {
        size: 3,
        spec: { ...hotRestart, deletion: { timeoutSeconds: 30 } },
        ...withFinalizerAndPvcs,
        metadata: deletedAgo(29),
        member: { 0: "NoAnswer" },
      },
      "wait MembersUnknown",
    ],
    [
      "goes at once with its namespace",
      { size: 3, spec: hotRestart, ...withFinalizerAndPvcs, metadata: deletedAgo(1), namespaceTerminating: true },
      "RemoveFinalizer",
    ],
  ],
  "total loss": [
    ["all members new", { size: 3, ledger: formedLedger(3, { members: ["a", "b", "c"] }) }, "WriteLedger rest 3 Q3"],
    [
      "nothing is done until somebody has taken note",
      { size: 3, spec: { replicas: 5 }, ledger: formedLedger(3, { stateLost: { at, jobs: ["payments"] } }) },
      "blocked StateLost",
    ],
    [
      "taken note of",
      { size: 3, metadata: accepted, ledger: formedLedger(3, { stateLost: { at, jobs: [] } }) },
      "WriteLedger rest 3 Q3",
    ],
    [
      "taken note of while a pod cannot run, which may wait for just that",
      { size: 3, metadata: accepted, ...hanging, ledger: formedLedger(3, { stateLost: { at, jobs: [] } }) },
      "WriteLedger rest 3 Q3",
    ],
    [
      "some members new",
      { size: 3, ledger: formedLedger(3, { members: [uuidAt(0), "b", "c"] }) },
      "WriteLedger rest 3 Q3",
    ],
  ],
  "a lost node": [
    ["is named", { size: 3, pod: { 1: { ready: false, nodeLost: true } } }, "blocked NodeUnreachable"],
    [
      "a pod past its grace too",
      { size: 3, pod: { 1: { ready: false, terminating: true, goneBy: now - 120_000 } } },
      "blocked NodeUnreachable",
    ],
    [
      "with a pod of an earlier StatefulSet, which keeps a new one from being made",
      { size: 3, pods: [0, 1], earlierPods: { 2: { goneBy: now - 120_000 } } },
      "blocked NodeUnreachable",
    ],
    ["is no matter where that pod's name is not wanted", { size: 3, earlierPods: { 4: { nodeLost: true } } }, "done"],
  ],
  "volumes of members that left": [
    [
      "stay by default",
      { size: 3, spec: hotRestart, metadata: withFinalizerAndPvcs.metadata, claims: pvcsWithRecord(clusterUid, 5) },
      "done",
    ],
    [
      "go when asked",
      {
        size: 3,
        spec: { ...hotRestart, ...deleting },
        metadata: withFinalizerAndPvcs.metadata,
        claims: pvcsWithRecord(clusterUid, 5),
      },
      "DeleteClaim data-orders-4",
    ],
    [
      "never on a stop",
      {
        size: 0,
        spec: { ...hotRestart, ...deleting, suspend: true },
        metadata: withFinalizerAndPvcs.metadata,
        claims: pvcsWithRecord(clusterUid),
        ledger: stopped,
      },
      "done",
    ],
  ],
};

describe.each(Object.entries(cases))("%s", (_, table) => {
  test.each(table)("%s", (_, scenario, expected) => {
    expect(summarizeStep(plan(observe(scenario)))).toBe(expected);
  });
});

/** Returns the ledger after an archive stop that was aborted through this step and finished this many seconds ago. */
function abandoned(step: "Reactivating" | "ResumingJobs", seconds: number): Ledger {
  const begun = beginArchiveStop(formedLedger(3), { size: 3, because: "Suspend", nonce: "nonce" }, at);
  const aborted = enterStep(beginStopAbort(begun, { step, failure: undefined }, at), "ResumingJobs", at);
  return finishOperation(aborted, 3, new Date(now - seconds * 1_000).toISOString());
}

function refreshing(): Ledger {
  return enterStep(scaledDownToOne(), "RefreshingQuorum", at);
}

function resuming(): Ledger {
  return enterStep(scaledDownToOne(), "ResumingJobs", at);
}

/** Returns the scale-down from 3 to 1 after the surplus members have left. */
function scaledDownToOne(): Ledger {
  return withOperationRecord(suspending, { replicas: 1 });
}

/**
 * Puts these pods behind a network partition. Their nodes are unreachable, they do not respond, and the rest of the
 * five members have formed their own view.
 */
function behindAPartition(...ordinals: readonly number[]): Pick<Case, "pod" | "member" | "islands"> {
  const each = <T>(value: T) => Object.fromEntries(ordinals.map((ordinal) => [ordinal, value]));
  return {
    pod: each({ ready: false, nodeLost: true, templateHash: "before" }),
    member: each("NoAnswer: timeout"),
    islands: [[0, 1, 2, 3, 4].filter((ordinal) => !ordinals.includes(ordinal))],
  };
}

function outdated(...ordinals: readonly number[]): NonNullable<Case["pod"]> {
  return Object.fromEntries(ordinals.map((ordinal) => [ordinal, { templateHash: "before" }]));
}

/** Gives every member a view in this join order. The first ordinal is the master. */
function seeing(...ordinals: readonly number[]): NonNullable<Case["member"]> {
  return Object.fromEntries(ordinals.map((ordinal) => [ordinal, { view: viewWith(...ordinals) }]));
}

function pvcsWithRecord(uid: string, size = 3) {
  const stamp = { uid, epoch: 7, clusterName: "orders", version: "5.7.0", quorumBase: 3, formedSize: 3 };
  return Array.from({ length: size }, () => ({ stamp }));
}

/** Returns the metadata of a cluster that was deleted this many seconds ago. */
function deletedAgo(seconds: number) {
  return { finalizers: [finalizer], deletionTimestamp: new Date(now - seconds * 1_000).toISOString() };
}

test("a total loss names the jobs that the status listed last", () => {
  const jobs = [{ id: "p", name: "payments", status: "RUNNING" }];
  const ledger = formedLedger(3, { members: ["a", "b", "c"], clusterId: "another" });
  const step = plan(observe({ size: 3, status: { jobs }, ledger }));
  expect(step).toMatchObject({ effect: { ledger: { stateLost: { jobs: ["payments (p)"] } } } });
});

test("members that were all replaced one at a time are the same cluster, not a loss", () => {
  const ledger = formedLedger(3, { members: ["a", "b", "c"] });
  const step = plan(observe({ size: 3, ledger }));
  expect(step).toMatchObject({ effect: { kind: "WriteLedger", ledger: { members: ["uuid-0", "uuid-1", "uuid-2"] } } });
  expect(step).not.toHaveProperty("effect.ledger.stateLost");
});

test("waits if no recorded member is left and the cluster ID is unknown", () => {
  const ledger = formedLedger(3, { members: ["a", "b", "c"] });
  expect(summarizeStep(plan(observe({ size: 3, ledger, jobs: "no answer" })))).toBe("wait JobsUnknown");
});

test("reads the master's address from the view instead of deriving it from ordinals", () => {
  const scenario = {
    size: 3,
    ledger: rolling,
    pod: { ...outdated(2), 2: { templateHash: "before", address: addressAt(2) } },
  };
  expect(summarizeStep(plan(observe({ ...scenario, member: seeing(2, 1, 0) })))).toBe("DeletePod orders-2");
});

test.each([
  ["a stop", { size: 3, spec: { suspend: true }, metadata: accepted }],
  ["a loss taken note of", { size: 3, metadata: accepted, ledger: formedLedger(3, { stateLost: { at, jobs: [] } }) }],
])("%s records that its acceptance was consumed", (_, scenario) => {
  expect(plan(observe(scenario))).toMatchObject({ effect: { ledger: { accepted: acceptance } } });
});

test("the remedy of a refused stop names the next valid acceptance, also after one was consumed", () => {
  const step = plan(
    observe({ size: 3, spec: { suspend: true }, ledger: formedLedger(3, { accepted: `${acceptance}/2` }) }),
  );
  expect(step).toMatchObject({ by: [{ check: "NotLossless", remedy: expect.stringContaining(`${acceptance}/3`) }] });
});
