import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../../../src/api/jetcluster/names.ts";
import { type Archive, type Ledger, writeLedger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginRestore,
  beginStopAbort,
  enterHalting,
  enterLoading,
  finishStop,
  suspendForArchive,
} from "../../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts, ArchiveJobFacts } from "../../../../../../src/jetcluster/core/model/archive/archive.ts";
import { ledgerFitsAnnotation } from "../../../../../../src/jetcluster/core/plan/archive/ledger-size.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../../../naming.ts";
import { beginLegacyRollout, beginLegacyScaleUp, enterStep } from "../../legacy-ledger-fixture.ts";
import { addressAt, type Case, clusterUid, formedLedger, now, observe, uuidAt } from "../../observation-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const at = "2026-01-01T11:00:00.000Z";
const nonce = "0123456789abcdef";
const archiveMode = { losslessRestart: { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } } };
/** A deadline that has already passed, because the steps in these cases began an hour ago. */
const shortDeadline = { storage: { size: "1Gi" }, deadlineSeconds: 600 };
const stopRequested = { spec: { ...archiveMode, suspend: true } };
const startRequested = { spec: { ...archiveMode, replicas: 3 } };
const saved: Archive = {
  ...{ generation: 4, nonce, digest: "d1", at, version: "5.7.0", entries: 10, bytes: 100 },
  jobs: [
    { id: "r", name: "payments", ran: true, quorum: 2 },
    { id: "s", name: "paused", ran: false, quorum: 0 },
  ],
};
const listed = [
  { id: "r", name: "payments", status: "SUSPENDED" as const, suspension: "" },
  { id: "s", name: "paused", status: "SUSPENDED" as const, suspension: "" },
];

/** A job whose record cannot be read. */
const unreadableJob = { id: "r", name: "payments", status: "SUSPENDED" as const, protected: true, quorum: undefined };

const claim: NonNullable<ArchiveFacts["claim"]> = {
  ...{ name: "orders-archive", uid: "c1", bound: true, deleting: false, requested: "1Gi", tied: false },
  stamp: undefined,
};
const stamp = {
  ...{ uid: clusterUid, epoch: 9, clusterName: "orders", version: "5.7.0", quorumBase: 3, formedSize: 3 },
  archive: saved,
};
const volume: ArchiveFacts = { claim, work: undefined };
const withArchiveJob = (work: Partial<ArchiveJobFacts>, does: "save" | "restore" = "save"): ArchiveFacts => ({
  claim,
  work: {
    ...{ name: "orders-archive", uid: "j1", run: `${does}/${nonce}`, phase: "Ready", deleting: false },
    ...{ address: undefined, endedAt: undefined, trouble: undefined, result: undefined },
    ...work,
  },
});
const result = {
  ...{
    generation: 4,
    nonce,
    digest: "d1",
    clusterId: "cluster-id",
    version: "5.7.0",
    entries: 10,
    bytes: 100,
    jobs: 2,
  },
};
const lowering = { generation: 7, annotations: { [annotation.accept]: `${clusterUid}/7/lower-job-quorum` } };
const withFinalizer = { metadata: { finalizers: [finalizer] } };

const ready = formedLedger(3, { clusterId: "cluster-id" });
const preparing = beginArchiveStop(ready, { size: 3, because: "Suspend", nonce }, at);
const suspending = suspendForArchive(preparing, [{ id: "r", refresh: false }], at);
const quiescing = enterStep(suspending, "Quiescing", at);
const saving = enterStep(quiescing, "Saving", at);
const reactivating = beginStopAbort(saving, { step: "Reactivating", failure: "no room" }, at);
const resuming = enterStep(reactivating, "ResumingJobs", at);
const stopped = finishStop(
  enterHalting(saving, { size: 3, lossless: true, because: "Suspend", archive: saved }, at),
  at,
);
const joining = beginRestore(stopped, 3, { archive: saved }, at);
const restoredIdentity = { members: [0, 1, 2].map(uuidAt), clusterId: "cluster-id" };
const loading = enterLoading(joining, restoredIdentity, at);
const replacedMember = { members: ["gone", uuidAt(1), uuidAt(2)] };
const loaded = enterStep(loading, "Loaded", at);
const releasing = enterStep(loaded, "Releasing", at);
const passive = Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { clusterState: "PASSIVE" as const }]));
const justNow = new Date(now - 5_000).toISOString();

const stopping = (ledger: Ledger, more: Case = {}): Case => ({
  size: 3,
  ledger,
  ...stopRequested,
  ...withFinalizer,
  archive: volume,
  ...more,
});
const starting = (ledger: Ledger, more: Case = {}): Case => ({
  size: 3,
  ledger,
  ...startRequested,
  ...withFinalizer,
  archive: volume,
  ...more,
});

/** A change that requires a full restart, such as the cluster name, the backup count or the partition count. */
const fullRestartChange = { specHash: "other", restartHash: "other" };
const running = (more: Case = {}): Case => ({ size: 3, ...startRequested, ...withFinalizer, archive: volume, ...more });
const rolling = beginLegacyRollout(ready, { size: 3, version: "5.7.0", jobs: [] }, at);

const longAgo = new Date(now - 301_000).toISOString();

const cases: Record<string, [string, Case, string][]> = {
  save: [
    ["is written down first", stopping(ready), "WriteLedger Stop/Preparing Q3"],
    [
      "not without its volume",
      stopping(ready, { archive: { claim: undefined, work: undefined } }),
      "blocked ArchiveVolumeMissing",
    ],
    [
      "not by an operator that does not know its own image",
      stopping(ready, { archive: { ...volume, withoutImage: true } }),
      "blocked ArchiveImageMissing",
    ],
    [
      "not when Kubernetes would not take the list of its jobs",
      stopping(ready, { jobs: Array.from({ length: 1_700 }, (_, index) => ({ id: `job-${index}` })) }),
      "blocked TooManyJobs",
    ],
    [
      "not while the cluster is not safe",
      stopping(ready, { member: { 1: { safe: false } } }),
      "wait PartitionsNotSafe",
    ],
    [
      "not again right after one that failed",
      stopping({ ...ready, lastOperation: { kind: "Stop", result: "Abandoned", finishedAt: justNow } }),
      "wait SaveFailed",
    ],
    ["starts the Job before anything else", stopping(preparing), "CreateArchiveJob save"],
    ["once all members can be named to it", stopping(preparing, { member: { 2: "NoAnswer" } }), "wait MembersUnknown"],
    [
      "ends the Job of an earlier attempt",
      stopping(preparing, { archive: withArchiveJob({ run: "save/other" }) }),
      "DeleteArchiveJob",
    ],
    [
      "waits until that is gone",
      stopping(preparing, { archive: withArchiveJob({ run: "save/other", deleting: true }) }),
      "wait ArchiveBusy",
    ],
    [
      "waits for the Job",
      stopping(preparing, { archive: withArchiveJob({ phase: "Starting" }) }),
      "wait ArchiveNotReady",
    ],
    [
      "touches nothing when the Job cannot be had",
      stopping(preparing, { archive: withArchiveJob({ phase: "Failed", trouble: "no room" }) }),
      "WriteLedger Stop/ResumingJobs Q3",
    ],
    [
      "names the jobs that run before the first is suspended",
      stopping(preparing, { archive: withArchiveJob({}), jobs: [{ id: "r" }] }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    ["suspends them", stopping(suspending, { archive: withArchiveJob({}), jobs: [{ id: "r" }] }), "SuspendJob r"],
    [
      "names a job that came before clients were kept out, and suspends it as well",
      stopping(suspending, { archive: withArchiveJob({}), jobs: [...listed, { id: "x" }] }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    [
      "waits for a job that nobody can suspend now",
      stopping(enterStep(suspending, "SuspendingJobs", justNow), {
        ...{ archive: withArchiveJob({}), jobs: [{ id: "x", status: "STARTING" }] },
      }),
      "wait JobsNotSuspended",
    ],
    [
      "not while that still gets to a snapshot",
      stopping(enterStep(suspending, "SuspendingJobs", longAgo), {
        archive: withArchiveJob({}),
        jobs: [
          {
            id: "r",
            status: "NOT_RUNNING",
            submittedAt: now - 301_000,
            snapshot: { id: 7, startedAt: now - 61_000, endedAt: now - 60_000 },
          },
        ],
      }),
      "wait JobMoving",
    ],
    [
      "waits for as long as the snapshot of a job takes",
      stopping(enterStep(suspending, "SuspendingJobs", longAgo), {
        ...{ archive: withArchiveJob({}), jobs: [{ id: "r", status: "COMPLETING", submittedAt: now - 301_000 }] },
      }),
      "wait JobMoving",
    ],
    [
      "waits for one that has long tried to start before clients are kept out",
      stopping(preparing, {
        archive: withArchiveJob({}),
        jobs: [...listed, { id: "x", status: "STARTING", submittedAt: now - 61_000, recordedAt: now - 2_000 }],
      }),
      "wait JobsNotSuspended",
    ],
    [
      "and before anything is begun",
      stopping(ready, { jobs: [{ id: "x", status: "NOT_RUNNING", submittedAt: now - 61_000 }] }),
      "wait JobsNotSuspended",
    ],
    [
      "does not wait there for one that was just submitted",
      stopping(preparing, {
        archive: withArchiveJob({}),
        jobs: [{ id: "x", status: "STARTING", submittedAt: now - 5_000 }],
      }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    [
      "suspends no further job when the Job failed meanwhile",
      stopping(suspending, { archive: withArchiveJob({ phase: "Failed" }), jobs: [{ id: "r" }] }),
      "WriteLedger Stop/ResumingJobs Q3",
    ],
    [
      "nor when it is gone, whatever is waited for",
      stopping(suspending, { jobs: [{ id: "x", status: "STARTING" }] }),
      "WriteLedger Stop/ResumingJobs Q3",
    ],
    [
      "does not ask for PASSIVE when the Job is gone",
      stopping(quiescing, { jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    ["asks for PASSIVE when all are", stopping(quiescing, { archive: withArchiveJob({}), jobs: listed }), "PASSIVE"],
    [
      "goes back when a job runs all the same",
      stopping(quiescing, { archive: withArchiveJob({}), member: passive, jobs: [{ id: "r" }] }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "copies what stands still",
      stopping(quiescing, { archive: withArchiveJob({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Saving Q3",
    ],
    [
      "waits for the copy",
      stopping(saving, { archive: withArchiveJob({}), member: passive, jobs: listed }),
      "wait Archiving",
    ],
    [
      "gives up a copy that takes longer than its user allows",
      stopping(saving, {
        spec: {
          ...archiveMode,
          losslessRestart: { ...archiveMode.losslessRestart, archive: shortDeadline },
          suspend: true,
        },
        ...{ archive: withArchiveJob({}), member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "stops all members once it is verified",
      stopping(saving, { archive: withArchiveJob({ phase: "Succeeded", result }), member: passive, jobs: listed }),
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "does not take the copy of another cluster",
      stopping(saving, {
        archive: withArchiveJob({ phase: "Succeeded", result: { ...result, clusterId: "other" } }),
        ...{ member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "is not begun while nobody can say how many members a job needs",
      stopping(ready, { jobs: [unreadableJob] }),
      "wait QuorumUnknown",
    ],
    [
      "nor ended",
      stopping(saving, {
        archive: withArchiveJob({ phase: "Succeeded", result }),
        member: passive,
        jobs: [unreadableJob],
      }),
      "wait QuorumUnknown",
    ],
    [
      "does not take the copy of another attempt",
      stopping(saving, {
        archive: withArchiveJob({ phase: "Succeeded", result: { ...result, nonce: "other" } }),
        ...{ member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when the Job failed",
      stopping(saving, { archive: withArchiveJob({ phase: "Failed" }), member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when the Job is gone",
      stopping(saving, { member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when somebody made it ACTIVE meanwhile",
      stopping(saving, { archive: withArchiveJob({}), jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "notes first that a member was replaced meanwhile, which took what it held with it",
      stopping({ ...saving, members: ["a", "b", "c"] }, { archive: withArchiveJob({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Saving Q3",
    ],
    [
      "goes back when a member was replaced meanwhile",
      stopping(
        { ...saving, members: ["a", "b", "c"], partLost: { at: "", says: "", certain: true } },
        { archive: withArchiveJob({}), member: passive, jobs: listed },
      ),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when it is not wanted any more",
      stopping(saving, { ...startRequested, archive: withArchiveJob({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    ["goes back to ACTIVE", stopping(reactivating, { member: passive, jobs: listed }), "ACTIVE"],
    [
      "also when PASSIVE comes late, after jobs went on",
      stopping(resuming, { member: passive, jobs: listed }),
      "ACTIVE",
    ],
    ["then its jobs go on", stopping(resuming, { jobs: listed }), "ResumeJob r"],
    [
      "and the Job goes",
      stopping(resuming, { archive: withArchiveJob({ phase: "Failed" }), jobs: [{ id: "r" }, listed[1] ?? {}] }),
      "DeleteArchiveJob",
    ],
    ["and it is over", stopping(resuming, { jobs: [{ id: "r" }, listed[1] ?? {}] }), "WriteLedger rest 3 Q3"],
  ],
  restore: [
    ["begins empty, at the size that is asked for", starting(stopped, { size: 0 }), "Scale 0→3 Start/Joining Q3"],
    [
      "at a larger one",
      starting(stopped, { size: 0, spec: { ...archiveMode, replicas: 5 } }),
      "Scale 0→5 Start/Joining Q5",
    ],
    [
      "not smaller than its jobs need",
      starting(stopped, { size: 0, spec: { ...archiveMode, replicas: 1 } }),
      "blocked TooFewForJobs",
    ],
    [
      "smaller all the same, where it is accepted that they need fewer",
      starting(stopped, {
        size: 0,
        spec: { ...archiveMode, replicas: 1 },
        metadata: { ...withFinalizer.metadata, ...lowering },
      }),
      "Scale 0→1 Start/Joining Q3",
    ],
    [
      "not with another minor version",
      starting(stopped, { size: 0, version: "5.5.0", spec: { ...archiveMode, replicas: 3, version: "5.5.0" } }),
      "blocked ArchiveOfOtherVersion",
    ],
    [
      "not without its volume",
      starting(stopped, { size: 0, archive: { claim: undefined, work: undefined } }),
      "blocked ArchiveVolumeMissing",
    ],
    [
      "lets the volume go first",
      starting(stopped, { size: 0, archive: withArchiveJob({ phase: "Succeeded" }) }),
      "DeleteArchiveJob",
    ],
    ["waits for all members", starting(joining, { member: { 2: "NoAnswer" } }), "wait MembersUnknown"],
    ["not into a cluster with jobs", starting(joining, { jobs: [{ id: "x" }] }), "blocked ForeignJobs"],
    ["writes down that it loads", starting(joining), "WriteLedger Start/Loading Q3"],
    ["starts the Job", starting(loading), "CreateArchiveJob restore"],
    [
      "ends the Job where other members are there than were filled",
      starting(
        { ...loading, ...replacedMember },
        { archive: withArchiveJob({ phase: "Succeeded" }, "restore"), jobs: listed },
      ),
      "DeleteArchiveJob",
    ],
    ["and fills these", starting({ ...loading, ...replacedMember }), "WriteLedger Start/Loading Q3"],
    ["waits for it", starting(loading, { archive: withArchiveJob({}, "restore") }), "wait Restoring"],
    [
      "waits a minute after it failed",
      starting(loading, { archive: withArchiveJob({ phase: "Failed", endedAt: now - 5_000 }, "restore") }),
      "blocked RestoreFailed",
    ],
    [
      "and tries it again",
      starting(loading, { archive: withArchiveJob({ phase: "Failed", endedAt: now - 90_000 }, "restore") }),
      "DeleteArchiveJob",
    ],
    [
      "loads again where the jobs are not there: members crashed",
      starting(loading, { archive: withArchiveJob({ phase: "Succeeded" }, "restore") }),
      "DeleteArchiveJob",
    ],
    [
      "is loaded when exactly its jobs are there, suspended",
      starting(loading, { archive: withArchiveJob({ phase: "Succeeded" }, "restore"), jobs: listed }),
      "WriteLedger Start/Loaded Q3",
    ],
    [
      "lets the volume go before any job goes on",
      starting(loaded, { archive: withArchiveJob({ phase: "Succeeded" }, "restore"), jobs: listed }),
      "DeleteArchiveJob",
    ],
    ["loads again when all was lost meanwhile", starting(loaded), "WriteLedger Start/Loading Q3"],
    [
      "and when members went that may have held part of it alone",
      starting({ ...loaded, ...replacedMember }, { jobs: listed }),
      "WriteLedger Start/Loading Q3",
    ],
    ["then its jobs may go on", starting(loaded, { jobs: listed }), "WriteLedger Start/Releasing Q3"],
    [
      "not where members went before the first of them did",
      starting({ ...releasing, ...replacedMember }, { jobs: [{ ...listed[0], autoScaling: true }, listed[1] ?? {}] }),
      "WriteLedger Start/Loading Q3",
    ],
    [
      "but where the engine itself may have suspended it since",
      starting({ ...releasing, ...replacedMember }, { jobs: [{ ...listed[0], autoScaling: false }, listed[1] ?? {}] }),
      "ResumeJob r",
    ],
    [
      "and where they have gone on already it is over",
      starting({ ...releasing, ...replacedMember }, { jobs: [{ id: "r" }, listed[1] ?? {}] }),
      "WriteLedger rest 3 Q3",
    ],
    ["those that ran", starting(releasing, { jobs: listed }), "ResumeJob r"],
    ["and no other", starting(releasing, { jobs: [{ id: "r" }, listed[1] ?? {}] }), "WriteLedger rest 3 Q3"],
    ["may be taken back until jobs go on", starting(loading, { ...stopRequested }), "Scale 3→0 Stop/Halting Q3"],
    [
      "goes back down for another template where a pod cannot mount what its own asks for",
      starting(joining, {
        ...{ specHash: "other", pod: { 2: { ready: false, address: undefined } } },
        troubles: [{ object: "Pod/orders-2", uid: "pod-2", says: 'FailedMount: secret "tls" not found' }],
      }),
      "Scale 3→0 Stop/Halting Q3",
    ],
    ["and not afterwards", starting(releasing, { ...stopRequested, jobs: listed }), "ResumeJob r"],
  ],
  "a restart for what members cannot take one by one": [
    ["begins with a save", running({ ...fullRestartChange }), "WriteLedger Stop/Preparing Q3"],
    [
      "also of a single member",
      running({ size: 1, spec: { ...archiveMode, replicas: 1 }, specHash: "other" }),
      "WriteLedger Stop/Preparing Q1",
    ],
    [
      "not to another minor version, in which its jobs would not go on",
      running({ ...fullRestartChange, version: "5.6.0", jobs: listed }),
      "blocked MinorVersionChanged",
    ],
    [
      "to another minor version without jobs",
      running({ ...fullRestartChange, version: "5.6.0" }),
      "WriteLedger Stop/Preparing Q3",
    ],
    [
      "goes on although the change is there",
      stopping(saving, {
        ...startRequested,
        ...fullRestartChange,
        archive: withArchiveJob({}),
        member: passive,
        jobs: listed,
      }),
      "wait Archiving",
    ],
    [
      "is given up when it is taken back",
      stopping(saving, { ...startRequested, archive: withArchiveJob({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "brings the change while nobody runs",
      starting(stopped, { size: 0, ...fullRestartChange }),
      "WriteTemplate stopped Q3",
    ],
    ["and then restores", starting(stopped, { size: 0 }), "Scale 0→3 Start/Joining Q3"],
    ["waits for a roll that is under way", running({ ...fullRestartChange, ledger: rolling }), "WriteLedger rest 3 Q3"],
  ],
  "a cluster whose StatefulSet or JetCluster was made anew": [
    [
      "is the stopped one, where the claim says so",
      {
        ...startRequested,
        ...withFinalizer,
        archive: {
          claim: { ...claim, stamp: { ...stamp, stopped: true } },
          work: undefined,
        },
      },
      "Create 0 stopped Q3",
    ],
    [
      "is a new one, where it ran when that went",
      {
        ...startRequested,
        ...withFinalizer,
        archive: {
          claim: { ...claim, stamp },
          work: undefined,
        },
      },
      "Create 3 Form/Joining Q3",
    ],
    [
      "ends its stop before it is let go",
      {
        ...{
          size: 0,
          ledger: enterHalting(saving, { size: 3, lossless: true, because: "Remove", archive: saved }, at),
        },
        ...{ ...startRequested, archive: volume },
        metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() },
      },
      "WriteLedger stopped Q3",
    ],
    [
      "is not let go before the claim says so",
      {
        ...{ size: 0, ledger: stopped, ...startRequested, archive: volume },
        metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() },
      },
      "wait StampMissing",
    ],
  ],
};

describe.each(Object.entries(cases))("%s", (_, table) => {
  test.each(table)("%s", (_, scenario, expected) => {
    expect(summarizeStep(plan(observe(scenario)))).toBe(expected);
  });
});

test("the archive records which jobs were running", () => {
  const step = plan(
    observe(
      stopping(saving, { archive: withArchiveJob({ phase: "Succeeded", result }), member: passive, jobs: listed }),
    ),
  );
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect(ledger?.archive?.jobs.map(({ id, ran }) => [id, ran])).toEqual([
    ["r", true],
    ["s", false],
  ]);
});

test("the archive records the serialization settings that are needed to read it", () => {
  const savedWith = { running: { "serialization.enable-compression": "true" }, wanted: {} };
  const done = { archive: withArchiveJob({ phase: "Succeeded", result }), member: passive, jobs: listed };
  expect(plan(observe(stopping(saving, { ...done, savedWith })))).toMatchObject({
    effect: { ledger: { archive: { savedWith: savedWith.running } } },
  });
});

test("the restore Job gets the members' addresses and the digest of the expected archive", () => {
  const step = plan(observe(starting(loading)));
  expect(step).toMatchObject({
    effect: { task: { nonce, digest: "d1", size: 3, members: expect.arrayContaining([expect.any(String)]) } },
  });
});

test("the start consumes a lower-job-quorum acceptance and passes the lower quorum to the restore Job", () => {
  const few = starting(stopped, {
    size: 0,
    spec: { ...archiveMode, replicas: 1 },
    metadata: { ...withFinalizer.metadata, ...lowering },
  });
  const step = plan(observe(few));
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect(ledger).toMatchObject({ accepted: `${clusterUid}/7/lower-job-quorum`, operation: { mostQuorum: 1 } });
  const load = plan(
    observe({ ...few, size: 1, ledger: enterLoading(ledger!, { members: [uuidAt(0)], clusterId: undefined }, at) }),
  );
  expect(load).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "restore", mostQuorum: 1 } } });
});

test("does not lower any quorum if there are enough members, despite the acceptance", () => {
  const step = plan(observe(starting(stopped, { size: 0, metadata: { ...withFinalizer.metadata, ...lowering } })));
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect([ledger?.accepted, ledger?.operation?.mostQuorum]).toEqual([undefined, undefined]);
});

test("the remedy for too few members names the minimum size and the acceptance", () => {
  const step = plan(observe(starting(stopped, { size: 0, spec: { ...archiveMode, replicas: 1 } })));
  const remedy = step.kind === "blocked" ? step.by[0]?.remedy : undefined;
  expect(remedy).toMatch(/spec\.replicas\b\D+3\b.*\/lower-job-quorum$/);
});

test("the save Job uses the cluster name of the running members, even if the spec has another one", () => {
  const renamed = { ...stopRequested, spec: { ...stopRequested.spec, clusterName: "new" } };
  const save = plan(observe({ ...stopping(preparing), ...renamed, statefulSet: { clusterName: "old" } }));
  expect(save).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save", clusterName: "old" } } });
});

test("saves a map whose MapStore is in the spec but not yet in the running members", () => {
  const config = { hazelcast: { map: { orders: { "map-store": { "class-name": "com.example.Store" } } } } };
  const edited = { ...stopRequested, spec: { ...stopRequested.spec, config } };
  const task = (statefulSet: object) => {
    const step = plan(observe({ ...stopping(preparing), ...edited, statefulSet }));
    return step.kind === "effect" && step.effect.kind === "CreateArchiveJob" ? step.effect.task.mapStores : undefined;
  };
  expect(task({ mapStores: {} })).toEqual({});
  // A StatefulSet from an older operator does not record its MapStores, so the spec is the best source.
  expect(task({ mapStores: undefined })).toEqual({ orders: true });
});

test("refuses another minor version, and names both versions and both remedies", () => {
  const step = plan(observe(running({ ...fullRestartChange, version: "5.6.0", jobs: listed })));
  const reason = step.kind === "blocked" ? step.by[0] : undefined;
  expect(reason?.observed).toEqual(naming("5.7.0", "5.6.0"));
  expect(reason?.remedy).toEqual(naming(/spec\.version\b.* 5\.7\.0\b/, "/submit-again"));
});

test.each([
  ["an accepted loss counts until the last job is suspended", "Suspend", "a/7/lose-data", "SuspendJob r"],
  ["one that nobody has accepted holds the stop up", "Suspend", undefined, "blocked SnapshotIncomplete"],
  ["a deletion does not ask for it", "Remove", undefined, "SuspendJob r"],
] as const)("incomplete snapshots: %s", (_, because, accepted, expected) => {
  const begun = beginArchiveStop(ready, { size: 3, because, nonce, accepted }, at);
  const ledger = suspendForArchive(begun, [{ id: "r", refresh: false }], at);
  const completeness = { kind: "Incomplete", chunks: 3_500, emitted: 10_000, stored: 9_500 } as const;
  const step = plan(observe(stopping(ledger, { archive: withArchiveJob({}), jobs: [{ id: "r", completeness }] })));
  expect(summarizeStep(step)).toBe(expected);
});

test("a start reports a total loss if all members were replaced after jobs may have resumed", () => {
  const step = plan(observe(starting({ ...releasing, ...replacedMember, clusterId: "before" })));
  expect(step).toMatchObject({
    effect: {
      ledger: {
        clusterId: "cluster-id",
        archive: saved,
        stateLost: { jobs: ["payments (r)", "paused (s)"] },
        lastOperation: { kind: "Start", result: "Abandoned" },
      },
    },
  });
  expect(step).not.toHaveProperty("effect.ledger.operation");
});

test("a deletion does not wait for an unreadable job record, and derives the job's quorum from the cluster size", () => {
  const metadata = { ...withFinalizer.metadata, deletionTimestamp: justNow };
  const archive = withArchiveJob({ phase: "Succeeded", result });
  const step = plan(observe(stopping(saving, { metadata, archive, member: passive, jobs: [unreadableJob] })));
  expect(step).toMatchObject({ effect: { kind: "Scale", ledger: { archive: { jobs: [{ id: "r", quorum: 2 }] } } } });
});

test("a deletion after a total loss keeps the old archive once all members confirm that there are no jobs", () => {
  const metadata = { ...withFinalizer.metadata, deletionTimestamp: justNow };
  const lost = { ...ready, archive: saved, stateLost: { at: justNow, jobs: ["payments"] } };
  const deleted = (more: Case = {}) => summarizeStep(plan(observe(stopping(lost, { metadata, jobs: [], ...more }))));
  expect(deleted()).toBe("Scale 3→0 Stop/Halting Q3");
  // The side that was queried has no jobs, but the other side may have a job that was submitted since.
  expect(deleted({ islands: [[0, 1], [2]] })).toBe("wait ViewsDiffer");
  expect(deleted({ member: { 2: "NoAnswer" } })).toBe("wait MembersUnknown");
  expect(deleted({ jobs: [{ id: "new" }] })).toBe("WriteLedger Stop/Preparing Q3");
});

test.each([
  ["at rest", { ledger: ready }, "DeleteArchiveJob"],
  ["while it grows", { size: 5, ledger: beginLegacyScaleUp(ready, { from: 3, to: 5 }, at) }, "DeleteArchiveJob"],
  ["not while it is restored", { ledger: loading }, "wait Restoring"],
])("deletes a late restore Job before it overwrites newer data: %s", (_, scenario, expected) => {
  const archive = withArchiveJob({ phase: "Ready" }, "restore");
  expect(
    summarizeStep(plan(observe({ size: 3, ...startRequested, ...withFinalizer, archive, jobs: [], ...scenario }))),
  ).toBe(expected);
});

test("the archive records which jobs are waiting and why, because a loss would erase that from the ledger", () => {
  const waits = { by: "MemberLoss" as const, size: 3, snapshots: ["7@1"] };
  const waiting = [{ id: "s", name: "paused", ...waits }];
  const ledger = { ...saving, jobs: { waiting, vanished: [] } };
  const archive = withArchiveJob({ phase: "Succeeded", result });
  const step = plan(observe(stopping(ledger, { archive, member: passive, jobs: listed })));
  const jobs = [expect.not.objectContaining({ waits: expect.anything() }), expect.objectContaining({ id: "s", waits })];
  expect(step).toMatchObject({ effect: { kind: "Scale", ledger: { archive: { jobs } } } });
});

test("a ledger with the most jobs that a stop allows fits the annotation limit of Kubernetes", () => {
  const name = "an ordinary name of a job";
  const many = (count: number) =>
    Array.from({ length: count }, (_, index) => ({ id: `0000-0000-0000-${String(index).padStart(4, "0")}`, name }));
  const stopped = (count: number) => plan(observe(stopping(ready, { jobs: many(count) }))).kind !== "blocked";
  let most = 2_000;
  while (!stopped(most)) most -= 10;
  expect(most).toBeGreaterThan(1_000);
  const jobs = many(most).map((job) => ({ ...job, ran: true, quorum: 2 }));
  const suspended = jobs.map(({ id }) => ({ id, refresh: false }));
  const step = { ...saving.operation!, jobs: suspended, archived: jobs };
  expect(writeLedger({ ...saving, operation: step }).length).toBeLessThan(255_000);
});

test("a job that the user suspended just before the stop stays suspended after the start", () => {
  const job = { ...{ id: "s", name: "paused", status: "SUSPENDED" as const, suspension: "", autoScaling: false } };
  const snapshot = { id: 7, startedAt: now - 90_000, endedAt: now - 30_100 };
  const suspendedByUser = { ...job, snapshot, recordedAt: now - 30_000 };
  const unscaled = { members: [0, 1, 2].map(uuidAt), jobs: ["s"] };
  const ledger = { ...saving, jobs: { waiting: [], vanished: [], unscaled } };
  const archive = withArchiveJob({ phase: "Succeeded", result });
  const halting = plan(
    observe(stopping(ledger, { member: passive, jobs: [listed[0] ?? {}, suspendedByUser], archive })),
  );
  if (halting.kind !== "effect" || halting.effect.kind !== "Scale") throw new Error(summarizeStep(halting));
  const members = ["a", "b", "c"];
  const view = members.map((uuid, ordinal) => ({ uuid, address: `[${addressAt(ordinal)}]:5701` }));
  const restoring = beginRestore(finishStop(halting.effect.ledger, at), 3, { archive: saved }, at);
  const started = finishOperation(enterLoading(restoring, { members, clusterId: "cluster-id" }, at), 3, at);
  // The new master rewrites the job's record with the time of the start.
  const jobs = [{ ...suspendedByUser, recordedAt: now - 5_000 }];
  const member = Object.fromEntries(members.map((uuid, ordinal) => [ordinal, { uuid, view }]));
  expect(plan(observe(running({ ledger: started, member, jobs })))).toEqual({ kind: "done" });
});

test("the size limit of the job list counts bytes, not characters", () => {
  const jobs = Array.from({ length: 300 }, (_, index) => ({ id: `${index}`, name: "作".repeat(80) }));
  const sizeCheck = (name: string) => {
    const waiting = jobs.map(({ id }) => ({ id, name, by: "MemberLoss" as const, size: 3, snapshots: [] }));
    return ledgerFitsAnnotation(
      observe({ size: 3, ledger: formedLedger(3, { jobs: { waiting, vanished: [] } }), jobs }),
    )?.check;
  };
  expect(sizeCheck("a".repeat(80))).toBeUndefined();
  expect(sizeCheck("作".repeat(80))).toBe("TooManyJobs");
});
