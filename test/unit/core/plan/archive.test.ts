import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import { type Archive, type Ledger, writeLedger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginRestore,
  beginStopAbort,
  enterHalting,
  enterLoading,
  finishStop,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { finishOperation } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveFacts, ArchiveJobFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { ledgerFitsAnnotation } from "../../../../src/jetcluster/core/plan/archive/ledger-size.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../naming.ts";
import { beginGrow, beginRoll, enterStep } from "../first-release.ts";
import { addressOf, type Case, clusterUid, formed, now, observe, uuidOf } from "../observation-fixture.ts";
import { told } from "./told.ts";

const at = "2026-01-01T11:00:00.000Z";
const nonce = "0123456789abcdef";
const archiveMode = { losslessRestart: { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } } };
/** The steps of these rows began an hour ago. */
const short = { storage: { size: "1Gi" }, deadlineSeconds: 600 };
const stopIt = { spec: { ...archiveMode, suspend: true } };
const startIt = { spec: { ...archiveMode, replicas: 3 } };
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

/** Its record cannot be read. */
const unread = { id: "r", name: "payments", status: "SUSPENDED" as const, protected: true, quorum: undefined };

const claim: NonNullable<ArchiveFacts["claim"]> = {
  ...{ name: "orders-archive", uid: "c1", bound: true, deleting: false, requested: "1Gi", tied: false },
  stamp: undefined,
};
const stamp = {
  ...{ uid: clusterUid, epoch: 9, clusterName: "orders", version: "5.7.0", quorumBase: 3, formedSize: 3 },
  archive: saved,
};
const volume: ArchiveFacts = { claim, work: undefined };
const working = (work: Partial<ArchiveJobFacts>, does: "save" | "restore" = "save"): ArchiveFacts => ({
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
const kept = { metadata: { finalizers: [finalizer] } };

const ready = formed(3, { clusterId: "cluster-id" });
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
const filled = { members: [0, 1, 2].map(uuidOf), clusterId: "cluster-id" };
const loading = enterLoading(joining, filled, at);
const others = { members: ["gone", uuidOf(1), uuidOf(2)] };
const loaded = enterStep(loading, "Loaded", at);
const releasing = enterStep(loaded, "Releasing", at);
const passive = Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { clusterState: "PASSIVE" as const }]));
const justNow = new Date(now - 5_000).toISOString();

const stopping = (ledger: Ledger, more: Case = {}): Case => ({
  size: 3,
  ledger,
  ...stopIt,
  ...kept,
  archive: volume,
  ...more,
});
const starting = (ledger: Ledger, more: Case = {}): Case => ({
  size: 3,
  ledger,
  ...startIt,
  ...kept,
  archive: volume,
  ...more,
});

/** Cluster name, backup count or partition count. */
const otherNames = { specHash: "other", restartHash: "other" };
const running = (more: Case = {}): Case => ({ size: 3, ...startIt, ...kept, archive: volume, ...more });
const rolling = beginRoll(ready, { size: 3, version: "5.7.0", jobs: [] }, at);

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
      stopping(preparing, { archive: working({ run: "save/other" }) }),
      "DeleteArchiveJob",
    ],
    [
      "waits until that is gone",
      stopping(preparing, { archive: working({ run: "save/other", deleting: true }) }),
      "wait ArchiveBusy",
    ],
    ["waits for the Job", stopping(preparing, { archive: working({ phase: "Starting" }) }), "wait ArchiveNotReady"],
    [
      "touches nothing when the Job cannot be had",
      stopping(preparing, { archive: working({ phase: "Failed", trouble: "no room" }) }),
      "WriteLedger Stop/ResumingJobs Q3",
    ],
    [
      "names the jobs that run before the first is suspended",
      stopping(preparing, { archive: working({}), jobs: [{ id: "r" }] }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    ["suspends them", stopping(suspending, { archive: working({}), jobs: [{ id: "r" }] }), "SuspendJob r"],
    [
      "names a job that came before clients were kept out, and suspends it as well",
      stopping(suspending, { archive: working({}), jobs: [...listed, { id: "x" }] }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    [
      "waits for a job that nobody can suspend now",
      stopping(enterStep(suspending, "SuspendingJobs", justNow), {
        ...{ archive: working({}), jobs: [{ id: "x", status: "STARTING" }] },
      }),
      "wait JobsNotSuspended",
    ],
    [
      "not while that still gets to a snapshot",
      stopping(enterStep(suspending, "SuspendingJobs", longAgo), {
        archive: working({}),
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
        ...{ archive: working({}), jobs: [{ id: "r", status: "COMPLETING", submittedAt: now - 301_000 }] },
      }),
      "wait JobMoving",
    ],
    [
      "waits for one that has long tried to start before clients are kept out",
      stopping(preparing, {
        archive: working({}),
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
      stopping(preparing, { archive: working({}), jobs: [{ id: "x", status: "STARTING", submittedAt: now - 5_000 }] }),
      "WriteLedger Stop/SuspendingJobs Q3",
    ],
    [
      "suspends no further job when the Job failed meanwhile",
      stopping(suspending, { archive: working({ phase: "Failed" }), jobs: [{ id: "r" }] }),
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
    ["asks for PASSIVE when all are", stopping(quiescing, { archive: working({}), jobs: listed }), "PASSIVE"],
    [
      "goes back when a job runs all the same",
      stopping(quiescing, { archive: working({}), member: passive, jobs: [{ id: "r" }] }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "copies what stands still",
      stopping(quiescing, { archive: working({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Saving Q3",
    ],
    ["waits for the copy", stopping(saving, { archive: working({}), member: passive, jobs: listed }), "wait Archiving"],
    [
      "gives up a copy that takes longer than its user allows",
      stopping(saving, {
        spec: { ...archiveMode, losslessRestart: { ...archiveMode.losslessRestart, archive: short }, suspend: true },
        ...{ archive: working({}), member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "stops all members once it is verified",
      stopping(saving, { archive: working({ phase: "Succeeded", result }), member: passive, jobs: listed }),
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "does not take the copy of another cluster",
      stopping(saving, {
        archive: working({ phase: "Succeeded", result: { ...result, clusterId: "other" } }),
        ...{ member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "is not begun while nobody can say how many members a job needs",
      stopping(ready, { jobs: [unread] }),
      "wait QuorumUnknown",
    ],
    [
      "nor ended",
      stopping(saving, { archive: working({ phase: "Succeeded", result }), member: passive, jobs: [unread] }),
      "wait QuorumUnknown",
    ],
    [
      "does not take the copy of another attempt",
      stopping(saving, {
        archive: working({ phase: "Succeeded", result: { ...result, nonce: "other" } }),
        ...{ member: passive, jobs: listed },
      }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when the Job failed",
      stopping(saving, { archive: working({ phase: "Failed" }), member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when the Job is gone",
      stopping(saving, { member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when somebody made it ACTIVE meanwhile",
      stopping(saving, { archive: working({}), jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "notes first that a member was replaced meanwhile, which took what it held with it",
      stopping({ ...saving, members: ["a", "b", "c"] }, { archive: working({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Saving Q3",
    ],
    [
      "goes back when a member was replaced meanwhile",
      stopping(
        { ...saving, members: ["a", "b", "c"], partLost: { at: "", says: "", certain: true } },
        { archive: working({}), member: passive, jobs: listed },
      ),
      "WriteLedger Stop/Reactivating Q3",
    ],
    [
      "goes back when it is not wanted any more",
      stopping(saving, { ...startIt, archive: working({}), member: passive, jobs: listed }),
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
      stopping(resuming, { archive: working({ phase: "Failed" }), jobs: [{ id: "r" }, listed[1] ?? {}] }),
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
        metadata: { ...kept.metadata, ...lowering },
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
      starting(stopped, { size: 0, archive: working({ phase: "Succeeded" }) }),
      "DeleteArchiveJob",
    ],
    ["waits for all members", starting(joining, { member: { 2: "NoAnswer" } }), "wait MembersUnknown"],
    ["not into a cluster with jobs", starting(joining, { jobs: [{ id: "x" }] }), "blocked ForeignJobs"],
    ["writes down that it loads", starting(joining), "WriteLedger Start/Loading Q3"],
    ["starts the Job", starting(loading), "CreateArchiveJob restore"],
    [
      "ends the Job where other members are there than were filled",
      starting({ ...loading, ...others }, { archive: working({ phase: "Succeeded" }, "restore"), jobs: listed }),
      "DeleteArchiveJob",
    ],
    ["and fills these", starting({ ...loading, ...others }), "WriteLedger Start/Loading Q3"],
    ["waits for it", starting(loading, { archive: working({}, "restore") }), "wait Restoring"],
    [
      "waits a minute after it failed",
      starting(loading, { archive: working({ phase: "Failed", endedAt: now - 5_000 }, "restore") }),
      "blocked RestoreFailed",
    ],
    [
      "and tries it again",
      starting(loading, { archive: working({ phase: "Failed", endedAt: now - 90_000 }, "restore") }),
      "DeleteArchiveJob",
    ],
    [
      "loads again where the jobs are not there: members crashed",
      starting(loading, { archive: working({ phase: "Succeeded" }, "restore") }),
      "DeleteArchiveJob",
    ],
    [
      "is loaded when exactly its jobs are there, suspended",
      starting(loading, { archive: working({ phase: "Succeeded" }, "restore"), jobs: listed }),
      "WriteLedger Start/Loaded Q3",
    ],
    [
      "lets the volume go before any job goes on",
      starting(loaded, { archive: working({ phase: "Succeeded" }, "restore"), jobs: listed }),
      "DeleteArchiveJob",
    ],
    ["loads again when all was lost meanwhile", starting(loaded), "WriteLedger Start/Loading Q3"],
    [
      "and when members went that may have held part of it alone",
      starting({ ...loaded, ...others }, { jobs: listed }),
      "WriteLedger Start/Loading Q3",
    ],
    ["then its jobs may go on", starting(loaded, { jobs: listed }), "WriteLedger Start/Releasing Q3"],
    [
      "not where members went before the first of them did",
      starting({ ...releasing, ...others }, { jobs: [{ ...listed[0], autoScaling: true }, listed[1] ?? {}] }),
      "WriteLedger Start/Loading Q3",
    ],
    [
      "but where the engine itself may have suspended it since",
      starting({ ...releasing, ...others }, { jobs: [{ ...listed[0], autoScaling: false }, listed[1] ?? {}] }),
      "ResumeJob r",
    ],
    [
      "and where they have gone on already it is over",
      starting({ ...releasing, ...others }, { jobs: [{ id: "r" }, listed[1] ?? {}] }),
      "WriteLedger rest 3 Q3",
    ],
    ["those that ran", starting(releasing, { jobs: listed }), "ResumeJob r"],
    ["and no other", starting(releasing, { jobs: [{ id: "r" }, listed[1] ?? {}] }), "WriteLedger rest 3 Q3"],
    ["may be taken back until jobs go on", starting(loading, { ...stopIt }), "Scale 3→0 Stop/Halting Q3"],
    [
      "goes back down for another template where a pod cannot mount what its own asks for",
      starting(joining, {
        ...{ specHash: "other", pod: { 2: { ready: false, address: undefined } } },
        troubles: [{ object: "Pod/orders-2", uid: "pod-2", says: 'FailedMount: secret "tls" not found' }],
      }),
      "Scale 3→0 Stop/Halting Q3",
    ],
    ["and not afterwards", starting(releasing, { ...stopIt, jobs: listed }), "ResumeJob r"],
  ],
  "a restart for what members cannot take one by one": [
    ["begins with a save", running({ ...otherNames }), "WriteLedger Stop/Preparing Q3"],
    [
      "also of a single member",
      running({ size: 1, spec: { ...archiveMode, replicas: 1 }, specHash: "other" }),
      "WriteLedger Stop/Preparing Q1",
    ],
    [
      "not to another minor version, in which its jobs would not go on",
      running({ ...otherNames, version: "5.6.0", jobs: listed }),
      "blocked MinorVersionChanged",
    ],
    [
      "to another minor version without jobs",
      running({ ...otherNames, version: "5.6.0" }),
      "WriteLedger Stop/Preparing Q3",
    ],
    [
      "goes on although the change is there",
      stopping(saving, { ...startIt, ...otherNames, archive: working({}), member: passive, jobs: listed }),
      "wait Archiving",
    ],
    [
      "is given up when it is taken back",
      stopping(saving, { ...startIt, archive: working({}), member: passive, jobs: listed }),
      "WriteLedger Stop/Reactivating Q3",
    ],
    ["brings the change while nobody runs", starting(stopped, { size: 0, ...otherNames }), "WriteTemplate stopped Q3"],
    ["and then restores", starting(stopped, { size: 0 }), "Scale 0→3 Start/Joining Q3"],
    ["waits for a roll that is under way", running({ ...otherNames, ledger: rolling }), "WriteLedger rest 3 Q3"],
  ],
  "a cluster whose StatefulSet or JetCluster was made anew": [
    [
      "is the stopped one, where the claim says so",
      {
        ...startIt,
        ...kept,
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
        ...startIt,
        ...kept,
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
        ...{ ...startIt, archive: volume },
        metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() },
      },
      "WriteLedger stopped Q3",
    ],
    [
      "is not let go before the claim says so",
      {
        ...{ size: 0, ledger: stopped, ...startIt, archive: volume },
        metadata: { finalizers: [finalizer], deletionTimestamp: new Date(now - 1_000).toISOString() },
      },
      "wait StampMissing",
    ],
  ],
};

describe.each(Object.entries(cases))("%s", (_, table) => {
  test.each(table)("%s", (_, about, expected) => {
    expect(told(plan(observe(about)))).toBe(expected);
  });
});

test("the archive remembers which jobs ran, and the ledger keeps it while the cluster runs", () => {
  const step = plan(
    observe(stopping(saving, { archive: working({ phase: "Succeeded", result }), member: passive, jobs: listed })),
  );
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect(ledger?.archive?.jobs.map(({ id, ran }) => [id, ran])).toEqual([
    ["r", true],
    ["s", false],
  ]);
});

test("the archive remembers what members need to read it", () => {
  const savedWith = { running: { "serialization.enable-compression": "true" }, wanted: {} };
  const done = { archive: working({ phase: "Succeeded", result }), member: passive, jobs: listed };
  expect(plan(observe(stopping(saving, { ...done, savedWith })))).toMatchObject({
    effect: { ledger: { archive: { savedWith: savedWith.running } } },
  });
});

test("the Job is told the members' addresses and the digest of what it is to restore, and nothing else will do", () => {
  const step = plan(observe(starting(loading)));
  expect(step).toMatchObject({
    effect: { task: { nonce, digest: "d1", size: 3, members: expect.arrayContaining([expect.any(String)]) } },
  });
});

test("that jobs need fewer members is accepted once, and goes with the start into the arguments of the Job", () => {
  const few = starting(stopped, {
    size: 0,
    spec: { ...archiveMode, replicas: 1 },
    metadata: { ...kept.metadata, ...lowering },
  });
  const step = plan(observe(few));
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect(ledger).toMatchObject({ accepted: `${clusterUid}/7/lower-job-quorum`, operation: { mostQuorum: 1 } });
  const load = plan(
    observe({ ...few, size: 1, ledger: enterLoading(ledger!, { members: [uuidOf(0)], clusterId: undefined }, at) }),
  );
  expect(load).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "restore", mostQuorum: 1 } } });
});

test("nobody's quorum is lowered where there are enough members, whatever is accepted", () => {
  const step = plan(observe(starting(stopped, { size: 0, metadata: { ...kept.metadata, ...lowering } })));
  const ledger = step.kind === "effect" && step.effect.kind === "Scale" ? step.effect.ledger : undefined;
  expect([ledger?.accepted, ledger?.operation?.mostQuorum]).toEqual([undefined, undefined]);
});

test("what is blocked for too few members names the least size, and the acceptance", () => {
  const step = plan(observe(starting(stopped, { size: 0, spec: { ...archiveMode, replicas: 1 } })));
  const remedy = step.kind === "blocked" ? step.by[0]?.remedy : undefined;
  expect(remedy).toMatch(/spec\.replicas\b\D+3\b.*\/lower-job-quorum$/);
});

test("who saves calls the cluster as its members still do, whatever the spec calls it by now", () => {
  const renamed = { ...stopIt, spec: { ...stopIt.spec, clusterName: "new" } };
  const save = plan(observe({ ...stopping(preparing), ...renamed, statefulSet: { clusterName: "old" } }));
  expect(save).toMatchObject({ effect: { kind: "CreateArchiveJob", task: { does: "save", clusterName: "old" } } });
});

test("maps whose MapStore was added to the spec while the members run without it are saved", () => {
  const config = { hazelcast: { map: { orders: { "map-store": { "class-name": "com.example.Store" } } } } };
  const edited = { ...stopIt, spec: { ...stopIt.spec, config } };
  const task = (statefulSet: object) => {
    const step = plan(observe({ ...stopping(preparing), ...edited, statefulSet }));
    return step.kind === "effect" && step.effect.kind === "CreateArchiveJob" ? step.effect.task.mapStores : undefined;
  };
  expect(task({ mapStores: {} })).toEqual({});
  // Of a StatefulSet that an older operator made nothing better is known.
  expect(task({ mapStores: undefined })).toEqual({ orders: true });
});

test("another minor version is refused with both versions and both ways on", () => {
  const step = plan(observe(running({ ...otherNames, version: "5.6.0", jobs: listed })));
  const reason = step.kind === "blocked" ? step.by[0] : undefined;
  expect(reason?.observed).toEqual(naming("5.7.0", "5.6.0"));
  expect(reason?.remedy).toEqual(naming(/spec\.version\b.* 5\.7\.0\b/, "/submit-again"));
});

test.each([
  ["an accepted loss counts until the last job is suspended", "Suspend", "a/7/lose-data", "SuspendJob r"],
  ["one that nobody has accepted holds the stop up", "Suspend", undefined, "blocked SnapshotIncomplete"],
  ["a deletion does not ask for it", "Remove", undefined, "SuspendJob r"],
] as const)("snapshots that lack entries: %s", (_, because, accepted, expected) => {
  const begun = beginArchiveStop(ready, { size: 3, because, nonce, accepted }, at);
  const ledger = suspendForArchive(begun, [{ id: "r", refresh: false }], at);
  const completeness = { kind: "Incomplete", chunks: 3_500, emitted: 10_000, stored: 9_500 } as const;
  const step = plan(observe(stopping(ledger, { archive: working({}), jobs: [{ id: "r", completeness }] })));
  expect(told(step)).toBe(expected);
});

test("where all members are new, and jobs may have gone on, a start says that all is lost", () => {
  const step = plan(observe(starting({ ...releasing, ...others, clusterId: "before" })));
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

test("a deletion does not wait for a record that cannot be read: the job counts as one of the cluster's size", () => {
  const metadata = { ...kept.metadata, deletionTimestamp: justNow };
  const archive = working({ phase: "Succeeded", result });
  const step = plan(observe(stopping(saving, { metadata, archive, member: passive, jobs: [unread] })));
  expect(step).toMatchObject({ effect: { kind: "Scale", ledger: { archive: { jobs: [{ id: "r", quorum: 2 }] } } } });
});

test("a deletion keeps the archive of a cluster that has lost everything, once all members say that they hold no job", () => {
  const metadata = { ...kept.metadata, deletionTimestamp: justNow };
  const lost = { ...ready, archive: saved, stateLost: { at: justNow, jobs: ["payments"] } };
  const deleted = (more: Case = {}) => told(plan(observe(stopping(lost, { metadata, jobs: [], ...more }))));
  expect(deleted()).toBe("Scale 3→0 Stop/Halting Q3");
  // The side that was asked has none; the other may have one that came since.
  expect(deleted({ islands: [[0, 1], [2]] })).toBe("wait ViewsDiffer");
  expect(deleted({ member: { 2: "NoAnswer" } })).toBe("wait MembersUnknown");
  expect(deleted({ jobs: [{ id: "new" }] })).toBe("WriteLedger Stop/Preparing Q3");
});

test.each([
  ["at rest", { ledger: ready }, "DeleteArchiveJob"],
  ["while it grows", { size: 5, ledger: beginGrow(ready, { from: 3, to: 5 }, at) }, "DeleteArchiveJob"],
  ["not while it is restored", { ledger: loading }, "wait Restoring"],
])("a restore that comes late is ended before it writes over newer data: %s", (_, about, expected) => {
  const archive = working({ phase: "Ready" }, "restore");
  expect(told(plan(observe({ size: 3, ...startIt, ...kept, archive, jobs: [], ...about })))).toBe(expected);
});

test("an archive says which of its jobs wait, and why: after a loss nothing else would know", () => {
  const waits = { by: "MemberLoss" as const, size: 3, snapshots: ["7@1"] };
  const waiting = [{ id: "s", name: "paused", ...waits }];
  const ledger = { ...saving, jobs: { waiting, vanished: [] } };
  const archive = working({ phase: "Succeeded", result });
  const step = plan(observe(stopping(ledger, { archive, member: passive, jobs: listed })));
  const jobs = [expect.not.objectContaining({ waits: expect.anything() }), expect.objectContaining({ id: "s", waits })];
  expect(step).toMatchObject({ effect: { kind: "Scale", ledger: { archive: { jobs } } } });
});

test("a ledger that lists as many jobs as a stop takes is one that Kubernetes takes", () => {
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

test("a job that its user suspended just before the stop stays so after the start", () => {
  const job = { ...{ id: "s", name: "paused", status: "SUSPENDED" as const, suspension: "", autoScaling: false } };
  const snapshot = { id: 7, startedAt: now - 90_000, endedAt: now - 30_100 };
  const mine = { ...job, snapshot, recordedAt: now - 30_000 };
  const unscaled = { members: [0, 1, 2].map(uuidOf), jobs: ["s"] };
  const ledger = { ...saving, jobs: { waiting: [], vanished: [], unscaled } };
  const archive = working({ phase: "Succeeded", result });
  const halting = plan(observe(stopping(ledger, { member: passive, jobs: [listed[0] ?? {}, mine], archive })));
  if (halting.kind !== "effect" || halting.effect.kind !== "Scale") throw new Error(told(halting));
  const members = ["a", "b", "c"];
  const view = members.map((uuid, ordinal) => ({ uuid, address: `[${addressOf(ordinal)}]:5701` }));
  const restoring = beginRestore(finishStop(halting.effect.ledger, at), 3, { archive: saved }, at);
  const started = finishOperation(enterLoading(restoring, { members, clusterId: "cluster-id" }, at), 3, at);
  // The new master writes its record again, with the time of the start.
  const jobs = [{ ...mine, recordedAt: now - 5_000 }];
  const member = Object.fromEntries(members.map((uuid, ordinal) => [ordinal, { uuid, view }]));
  expect(plan(observe(running({ ledger: started, member, jobs })))).toEqual({ kind: "done" });
});

test("the list of jobs has room by its bytes, not by its characters", () => {
  const jobs = Array.from({ length: 300 }, (_, index) => ({ id: `${index}`, name: "作".repeat(80) }));
  const roomFor = (name: string) => {
    const waiting = jobs.map(({ id }) => ({ id, name, by: "MemberLoss" as const, size: 3, snapshots: [] }));
    return ledgerFitsAnnotation(observe({ size: 3, ledger: formed(3, { jobs: { waiting, vanished: [] } }), jobs }))
      ?.check;
  };
  expect(roomFor("a".repeat(80))).toBeUndefined();
  expect(roomFor("作".repeat(80))).toBe("TooManyJobs");
});
