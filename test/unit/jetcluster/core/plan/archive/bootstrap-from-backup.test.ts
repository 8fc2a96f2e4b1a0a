import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { toClaimRecord } from "../../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import type {
  ArchiveFacts,
  ArchiveJobFacts,
} from "../../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { archiveJobFacts } from "../../../../../../src/jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import { attemptNonce } from "../../../../../../src/jetcluster/core/plan/archive/manage-archive-job.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { stateLost } from "../../../../../../src/jetcluster/core/status/conditions/state-lost.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../../../naming.ts";
import { renderedStep } from "../../../../../rendered.ts";
import { archiveMode, claim, savedArchive } from "../../archive-fixture.ts";
import { type Case, clusterUid, formedLedger, now, observe } from "../../observation-fixture.ts";

/** The spec of a new JetCluster that starts from the backup of another one. */
const spec = { ...archiveMode, replicas: 5, restoreFrom: { s3: { bucket: "backups", prefix: "shop/old" } } };
const result = {
  generation: 7,
  nonce: "fedcba9876543210",
  digest: "d7",
  clusterId: "old",
  version: "5.6.0",
  entries: 20,
  bytes: 200,
  jobs: 2,
  quorum: 3,
  since: "2026-01-01T06:00:00.000Z",
  location: "s3://backups/shop/old/generation-7-fedcba9876543210",
};
const fetching = (more: Partial<ArchiveJobFacts>): ArchiveFacts => ({
  claim,
  work: {
    name: "orders-archive",
    uid: "j1",
    run: `fetch/${attemptNonce({ uid: clusterUid, epoch: 0 })}`,
    phase: "Starting",
    deleting: false,
    address: undefined,
    endedAt: undefined,
    problem: undefined,
    result: undefined,
    ...more,
  },
});
const planWith = (archive: ArchiveFacts, more: Case = {}) =>
  plan(observe({ spec, archive, metadata: { finalizers: [finalizer] }, ...more }));

test("downloads the backup to the volume before it creates any member", () => {
  expect(planWith({ claim, work: undefined })).toMatchObject({
    effect: { kind: "CreateArchiveJob", run: { kind: "fetch" }, task: { kind: "download", orVolume: false } },
  });
  expect(planWith(fetching({}))).toMatchObject({ kind: "wait" });
});

test("repeats the download if its result was lost", () => {
  expect(planWith(fetching({ phase: "Succeeded" }))).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
});

test("creates the cluster as stopped with the downloaded backup, and with the version of that backup", () => {
  const step = planWith(fetching({ phase: "Succeeded", result }));
  expect(step).toMatchObject({ effect: { kind: "CreateStatefulSet", replicas: 0 } });
  const ledger = step.kind === "effect" && step.effect.kind === "CreateStatefulSet" ? step.effect.ledger : undefined;
  expect(ledger).toMatchObject({ version: "5.6.0", stopped: { lossless: true }, quorumBase: 5 });
  expect(ledger?.archive).toMatchObject({ generation: 7, at: result.since, live: { jobs: 2, quorum: 3 } });
});

const { s3 } = spec.restoreFrom;
const ownPrefix = { to: { s3: { bucket: "backups" } } };

test.each<[string, NonNullable<Case["spec"]>, number, string[] | undefined]>([
  ["no backups", {}, 2, []],
  ["its own prefix", { backup: ownPrefix }, 2, []],
  ["a prefix that is only the beginning of the copy's", { backup: { to: { s3: { ...s3, prefix: "shop" } } } }, 2, []],
  ["StartEmpty and no backups", { restoreFrom: { s3, ifNoBackup: "StartEmpty" } }, 2, []],
  ["suspendJobs and a copy without jobs", { restoreFrom: { s3, suspendJobs: true } }, 0, []],
  ["the prefix of the copy", { backup: { to: { s3 } } }, 2, undefined],
  ["StartEmpty and backups", { restoreFrom: { s3, ifNoBackup: "StartEmpty" }, backup: ownPrefix }, 2, undefined],
  ["suspendJobs: false", { restoreFrom: { s3, suspendJobs: false } }, 2, undefined],
  ["a copy without jobs", {}, 0, undefined],
])("decides whether a cluster with %s holds its jobs", (_, more, jobs, jobsOnHold) => {
  const step = planWith(fetching({ phase: "Succeeded", result: { ...result, jobs } }), { spec: { ...spec, ...more } });
  const ledger = step.kind === "effect" && step.effect.kind === "CreateStatefulSet" ? step.effect.ledger : undefined;
  expect([ledger?.archive?.generation, ledger?.jobsOnHold]).toEqual([7, jobsOnHold]);
});

test("reports an error from the bucket and retries after a minute", () => {
  const failed = { phase: "Failed", problem: "Access Denied" } as const;
  expect(planWith(fetching({ ...failed, endedAt: now - 5_000 }))).toMatchObject({
    kind: "blocked",
    by: [{ check: "RestoreFailed", observed: expect.stringMatching(/s3:\/\/backups.*Access Denied/) }],
  });
  expect(planWith(fetching({ ...failed, endedAt: now - 70_000 }))).toMatchObject({
    effect: { kind: "DeleteArchiveJob" },
  });
});

test("ignores restoreFrom once the cluster exists", () => {
  expect(planWith({ claim, work: undefined }, { size: 5 })).toEqual({ kind: "done" });
});

test("blocks until the user decides if the volume has an archive of an earlier cluster with this name", () => {
  const stamp = toClaimRecord({ ...formedLedger(3, { archive: savedArchive }), uid: "earlier" }, "orders");
  const step = planWith({ claim: { ...claim, stamp }, work: undefined });
  expect(step).toMatchObject({
    kind: "blocked",
    by: [{ check: "ForeignVolumes", needed: "either the archive or the backup, not both" }],
  });
});

test("does not deny a loss while the PVC has a doubtful archive", () => {
  const earlier = formedLedger(3, { archive: { ...savedArchive, doubtful: true } });
  const stamp = toClaimRecord({ ...earlier, uid: "earlier" }, "orders");
  const seen = observe({ spec, archive: { claim: { ...claim, stamp }, work: undefined } });
  expect(stateLost(assess(seen, plan(seen))).message).toContain(claim.name);
});

const uploadedArchive = { ...savedArchive, location: "s3://backups/orders/_stops/generation-1-a" };

test.each([
  [
    { archive: uploadedArchive, uploadDue: { kind: "Upload" as const, since: savedArchive.at } },
    "can lose its state for good",
  ],
  [{}, "can lose its state for good"],
  [{ archive: { ...savedArchive, doubtful: true as const } }, "saved after a loss"],
  [{ archive: uploadedArchive }, "can be older than this archive"],
])("says what deleting the PVC of an earlier cluster risks, if its ledger had %j", (fields, risk) => {
  const stamp = toClaimRecord({ ...formedLedger(3, { archive: savedArchive }), ...fields, uid: "earlier" }, "orders");
  const step = planWith({ claim: { ...claim, stamp }, work: undefined });
  expect(renderedStep(step)).toMatchObject({ by: [{ remedy: expect.stringContaining(risk) }] });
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
    expect(planWith(downloadEnded(0, noBackup), optional)).toMatchObject({
      effect: { kind: "CreateStatefulSet", replicas: 5 },
      message: expect.stringContaining("no backup"),
    });
  });

  test("restores the backup if there is one", () => {
    expect(planWith(downloadEnded(0, JSON.stringify(result)), optional)).toMatchObject({
      effect: { kind: "CreateStatefulSet", replicas: 0, ledger: { archive: { generation: 7 } } },
    });
  });

  test.each(["Access Denied", noBackup])("stays blocked after the download failed with %s", (message) => {
    expect(planWith(downloadEnded(1, message), optional)).toMatchObject({
      kind: "blocked",
      by: [{ check: "RestoreFailed" }],
    });
  });

  test("checks the bucket again if the result of the download was lost", () => {
    expect(planWith(downloadEnded(0, ""), optional)).toMatchObject({ effect: { kind: "DeleteArchiveJob" } });
  });

  test("deletes the download Job once the cluster exists", () => {
    expect(planWith(downloadEnded(0, noBackup), { ...optional, size: 5 })).toMatchObject({
      effect: { kind: "DeleteArchiveJob" },
    });
  });

  test("does not start empty over an archive on the PVC", () => {
    const stamp = toClaimRecord({ ...formedLedger(3, { archive: savedArchive }), uid: "earlier" }, "orders");
    const step = planWith({ ...downloadEnded(0, noBackup), claim: { ...claim, stamp } }, optional);
    expect(step).toMatchObject({ kind: "blocked", by: [{ check: "ForeignVolumes" }] });
  });
});

test("warns about the newer backups that the download has skipped", () => {
  expect(planWith(fetching({ phase: "Succeeded", result: { ...result, skipped: "backup-8" } }))).toMatchObject({
    warning: "BackupFailed",
    effect: { ledger: { skippedCopies: "backup-8" } },
  });
});

describe("a running cluster as the source", () => {
  const moving = { ...archiveMode, suspend: true, restoreFrom: { cluster: { address: "old", clusterName: "dev" } } };
  const copied = (more: object) =>
    planWith(fetching({ phase: "Succeeded", result: { ...result, ...more } }), { spec: moving });

  test.for([
    ["5.3.8", "5.3.8"],
    ["5.1.7", "5.7.0"],
    ["4.2.8", "5.7.0"],
  ])("of %s gives a stopped cluster of %s", ([source, version]) => {
    expect(copied({ version: source })).toMatchObject({ effect: { replicas: 0, ledger: { version, jobsOnHold: [] } } });
  });

  test("is reported as not copied, and not as a cluster that was stopped on request", () => {
    const archive = fetching({ phase: "Failed", endedAt: now, problem: "NoMembers: refused" });
    const observation = observe({ spec: moving, archive, metadata: { finalizers: [finalizer] } });
    const { conditions } = buildStatus(assess(observation, plan(observation)));
    for (const type of ["Ready", "Stalled"]) {
      expect(conditions).toContainEqual(
        expect.objectContaining({ type, reason: "RestoreFailed", message: naming("old", "NoMembers") }),
      );
    }
  });

  test.for([{}, { ledger: formedLedger(3) }])("keeps its report if the ledger is lost or rebuilt (%#)", (more) => {
    const migration = {
      version: "5.3.8",
      copiedSince: result.since,
      seconds: 1,
      runningJobs: 0,
      notCopied: [],
      warnings: ["a warning"],
    };
    const before = observe({ spec: moving, ...more });
    const observation = { ...before, cluster: { ...before.cluster, status: { migration } } };
    expect(buildStatus(assess(observation, plan(observation))).migration).toEqual(migration);
  });

  test("is not copied over the volume of a rehearsal", () => {
    const stamp = toClaimRecord({ ...formedLedger(3), uid: "rehearsal", archive: savedArchive }, "orders");
    expect(planWith({ claim: { ...claim, stamp }, work: undefined }, { spec: moving })).toMatchObject({
      by: [{ check: "ForeignVolumes" }],
    });
  });
});
