import { expect, test } from "vitest";
import { annotation } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { writeLedger } from "../../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { describeClusterForJobs } from "../../../../../../src/jetcluster/core/model/jobs/cluster-for-jet-jobs.ts";
import { at } from "../../backup-fixture.ts";
import { lock, managedJob } from "../../jet-job-fixture.ts";
import { type Case, formedLedger, observe, uuidAt } from "../../observation-fixture.ts";

function described(more: Partial<Ledger>, scenario: Case = {}) {
  const annotations = { [annotation.ledger]: writeLedger(formedLedger(3, more)), [annotation.clusterName]: "running" };
  return describeClusterForJobs(observe(scenario).cluster, { metadata: { annotations } });
}

test("describes the running members instead of the spec", () => {
  const ledger = { jobLock: lock, toSubmit: ["fraud", "alerts"], withoutState: ["alerts"] };
  const spec = { version: "5.8.0", allowUntestedVersion: "5.8", clusterName: "edited", replicas: 5 };
  expect(described(ledger, { spec })).toEqual({
    ledgerEpoch: 4,
    unfinishedLoads: [],
    version: "5.7.0",
    clusterName: "running",
    size: 3,
    members: [0, 1, 2].map(uuidAt),
    clusterId: "cluster-id",
    unavailable: undefined,
    pendingVersion: "5.8.0",
    lock,
    clusterResumedJobs: [],
    awaitingResubmission: [
      { name: "fraud", hasState: true },
      { name: "alerts", hasState: false },
    ],
  });
});

test("does not report a refused version as pending, which would hold up every rollout", () => {
  expect(described({}, { spec: { version: "5.8.0" } }).pendingVersion).toBeUndefined();
});

test("does not report another patch version as pending", () => {
  expect(described({}, { spec: { version: "5.7.1" } }).pendingVersion).toBeUndefined();
});

const joining = { from: 0, to: 3, replicas: 3, step: "Joining", startedAt: at } as const;

test.each<[string, string, Partial<Ledger>, Case?]>([
  ["Deleting", "a deletion", {}, { metadata: { deletionTimestamp: at } }],
  ["Paused", "the paused annotation", {}, { metadata: { annotations: { [annotation.paused]: "yes" } } }],
  ["Forming", "a bootstrap", { operation: { kind: "Form", ...joining } }],
  ["Stopped", "a finished stop", { stopped: { lossless: true, at } }],
  ["Busy", "a start", { operation: { kind: "Start", lossless: false, ...joining } }],
  ["Busy", "a membership change", { changing: { since: at, at, replicas: 5, to: 5 } }],
  ["StateLost", "a total loss", { loss: { kind: "Total", at, jobs: [] } }],
  [
    "StateLost",
    "a partial loss",
    { loss: { kind: "Partial", at, findings: ["two members were lost"], certain: false } },
  ],
  ["StateLost", "a vanished job", { jobs: { waiting: [], vanished: [{ id: "v", at }] } }],
])("reports %s for %s", (kind, _, ledger, scenario = {}) => {
  expect(described(ledger, scenario).unavailable?.kind).toBe(kind);
});

test("reports Forming without a readable ledger", () => {
  for (const statefulSet of [undefined, { metadata: { annotations: { [annotation.ledger]: '{"v":99}' } } }]) {
    expect(describeClusterForJobs(observe().cluster, statefulSet).unavailable?.kind).toBe("Forming");
  }
});

test("holds the jobs that an operation has suspended", () => {
  const changing = { since: at, at, replicas: 3, to: 3, suspended: [{ id: "f1", refresh: false }] };
  expect(described({ changing }).clusterResumedJobs).toEqual(["f1"]);
});

test("holds a waiting job, unless its JetJob has the lock and the job may be resumed", () => {
  const waiting = (size: number) => ({
    jobs: { waiting: [{ ...managedJob, by: "MemberLoss" as const, size, snapshots: [] }], vanished: [] },
  });
  expect(described(waiting(3)).clusterResumedJobs).toEqual(["f1"]);
  expect(described({ ...waiting(3), jobLock: lock }).clusterResumedJobs).toEqual([]);
  expect(described({ ...waiting(7), jobLock: lock }).clusterResumedJobs).toEqual(["f1"]);
  expect(
    described({ ...waiting(3), jobLock: lock }, { spec: { jobs: { resume: "Manual" } } }).clusterResumedJobs,
  ).toEqual(["f1"]);
});

const saved = { generation: 3, nonce: "n", digest: "d", at, version: "5.7.0", entries: 1, bytes: 1, jobs: [] };
const archive = { ...saved, live: { jobs: 1, quorum: 0 } };
const archiving = { losslessRestart: { mode: "Archive" } } as const;
const partial = { kind: "Partial", at, findings: [""], certain: true } as const;
const doubtful = { ...archive, generation: 4, doubtful: true as const };

test.each<[string, Partial<Ledger>, string | undefined]>([
  ["a total loss", { loss: { kind: "Total", at, jobs: [] } }, "backup 3"],
  ["a partial loss after the backup", { loss: partial }, "backup 3"],
  ["a partial loss before the backup", { loss: partial, archive: doubtful }, undefined],
  ["a loss between two copies", { loss: { ...partial, lastGood: archive }, archive: doubtful }, "backup 3"],
])("knows which restore the cluster offers for %s", (_, loss, copy) => {
  expect(described({ archive, ...loss }, { spec: archiving }).restoreOffer?.copy).toBe(copy);
});

test.each<Partial<Ledger>>([
  { loss: { kind: "Total", at, jobs: [] }, memberPods: [] },
  { stopped: { lossless: true, at }, pendingRestore: { nonce: "n" } },
])("reports Busy at each stage of an automatic restore: %j", (stage) => {
  const spec = { ...archiving, backup: { autoRestore: { maxAgeSeconds: 600 } } };
  expect(described({ archive, ...stage }, { spec })).toMatchObject({
    unavailable: { kind: "Busy" },
    isRestoring: true,
  });
});
