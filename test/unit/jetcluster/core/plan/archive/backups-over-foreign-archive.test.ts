import { expect, test } from "vitest";
import { toClaimRecord } from "../../../../../../src/jetcluster/core/ledger/pvc-recovery-annotation.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { backupSource } from "../../../../../../src/jetcluster/core/plan/archive/configure-and-record-backups.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { backedUp } from "../../../../../../src/jetcluster/core/status/conditions/backed-up.ts";
import { claim, savedArchive } from "../../archive-fixture.ts";
import { backedUpCase, ledgerAfter, succeededBackups } from "../../backup-fixture.ts";
import { type Case, formedLedger, observe } from "../../observation-fixture.ts";

/**
 * The volume has the archive of an earlier JetCluster from which this one was not restored. A stop never saves over
 * such an archive.
 */
const stamp = toClaimRecord({ ...formedLedger(3, { archive: savedArchive }), uid: "earlier" }, "orders");
const scenario = backedUpCase({
  ledger: formedLedger(3),
  archive: { ...succeededBackups({}), claim: { ...claim, stamp } },
});

const nameConflicts = ["CronJob/orders-backup"];

test("makes no backups, because their retention would eventually delete the foreign archive", () => {
  expect(backupSource(clusterContext(observe({ ...scenario, ledger: formedLedger(3) })))).toBeUndefined();
});

test("does not record a backup as the successor of the foreign archive", () => {
  expect(ledgerAfter(scenario)?.archive).toBeUndefined();
});

test("reports in the status why no backup is made", () => {
  const backedUpVerdict = (given: Case) => backedUp(assess(observe(given), plan(observe(given))));
  expect(backedUpVerdict(scenario)).toMatchObject({ status: "False", reason: "ForeignVolumes" });
  expect(backedUpVerdict(backedUpCase({ nameConflicts }))).toMatchObject({ status: "False", reason: "NameTaken" });
  const refused = [{ object: "CronJob/orders-backup", message: "cronjobs.batch is forbidden" }];
  expect(backedUpVerdict(backedUpCase({ refused }))).toMatchObject({ status: "False", reason: "ChildRefused" });
});

test("a user's CronJob with the same name prevents only the backups", () => {
  expect(plan(observe(backedUpCase({ nameConflicts, archive: succeededBackups() })))).toEqual({ kind: "done" });
});
