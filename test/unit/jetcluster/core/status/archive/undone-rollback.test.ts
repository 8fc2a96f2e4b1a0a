import { expect, test } from "vitest";
import type { JetCluster } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../../../../../src/jetcluster/core/ledger/ledger-annotation.ts";
import type { PartialRestoreFacts } from "../../../../../../src/jetcluster/core/model/archive/archive-pvc-and-job-types.ts";
import { findRisks } from "../../../../../../src/views/blockers-and-risks.ts";
import { naming } from "../../../../../naming.ts";
import { archiveMode, savedArchive } from "../../archive-fixture.ts";
import { backedUpCase, ledgerAfter, succeededBackups } from "../../backup-fixture.ts";
import { jetJobs, loading, statusOf, withJetJob } from "../../jet-job-fixture.ts";
import { type Case, formedLedger } from "../../observation-fixture.ts";

const at = (hour: number) => `2026-01-01T0${hour}:00:00.000Z`;
const partialRollback = { part: "job", name: "fraud", at: at(5) } as const;
const copyOf = (hour: number) => ({ archive: { ...savedArchive, at: at(hour) } });
const location = "s3://backups/shop/orders/generation-1";
const inBucket = (hour: number) => ({ inBucket: { at: at(hour), location } });

function cluster(ledger: Partial<Ledger>, more: Case = {}): Case {
  const backup = ledger.inBucket ? { to: { s3: { bucket: "backups" } } } : {};
  const spec = { ...archiveMode, replicas: 3, backup };
  return withJetJob(backedUpCase({ spec, ledger: formedLedger(3, ledger), archive: succeededBackups(), ...more }));
}

test.each<[string, Partial<Ledger>, string]>([
  ["the last copy is older", copyOf(4), "Unknown"],
  ["the last copy is newer", copyOf(6), "True"],
  ["only the copy in the bucket is older", { ...copyOf(6), ...inBucket(4) }, "Unknown"],
  ["both copies are newer", { archive: { ...copyOf(6).archive, location }, ...inBucket(6) }, "True"],
  [
    "the whole cluster was restored since",
    { ...copyOf(4), restored: { source: "backup", generation: 1, nonce: "n", stateAt: at(4), at: at(6) } },
    "True",
  ],
])("reports the rollback of a job correctly if %s", (_, ledger, status) => {
  const condition = statusOf(cluster({ ...ledger, partialRollback })).condition("BackedUp");
  expect([condition?.status, condition?.message.includes("JetJob fraud")]).toEqual([status, status !== "True"]);
});

test("says that an automatic restore has undone the rollback, until the next backup", () => {
  const restored = { source: "backup", generation: 1, nonce: "n", stateAt: at(4), at: at(6), automatic: true } as const;
  const backedUp = (hour: number) =>
    statusOf(cluster({ ...copyOf(hour), restored, partialRollback })).condition("BackedUp");
  expect(backedUp(4)).toMatchObject({
    status: "Unknown",
    message: naming("was restored to a state from before", "JetJob fraud"),
  });
  expect(backedUp(7)?.status).toBe("True");
});

test("the plugin and the dashboard show it as a risk", () => {
  const risks = (hour: number) =>
    findRisks({ status: statusOf(cluster({ ...copyOf(hour), partialRollback })) } as unknown as JetCluster).map(
      ({ type }) => type,
    );
  expect(risks(4)).toContain("BackedUp");
  expect(risks(6)).not.toContain("BackedUp");
});

test("records a JetJob's rollback once, and reports it while the JetJobs are unknown", () => {
  const rolledBack = { jetJobs: jetJobs({ stateReplacedAt: at(5) }) };
  expect(statusOf(cluster(copyOf(4), rolledBack)).condition("BackedUp")?.status).toBe("Unknown");
  const ledger = ledgerAfter(cluster(copyOf(4), rolledBack))!;
  expect(ledger.partialRollback).toEqual(partialRollback);
  expect(ledgerAfter(cluster(ledger, rolledBack))).toBeUndefined();
  expect(statusOf(cluster(ledger, { jetJobs: loading })).condition("BackedUp")).toMatchObject({
    reason: "BackupOutdated",
    message: naming("JetJob fraud", at(5), "kubectl jet backup create orders -n shop"),
  });
});

test.each<[string, Partial<PartialRestoreFacts>, boolean]>([
  ["from an earlier copy", {}, true],
  ["from the last copy", { source: { id: "archive-1", nonce: savedArchive.nonce, name: "stock" } }, false],
  ["under another name", { target: "stock-before" }, false],
  [
    "in place of another map",
    { source: { id: "archive-1", nonce: savedArchive.nonce, name: "a" }, replaces: true },
    true,
  ],
  ["whose pod has started late", { createdAt: Date.parse(at(3)), endedAt: Date.parse(at(5)) }, true],
  ["that has changed nothing", { phase: "Failed" }, false],
])("decides whether to record the restore of a map %s", (_, facts, isRecorded) => {
  const source = { id: "backup-1", nonce: "n", name: "stock" };
  const job = { uid: "j", part: "map", target: "stock", source, phase: "Succeeded", createdAt: Date.parse(at(5)) };
  const archive = { ...succeededBackups(), partialRestore: { ...job, ...facts } as PartialRestoreFacts };
  expect(ledgerAfter(cluster(copyOf(4), { archive }))?.partialRollback).toEqual(
    isRecorded ? { part: "map", name: "stock", at: at(5) } : undefined,
  );
});

test("reads the stored record", () => {
  const stored = `{"v":1,"epoch":9,"uid":"u","version":"5.7.0","quorumBase":3,"partialRollback":{"part":"job","name":"fraud","at":"${at(5)}"}}`;
  expect(readLedger(stored)).toMatchObject({ ledger: { partialRollback } });
});
