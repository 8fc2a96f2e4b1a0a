import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import type { ArchiveFacts, ArchiveJobFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { archiveJobFacts } from "../../../../src/jetcluster/core/model/archive/kubernetes-objects.ts";
import { attemptNonce } from "../../../../src/jetcluster/core/plan/archive/archive-job.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, clusterUid, formed, now, observe } from "../observation-fixture.ts";

/** A new JetCluster that is to begin with another one's backup. */
const spec = { ...archiveMode, replicas: 5, restoreFrom: { s3: { bucket: "backups", prefix: "shop/old" } } };
const result = {
  ...{ generation: 7, nonce: "fedcba9876543210", digest: "d7", clusterId: "old", version: "5.6.0" },
  ...{ entries: 20, bytes: 200, jobs: 2, quorum: 3, since: "2026-01-01T06:00:00.000Z" },
  location: "s3://backups/shop/old/generation-7-fedcba9876543210",
};
const fetching = (more: Partial<ArchiveJobFacts>): ArchiveFacts => ({
  claim,
  work: {
    ...{
      name: "orders-archive",
      uid: "j1",
      run: `fetch/${attemptNonce({ uid: clusterUid, epoch: 0 })}`,
      phase: "Starting",
    },
    ...{ deleting: false, address: undefined, endedAt: undefined, trouble: undefined, result: undefined },
    ...more,
  },
});
const stepOf = (archive: ArchiveFacts, more: Case = {}) =>
  plan(observe({ spec, archive, metadata: { finalizers: [finalizer] }, ...more }));

test("the backup is brought to the volume before any member is made", () => {
  expect(stepOf({ claim, work: undefined })).toMatchObject({
    effect: { kind: "CreateArchiveJob", task: { does: "fetch", size: 5 } },
  });
  expect(stepOf(fetching({}))).toMatchObject({ kind: "wait" });
});

test("it is asked for again where nobody has heard which one was brought", () => {
  expect(stepOf(fetching({ phase: "Succeeded" }))).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
});

test("then the cluster is one that was stopped with it, of the version that can read it", () => {
  const step = stepOf(fetching({ phase: "Succeeded", result }));
  expect(step).toMatchObject({ effect: { kind: "CreateStatefulSet", replicas: 0 } });
  const ledger = step.kind === "effect" && step.effect.kind === "CreateStatefulSet" ? step.effect.ledger : undefined;
  expect(ledger).toMatchObject({ version: "5.6.0", stopped: { lossless: true }, quorumBase: 5 });
  expect(ledger?.archive).toMatchObject({ generation: 7, at: result.since, live: { jobs: 2, quorum: 3 } });
});

test("a bucket that refuses is named, and asked again after a minute", () => {
  const failed = { phase: "Failed", trouble: "Access Denied" } as const;
  expect(stepOf(fetching({ ...failed, endedAt: now - 5_000 }))).toMatchObject({
    kind: "blocked",
    by: [{ check: "RestoreFailed", observed: expect.stringMatching(/s3:\/\/backups.*Access Denied/) }],
  });
  expect(stepOf(fetching({ ...failed, endedAt: now - 70_000 }))).toMatchObject({
    effect: { kind: "DeleteArchiveJob" },
  });
});

test("a cluster that is there begins with nothing else, whatever its spec still names", () => {
  expect(stepOf({ claim, work: undefined }, { size: 5 })).toEqual({ kind: "done" });
});

test("where the volume still has what was saved of a cluster of this name, its user decides", () => {
  const stamp = toClaimRecord({ ...formed(3, { archive: saved }), uid: "earlier" }, "orders");
  const step = stepOf({ claim: { ...claim, stamp }, work: undefined });
  expect(step).toMatchObject({ kind: "blocked", by: [{ check: "ForeignVolumes", needed: "one of both" }] });
});

describe("with ifNoBackup: StartEmpty", () => {
  const optional = { spec: { ...spec, restoreFrom: { ...spec.restoreFrom, ifNoBackup: "StartEmpty" as const } } };
  const noBackup = JSON.stringify({ noBackup: true, location: "s3://backups/shop/old/" });

  function downloadEnded(exitCode: number, message: string): ArchiveFacts {
    const container = { name: "archive", image: "", imageID: "", ready: false, restartCount: 0 };
    const state = { terminated: { exitCode, message, finishedAt: new Date(now) } };
    const facts = archiveJobFacts({}, [{ status: { containerStatuses: [{ ...container, state }] } }]);
    const { name: _name, uid: _uid, run: _run, ...outcome } = facts;
    return fetching(outcome);
  }

  test("forms an empty cluster after the download reports that there is no backup", () => {
    expect(stepOf(downloadEnded(0, noBackup), optional)).toMatchObject({
      effect: { kind: "CreateStatefulSet", replicas: 5 },
      says: expect.stringContaining("no backup"),
    });
  });

  test("restores the backup if there is one", () => {
    expect(stepOf(downloadEnded(0, JSON.stringify(result)), optional)).toMatchObject({
      effect: { kind: "CreateStatefulSet", replicas: 0, ledger: { archive: { generation: 7 } } },
    });
  });

  test.each(["Access Denied", noBackup])("stays blocked after the download failed with %s", (message) => {
    expect(stepOf(downloadEnded(1, message), optional)).toMatchObject({
      kind: "blocked",
      by: [{ check: "RestoreFailed" }],
    });
  });

  test("checks the bucket again if the result of the download was lost", () => {
    expect(stepOf(downloadEnded(0, ""), optional)).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
  });

  test("deletes the download Job once the cluster exists", () => {
    expect(stepOf(downloadEnded(0, noBackup), { ...optional, size: 5 })).toMatchObject({
      effect: { kind: "DeleteArchiveJob" },
    });
  });

  test("does not start empty over an archive on the PVC", () => {
    const stamp = toClaimRecord({ ...formed(3, { archive: saved }), uid: "earlier" }, "orders");
    const step = stepOf({ ...downloadEnded(0, noBackup), claim: { ...claim, stamp } }, optional);
    expect(step).toMatchObject({ kind: "blocked", by: [{ check: "ForeignVolumes" }] });
  });
});
