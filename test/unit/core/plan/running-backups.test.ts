import { describe, expect, test } from "vitest";
import { annotation, finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  beginRestore,
  enterLoading,
  finishStop,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { recordTotalLoss, withPartialLoss } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type {
  ArchiveFacts,
  ArchiveJobFacts,
  ArchiveResult,
} from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { backupSource } from "../../../../src/jetcluster/core/plan/archive/scheduled-backups.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, clusterUid, formed, observe, uuidOf } from "../observation-fixture.ts";

/** Backups of a running cluster that Kubernetes has made by schedule. */
const at = "2026-01-01T11:00:00.000Z";
const result: ArchiveResult = {
  ...{ generation: 9, nonce: "fedcba9876543210", digest: "d9", clusterId: "cluster-id", version: "5.7.0" },
  ...{ entries: 20, bytes: 200, jobs: 1, since: at, quorum: 2 },
};
const backup = (more: Partial<ArchiveJobFacts> = {}): ArchiveJobFacts => ({
  ...{ name: "orders-backup-1", uid: "b1", run: undefined, phase: "Succeeded", deleting: false, address: undefined },
  ...{ endedAt: undefined, trouble: undefined, result },
  ...more,
});
const volume = (...backups: ArchiveJobFacts[]): ArchiveFacts => ({ claim, work: undefined, backups });
const spec = { ...archiveMode, backup: { schedule: "0 * * * *" }, replicas: 3 };
const metadata = { finalizers: [finalizer], generation: 7 };
const older = { ...saved, at: "2026-01-01T09:00:00.000Z" };
const running = formed(3, { archive: older, clusterId: "cluster-id", members: [0, 1, 2].map(uuidOf) });
const after = { members: [0, 1, 2].map(uuidOf), clusterId: "cluster-id", jobs: ["payments"] };
const lost = recordTotalLoss({ ...running, clusterId: "before" }, after, at);

const cluster = (more: Case = {}): Case => ({
  ...{ size: 3, ledger: running, archive: volume(backup()), spec, metadata },
  ...more,
});

function archiveAfter(about: Case): Ledger["archive"] {
  const step = plan(observe(about));
  const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
  return ledger?.archive;
}

describe("a finished backup", () => {
  test("is what the cluster can go back to", () => {
    expect(archiveAfter(cluster())).toMatchObject({ generation: 9, at, live: { jobs: 1, quorum: 2 } });
  });

  test("takes the place of no newer archive", () => {
    const newer = { ...running, archive: { ...saved, at: "2026-01-01T11:30:00.000Z" } };
    expect(archiveAfter(cluster({ ledger: newer }))).toBeUndefined();
  });

  test("of members that took the place of lost ones is none", () => {
    expect(archiveAfter(cluster({ ledger: lost }))).toBeUndefined();
  });

  test("of the members that were lost is taken also when it is heard of afterwards", () => {
    const archive = volume(backup({ result: { ...result, clusterId: "before" } }));
    expect(archiveAfter(cluster({ ledger: lost, archive }))).toMatchObject({ generation: 9 });
  });

  test("is not taken while a part may be lost: the copy may lack it", () => {
    const ledger = withPartialLoss(running, { at, says: "two members went at once", certain: true });
    expect(archiveAfter(cluster({ ledger }))).toBeUndefined();
  });
});

describe("after the loss of all members", () => {
  const noted = { ...lost, archive: { ...saved, generation: 9, live: { jobs: 1, quorum: 2 }, jobs: [] } };

  test("the backup is offered by the same acceptance as an archive", () => {
    const step = plan(observe(cluster({ ledger: noted, archive: volume() })));
    expect(step.kind === "blocked" && step.by[0]?.remedy).toContain("restore backup 9, copied");
    const annotations = { [annotation.accept]: `${clusterUid}/7/restore-archive` };
    const accepted = plan(
      observe(cluster({ ledger: noted, archive: volume(), metadata: { ...metadata, annotations } })),
    );
    expect(accepted).toMatchObject({ effect: { kind: "Scale", to: 0 } });
  });

  test("fewer members than a job of the backup needs are refused before any member goes", () => {
    const needy = { ...noted, archive: { ...noted.archive, live: { jobs: 1, quorum: 4 } } };
    const annotations = { [annotation.accept]: `${clusterUid}/7/restore-archive` };
    const step = plan(observe(cluster({ ledger: needy, archive: volume(), metadata: { ...metadata, annotations } })));
    expect(step).toMatchObject({ kind: "blocked", by: [{ check: "TooFewForJobs" }] });
  });
});

describe("a restored backup", () => {
  const live = { ...saved, live: { jobs: 2, quorum: 2 }, jobs: [] };
  const stopped = finishStop(beginArchiveStop(running, { size: 3, because: "Suspend", nonce: saved.nonce }, at), at);
  const started = beginRestore({ ...stopped, archive: live }, 3, { archive: live }, at);
  const filled = enterLoading(started, { members: [0, 1, 2].map(uuidOf), clusterId: "cluster-id" }, at);
  const restored = (jobs: Case["jobs"]): Case => {
    const done = { ...result, jobs: 2, rested: ["s"] };
    const work = { ...backup({ name: "orders-archive", result: done }), run: `restore/${saved.nonce}` };
    return { size: 3, ledger: filled, spec, metadata, archive: { claim, work }, ...(jobs && { jobs }) };
  };
  const ran = { id: "r", name: "payments", status: "SUSPENDED" as const, suspension: "", quorum: 2 };
  const rested = { ...ran, id: "s", name: "paused" };

  test("tells which jobs it had, and lets go on those that ran", () => {
    const step = plan(observe(restored([ran, rested])));
    expect(step).toMatchObject({ effect: { kind: "WriteLedger" } });
    const ledger = step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : undefined;
    expect(ledger?.operation).toMatchObject({ step: "Loaded", jobs: [{ id: "r" }] });
    expect(ledger?.archive?.jobs).toEqual([
      { id: "r", name: "payments", quorum: 2, ran: true },
      { id: "s", name: "paused", quorum: 2, ran: false },
    ]);
  });

  test("lets a job without auto-scaling go on last: the first one tells whether any has gone on", () => {
    const fixed = { ...ran, id: "f", name: "fixed", autoScaling: false };
    const step = plan(observe(restored([fixed, { ...ran, autoScaling: true }])));
    expect(step).toMatchObject({ effect: { ledger: { operation: { jobs: [{ id: "r" }, { id: "f" }] } } } });
  });

  test("is restored again where a job of it is not there", () => {
    expect(plan(observe(restored([ran])))).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
  });
});

describe("a backup that is being made", () => {
  const working = volume(backup({ phase: "Ready", result: undefined }));

  test("ends where a stop needs the volume, before the Job that saves is made", () => {
    const ledger = beginArchiveStop(running, { size: 3, because: "Suspend", nonce: "0".repeat(16) }, at);
    const stopping = cluster({ ledger, spec: { ...spec, suspend: true }, archive: working });
    expect(plan(observe(stopping))).toMatchObject({ effect: { kind: "DeleteArchiveJob", name: "orders-backup-1" } });
    const going = volume(backup({ phase: "Ready", deleting: true }));
    expect(plan(observe({ ...stopping, archive: going }))).toMatchObject({ kind: "wait" });
  });

  test("ends also where it was started after the Job that has the volume", () => {
    const ledger = beginArchiveStop(running, { size: 3, because: "Suspend", nonce: "0".repeat(16) }, at);
    const work = backup({
      name: "orders-archive",
      run: `save/${"0".repeat(16)}`,
      phase: "Starting",
      result: undefined,
    });
    const stopping = cluster({ ledger, spec: { ...spec, suspend: true }, archive: { ...working, work } });
    expect(plan(observe(stopping))).toMatchObject({ effect: { kind: "DeleteArchiveJob", name: "orders-backup-1" } });
  });

  test("is left alone by all else", () => {
    expect(plan(observe(cluster({ archive: working })))).toEqual({ kind: "done" });
  });
});

test.each([
  ["a running cluster", running, "cluster-id"],
  ["one that has lost all", lost, undefined],
  ["one that may have lost a part", withPartialLoss(running, { at, says: "some", certain: true }), undefined],
  ["one that is being stopped", beginArchiveStop(running, { size: 3, because: "Suspend", nonce: "n" }, at), undefined],
])("Kubernetes is told to back up %s by schedule, or not to", (_, ledger, clusterId) => {
  expect(backupSource(observe(cluster({ ledger })), ledger)?.clusterId).toBe(clusterId);
});
