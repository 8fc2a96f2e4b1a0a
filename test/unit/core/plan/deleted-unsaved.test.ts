import { expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { parseClaimRecord, toClaimRecord } from "../../../../src/jetcluster/core/ledger/claim-record.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { finishOperation } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim } from "../archive-cases.ts";
import { type Case, formed, now, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** A deletion whose time is over before anything was saved, and the next JetCluster of the name. */
const seconds = (count: number) => new Date(now - count * 1_000).toISOString();
const jobs = [{ id: "r", name: "payments" }];
const going: Case = {
  ...{ size: 3, spec: archiveMode, jobs, deletionSeenAt: now - 601_000 },
  metadata: { finalizers: [finalizer], deletionTimestamp: seconds(601) },
};
const about = (ledger: Ledger, stamped: boolean): Case => ({
  ...{ ...going, ledger },
  archive: { claim: { ...claim, stamp: stamped ? toClaimRecord(ledger, "orders") : undefined }, work: undefined },
});

function written(seen: Case): Ledger {
  const step = plan(observe(seen));
  if (step.kind !== "effect" || !("ledger" in step.effect)) throw new Error(told(step));
  return step.effect.ledger;
}

const ledger = written(about(formed(3), false));
const stamp = parseClaimRecord(JSON.stringify(toClaimRecord(ledger, "orders")));

test("what is lost is written down, on the claim as well, before the JetCluster goes with a warning", () => {
  expect(ledger.unsaved).toMatchObject({ jobs: ["payments (r)"] });
  expect(told(plan(observe(about(ledger, false))))).toBe("wait StampMissing");
  const gone = plan(observe(about(ledger, true)));
  expect(gone).toMatchObject({ warning: "StateNotSaved", effect: { kind: "RemoveFinalizer" } });
  expect(gone).toHaveProperty("says", expect.stringContaining("payments (r)"));
});

test.each<[string, Case]>([
  ["in time", { ...about(formed(3), false), deletionSeenAt: now - 10_000 }],
  ["before it had formed", about({ ...formed(3), formedSize: undefined as never }, true)],
  ["where nothing can be written any more", { ...about(formed(3), false), namespaceTerminating: true }],
  [
    "nor is it waited for",
    { ...about(formed(3), false), refused: [{ object: "StatefulSet/orders", effect: "WriteLedger", says: "no" }] },
  ],
])("nothing of it is written down %s", (_, seen) => {
  const step = plan(observe(seen));
  expect(step).not.toHaveProperty("effect.ledger.unsaved");
  expect(step).not.toHaveProperty("warning");
});

test("the next JetCluster of the name says what is gone, unless its members met those of the one before", () => {
  const next: Case = { spec: archiveMode, metadata: { uid: "another", finalizers: [finalizer] } };
  const archive = { claim: { ...claim, stamp }, work: undefined };
  const forming = written({ ...next, archive });
  // Nothing is said of a StatefulSet that was deleted: this JetCluster never had one.
  const first = plan(observe({ ...next, archive: { claim, work: undefined } }));
  expect(plan(observe({ ...next, archive }))).toHaveProperty("says", first.kind === "effect" && first.says);
  expect(forming).toMatchObject({ unsaved: ledger.unsaved, clusterId: "cluster-id" });
  const whole: Case = { ...next, size: 3, ledger: finishOperation(forming, 3, seconds(0)), archive, jobs: [] };
  expect(written(whole).stateLost, "the same cluster").toBeUndefined();
  expect(written(whole).unsaved).toBeUndefined();
  const other = { ...whole, ledger: { ...finishOperation(forming, 3, seconds(0)), clusterId: "before" } };
  const lost = written(other);
  expect(lost).toMatchObject({ stateLost: { jobs: ["payments (r)"], deletedAt: ledger.unsaved?.at } });
  const seen = observe({ ...other, ledger: lost });
  const condition = buildStatus(assess(seen, plan(seen))).conditions?.find(({ type }) => type === "StateLost");
  expect(condition).toMatchObject({ status: "True", message: naming(`${ledger.unsaved?.at}`, "payments (r)") });
});
