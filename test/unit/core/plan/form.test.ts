import { expect, test } from "vitest";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { openLedger } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { JobsFacts } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { clusterUid, formed, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

const forming = openLedger({ uid: clusterUid, version: "5.7.0", size: 3, at: "2026-01-01T11:00:00.000Z" });

function written(ledger: Ledger, jobs?: JobsFacts): Ledger | string {
  const step = plan({ ...observe({ size: 3, ledger }), ...(jobs && { jobs }) });
  return step.kind === "effect" && step.effect.kind === "WriteLedger" ? step.effect.ledger : told(step);
}

test("that a new cluster has formed, and who it is, is one write", () => {
  const ledger = written(forming) as Ledger;
  expect(ledger).toMatchObject({ formedSize: 3, members: formed(3).members, clusterId: "cluster-id" });
  expect(written(ledger)).toBe("done");
});

test("it waits for the second reading of the jobs, and not for jobs that cannot be read", () => {
  const unconfirmed = { clusterId: "cluster-id", jobs: [] };
  expect(written(forming, { known: false, reason: "read once", unconfirmed })).toBe("wait JobsUnknown");
  expect(written(forming, { known: false, reason: "refused" })).toMatchObject({ formedSize: 3 });
});

test("a cluster with a past keeps it until the new members are compared with it", () => {
  expect(written({ ...forming, clusterId: "before" })).toMatchObject({ formedSize: 3, clusterId: "before" });
});
