import { expect, test } from "vitest";
import { annotation } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import type { MapRestore } from "../../../../../../src/jetcluster/core/ledger/map-restore-record.ts";
import type { PartialRestoreFacts } from "../../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import {
  currentMapRestores,
  mapRestoreSources,
} from "../../../../../../src/jetcluster/core/model/archive/current-map-restores.ts";
import { clusterContext, type LedgerContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { requiredAcceptValue } from "../../../../../../src/jetcluster/core/model/spec/risk-acceptance-annotation.ts";
import { withdrawNoticeAcknowledgment } from "../../../../../../src/jetcluster/core/plan/loss/detect-partial-loss.ts";
import {
  recordInterruption,
  trackMapRestores,
  withLoadRecorded,
} from "../../../../../../src/jetcluster/core/plan/loss/track-map-restores.ts";
import { describeIncompleteMap } from "../../../../../../src/jetcluster/core/status/archive/incomplete-map.ts";
import { formedLedger, observe } from "../../observation-fixture.ts";

const at = (hour: number) => `2020-01-01T0${hour}:00:00.000Z`;
const plain = observe({ size: 3 });
const acknowledgment = requiredAcceptValue(plain, "acknowledge-loss");
const source = { id: "backup-3-n", nonce: "n", name: "stock" };

function record(state: MapRestore["state"], more: Partial<MapRestore> = {}): MapRestore {
  return {
    job: "j",
    owner: plain.cluster.metadata.uid,
    target: "stock",
    source,
    state,
    since: at(2),
    ...more,
  } as MapRestore;
}

/** The user has set an acknowledgment. */
function contextWith(ledger: Partial<Ledger>, job?: Partial<PartialRestoreFacts>): LedgerContext {
  const metadata = { annotations: { [annotation.accept]: acknowledgment } };
  const running = {
    uid: "j",
    part: "map",
    target: "stock",
    source,
    phase: "Ready",
    createdAt: Date.parse(at(2)),
  };
  const archive = {
    claim: undefined,
    work: undefined,
    ...(job && { partialRestore: { ...running, ...job } as PartialRestoreFacts }),
  };
  return clusterContext({
    ...observe({ size: 3, metadata, ledger: formedLedger(3, ledger) }),
    archive,
  }) as LedgerContext;
}

const failed = { phase: "Failed", leftMapIncomplete: true } as const;
const writing = (state: MapRestore["state"]) => ({
  effect: { ledger: { mapRestores: [{ state }], accepted: acknowledgment } },
});

test("reads the stored record", () => {
  const stored =
    `{"v":1,"epoch":9,"uid":"u","version":"5.7.0","quorumBase":3,"mapRestores":[{"job":"j","owner":"u","target":"stock",` +
    `"source":{"id":"backup-3-n","nonce":"n","name":"stock"},"state":"Resolved","since":"${at(2)}","until":"${at(4)}"}]}`;
  expect(readLedger(stored)).toMatchObject({
    ledger: { mapRestores: [record("Resolved", { owner: "u", until: at(4) })] },
  });
});

test.each<[string, MapRestore[], Partial<PartialRestoreFacts> | undefined, string[]]>([
  ["a pod that is starting", [], { phase: "Starting" }, ["Created"]],
  ["a pod that runs", [], {}, ["Writing"]],
  ["a repetition that is starting", [], { phase: "Starting", run: "repair" }, ["Writing"]],
  ["the restore of a job", [], { part: "job" }, []],
  ["the deletion of a Job that has not begun", [record("Created")], undefined, []],
  ["a failure from before an upgrade", [], failed, ["Failed"]],
  ["a refusal", [record("Writing")], { phase: "Failed" }, []],
  ["a success", [record("Writing")], { phase: "Succeeded" }, []],
  ["the deletion of a running Job", [record("Writing")], { ...failed, deleting: true }, ["Interrupted"]],
  ["the deletion of a failed Job", [record("Failed")], undefined, ["Resolved"]],
  [
    "the loss of a failed Job with its JetCluster",
    [record("Failed", { owner: "earlier" })],
    undefined,
    ["Interrupted"],
  ],
  ["a refused repetition", [record("Interrupted")], { uid: "k", phase: "Failed" }, ["Interrupted"]],
  [
    "the restore of another map",
    [record("Interrupted")],
    { uid: "k", phase: "Succeeded", target: "prices" },
    ["Interrupted"],
  ],
])("the records follow %s in one write", (_, mapRestores, job, expected) => {
  const records = currentMapRestores(contextWith({ mapRestores }, job));
  expect(records.map(({ state }) => state)).toEqual(expected);
  expect(currentMapRestores(contextWith({ mapRestores: records }, job))).toEqual(records);
});

test.each([
  ["n", 6, "Resolved"],
  ["n", 1, "Interrupted"],
  ["m", 6, "Interrupted"],
])("an interrupted restore from n, after a full restore of %s at %i o'clock, is %s", (nonce, hour, state) => {
  const restored = { nonce, source: "backup", generation: 1, stateAt: at(0), at: at(hour) } as const;
  expect(currentMapRestores(contextWith({ mapRestores: [record("Interrupted")], restored }))).toMatchObject([
    { state },
  ]);
});

test.each([
  [1, "Resolved"],
  [3, "Interrupted"],
  [5, "Resolved"],
])("a map that was incomplete from 2 to 4 o'clock, after a restore of the state of %i, is %s", (hour, state) => {
  const restored = { nonce: "m", source: "backup", generation: 1, stateAt: at(hour), at: at(6) } as const;
  const mapRestores = [record("Resolved", { until: at(4) })];
  expect(currentMapRestores(contextWith({ mapRestores, restored }))).toMatchObject([{ state }]);
});

test("another restore does not release the source of an incomplete map", () => {
  const other = { uid: "k", target: "prices", source: { ...source, nonce: "m" } };
  expect(mapRestoreSources(contextWith({ mapRestores: [record("Interrupted")] }, other))).toEqual(["n", "m"]);
});

test("the operator's own deletion of a failed Job accepts nothing", () => {
  expect(recordInterruption(contextWith({ mapRestores: [record("Failed")] }, failed), "j")).toMatchObject(
    writing("Interrupted"),
  );
});

test("an acknowledgment counts only for an interruption that was already recorded", () => {
  expect(trackMapRestores(contextWith({ mapRestores: [record("Writing")] }))).toMatchObject(writing("Interrupted"));
  expect(trackMapRestores(contextWith({ mapRestores: [record("Interrupted")] }))).toMatchObject(writing("Resolved"));
});

test("the acknowledgments of a map and of another loss do not stand for each other", () => {
  const mapRestores = [record("Interrupted")];
  expect(trackMapRestores(contextWith({ mapRestores, loss: { kind: "Total", at: at(3), jobs: [] } }))).toBeUndefined();
  expect(withdrawNoticeAcknowledgment(contextWith({ mapRestores }))).toEqual({ accepted: acknowledgment });
});

const loader = { name: "fraud", uid: "f" };
const loadRecord = (state: MapRestore["state"]) => record(state, { job: "jetjob/fraud/f" });
const jobLock = { ...loader, token: "1" };

/** @param maps those that the JetJob lists as unfinished, or undefined if it is gone */
function withJetJob(context: LedgerContext, maps: string[] | undefined): LedgerContext {
  const { cluster } = context;
  const facts = {
    ...loader,
    suspend: false,
    deleting: false,
    jobId: undefined,
    revisionJobIds: [],
    lockRequest: undefined,
  };
  return clusterContext({
    ...context,
    cluster: { ...cluster, spec: { ...cluster.spec, jobs: { ...cluster.spec.jobs, allowJetJobs: true } } },
    jetJobs: { known: true, jobs: maps ? [{ ...facts, load: { maps, copy: "backup-3-0123456789abcdef" } }] : [] },
  }) as LedgerContext;
}

test.each<[string, MapRestore["state"], Partial<Ledger>, string[] | undefined, string[]]>([
  ["runs", "Writing", { jobLock }, ["stock"], ["Writing"]],
  ["ends under its lock", "Writing", {}, [], []],
  ["releases the lock", "Writing", {}, ["stock"], ["Interrupted"]],
  ["is deleted with its JetJob", "Writing", { jobLock }, undefined, ["Interrupted"]],
  ["is repeated", "Interrupted", { jobLock }, ["stock"], ["Interrupted"]],
  ["ends at a later attempt", "Interrupted", { jobLock }, [], ["Resolved"]],
])("the record follows a JetJob's load that %s", (_, state, ledger, maps, expected) => {
  const follow = (mapRestores: MapRestore[]) =>
    currentMapRestores(withJetJob(contextWith({ ...ledger, mapRestores }), maps));
  const records = follow([loadRecord(state)]);
  expect(records.map((each) => each.state)).toEqual(expected);
  expect(follow(records)).toEqual(records);
});

test("an interrupted load warns that other jobs are not held", () => {
  const context = withJetJob(contextWith({ mapRestores: [loadRecord("Interrupted")] }), ["stock"]);
  expect(describeIncompleteMap(context)?.note).toContain("other jobs");
});

test("a load is not completed by an earlier restore of its map", () => {
  const earlier = { uid: "k", phase: "Succeeded", createdAt: Date.parse(at(1)) } as const;
  const context = withJetJob(contextWith({ mapRestores: [loadRecord("Interrupted")] }, earlier), undefined);
  expect(currentMapRestores(context)).toMatchObject([{ state: "Interrupted" }]);
});

test("the grant of the lock records each map once, and takes over from a deleted JetJob of that name", () => {
  const mapRestores = [record("Interrupted", { job: "jetjob/fraud/earlier" })];
  expect(
    withLoadRecorded(withJetJob(contextWith({ mapRestores }), ["stock", "prices"]), loader).mapRestores,
  ).toMatchObject([
    loadRecord("Interrupted"),
    { job: "jetjob/fraud/f", target: "prices", state: "Writing", source: { nonce: "0123456789abcdef" } },
  ]);
});
