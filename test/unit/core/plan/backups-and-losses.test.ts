import { describe, expect, test } from "vitest";
import { recordTotalLoss, withPartialLoss } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { partialLossSinceArchive } from "../../../../src/jetcluster/core/plan/loss/partial-loss.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { backedUpCase, backups, ledgerAfter, running } from "../backup-cases.ts";
import { formed, observe, uuidOf } from "../observation-fixture.ts";

const members = [0, 1, 2].map(uuidOf);
const at = "2026-01-01T11:30:00.000Z";
/** The cluster of this id was lost, and the one that is there now took its place. */
const lostFrom = (clusterId: string, ledger = running) =>
  recordTotalLoss({ ...ledger, clusterId }, { members, clusterId: "cluster-id", jobs: ["payments"] }, at);

describe("after a loss of all members", () => {
  test("a backup of a cluster that came after the lost one does not take the place of the good archive", () => {
    const twice = lostFrom("second", lostFrom("first"));
    const archive = backups({ clusterId: "second" });
    expect(ledgerAfter(backedUpCase({ ledger: twice, archive }))?.archive).toBeUndefined();
  });

  test("neither does one of the cluster that was given up for the archive", () => {
    const archive = backups({ clusterId: "given-up" });
    expect(ledgerAfter(backedUpCase({ ledger: lostFrom("restored"), archive }))?.archive).toBeUndefined();
  });

  test("the last backup of the lost cluster does, also when its successor was lost, too", () => {
    const twice = lostFrom("second", lostFrom("first"));
    const archive = backups({ clusterId: "first" });
    expect(ledgerAfter(backedUpCase({ ledger: twice, archive }))?.archive).toMatchObject({ generation: 9 });
  });

  test("its last backup still tells which job a lost member had suspended, and not its user", () => {
    const waiting = [{ id: "w", name: "waits", by: "MemberLoss" as const, size: 3, snapshots: [] }];
    const lost = lostFrom("first", { ...running, jobs: { waiting, vanished: [] } });
    const archive = backups({ clusterId: "first" });
    expect(ledgerAfter(backedUpCase({ ledger: lost, archive }))?.archive?.live).toMatchObject({ waiting });
  });
});

test("a backup that somebody started while an archive was being restored is not noted: its jobs had not gone on yet", () => {
  const finishedAt = "2026-01-01T11:05:00.000Z";
  const ledger = { ...running, lastOperation: { kind: "Start", result: "Succeeded", finishedAt } as const };
  expect(ledgerAfter(backedUpCase({ ledger }))?.archive).toBeUndefined();
  const later = backups({ since: "2026-01-01T11:06:00.000Z" });
  expect(ledgerAfter(backedUpCase({ ledger, archive: later }))?.archive).toMatchObject({ generation: 9 });
});

test("a backup is not noted while a job is missing, of which the older archive may have the only copy", () => {
  const status = { jobs: [{ id: "gone", name: "payments", status: "RUNNING" }] };
  expect(ledgerAfter(backedUpCase({ status, pod: { 2: { ready: false } } }))?.archive).toBeUndefined();
});

const partLost = { says: "two members went at once", certain: false };

test("a part that was lost before the first backup is no reason to go back to that", () => {
  const ledger = ledgerAfter(
    backedUpCase({ ledger: withPartialLoss(formed(3), { ...partLost, at: "2026-01-01T10:00:00.000Z" }) }),
  );
  expect(ledger?.archive).toMatchObject({ generation: 9 });
  expect(ledger && partialLossSinceArchive(observe(backedUpCase({ ledger })), ledger)).toBeUndefined();
});

test("status says that no backup is made while somebody has to decide about a part that may be lost", () => {
  const seen = observe(backedUpCase({ ledger: withPartialLoss(running, { ...partLost, at }) }));
  const { conditions } = buildStatus(assess(seen, plan(seen)));
  expect(conditions?.find(({ type }) => type === "BackedUp")).toMatchObject({ status: "False" });
});
