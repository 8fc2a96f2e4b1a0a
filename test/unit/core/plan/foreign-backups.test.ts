import { expect, test } from "vitest";
import { toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import { backupSource } from "../../../../src/jetcluster/core/plan/archive/scheduled-backups.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { backedUp } from "../../../../src/jetcluster/core/status/conditions/backed-up.ts";
import { claim, saved } from "../archive-cases.ts";
import { backedUpCase, backups, ledgerAfter } from "../backup-cases.ts";
import { type Case, formed, observe } from "../observation-fixture.ts";

/** The volume has the archive of an earlier JetCluster, from which this one has not come: stops save nothing over it. */
const stamp = toClaimRecord({ ...formed(3, { archive: saved }), uid: "earlier" }, "orders");
const about = backedUpCase({ ledger: formed(3), archive: { ...backups({}), claim: { ...claim, stamp } } });

const namesTaken = ["CronJob/orders-backup"];

test("no backup is made, which would push it off in time", () => {
  expect(backupSource(observe(about), formed(3))).toBeUndefined();
});

test("a backup is not taken for an archive that went on from it", () => {
  expect(ledgerAfter(about)?.archive).toBeUndefined();
});

test("status says why no backup is made", () => {
  const verdictOf = (given: Case) => backedUp(assess(observe(given), plan(observe(given))));
  expect(verdictOf(about)).toMatchObject({ status: "False", reason: "ForeignVolumes" });
  expect(verdictOf(backedUpCase({ namesTaken }))).toMatchObject({ status: "False", reason: "NameTaken" });
  const refused = [{ object: "CronJob/orders-backup", says: "cronjobs.batch is forbidden" }];
  expect(verdictOf(backedUpCase({ refused }))).toMatchObject({ status: "False", reason: "ChildRefused" });
});

test("somebody's own CronJob of the name keeps the cluster from nothing but backups", () => {
  expect(plan(observe(backedUpCase({ namesTaken, archive: backups() })))).toEqual({ kind: "done" });
});
