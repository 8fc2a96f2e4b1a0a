import { expect, test } from "vitest";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { openLedger } from "../../../../../../src/jetcluster/core/ledger/transitions.ts";
import type { JobsFacts } from "../../../../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { clusterUid, formedLedger, observe } from "../../observation-fixture.ts";
import { summarizeStep } from "../summarize-step.ts";

const forming = openLedger({ uid: clusterUid, version: "5.7.0", size: 3, at: "2026-01-01T11:00:00.000Z" });

function writtenLedger(ledger: Ledger, jobs?: JobsFacts): Ledger | string {
  const step = plan({ ...observe({ size: 3, ledger }), ...(jobs && { jobs }) });
  return step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : summarizeStep(step);
}

test("records in one write that a new cluster has formed, and its identity", () => {
  const ledger = writtenLedger(forming) as Ledger;
  expect(ledger).toMatchObject({ formedSize: 3, members: formedLedger(3).members, clusterId: "cluster-id" });
  expect(writtenLedger(ledger)).toBe("done");
});

test("waits for the second read of the job list, but not for a list that cannot be read", () => {
  const unconfirmed = { clusterId: "cluster-id", jobs: [] };
  expect(writtenLedger(forming, { known: false, reason: "read once", unconfirmed })).toBe("wait JobsUnknown");
  expect(writtenLedger(forming, { known: false, reason: "refused" })).toMatchObject({ formedSize: 3 });
});

test("keeps a previous cluster ID until the new members have been compared with it", () => {
  expect(writtenLedger({ ...forming, clusterId: "before" })).toMatchObject({ formedSize: 3, clusterId: "before" });
});
