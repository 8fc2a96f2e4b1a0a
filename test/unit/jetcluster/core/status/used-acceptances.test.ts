import { expect, test } from "vitest";
import { annotation } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import {
  type AcceptedAction,
  requiredAcceptValue,
  userAccepted,
} from "../../../../../src/jetcluster/core/model/spec/risk-acceptance-annotation.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { type Case, clusterUid, formedLedger, observe } from "../observation-fixture.ts";

const value = (rest: string, generation = 1) => `${clusterUid}/${generation}/${rest}`;
const statusOf = (seen: Observation) => buildStatus(assess(seen, plan(seen)));

/** Returns the cluster after the operator has used each acceptance in turn. */
function afterUsing(...actions: AcceptedAction[]): Case {
  let scenario: Case = { size: 3 };
  for (const action of actions) {
    const ledger = formedLedger(3, { accepted: requiredAcceptValue(observe(scenario), action) });
    scenario = { size: 3, ledger, status: statusOf(observe({ ...scenario, ledger })) };
  }
  return scenario;
}

test("a used acceptance stays used after another action is accepted", () => {
  const metadata = { annotations: { [annotation.accept]: value("restore-archive") } };
  const seen = observe({ ...afterUsing("restore-archive", "acknowledge-loss"), metadata });
  expect(userAccepted(seen, "restore-archive")).toBe(false);
  expect(requiredAcceptValue(seen, "restore-archive")).toBe(value("restore-archive/2"));
});

test("each action has its own counter, and none at its first use", () => {
  const seen = observe(afterUsing("lose-data", "acknowledge-loss", "lose-data", "acknowledge-loss"));
  expect(requiredAcceptValue(seen, "lose-data")).toBe(value("lose-data/3"));
  expect(requiredAcceptValue(seen, "submit-again")).toBe(value("submit-again"));
});

test("a used acceptance stays used when the ledger is lost", () => {
  const seen = observe({ ...afterUsing("lose-data"), ledger: { kind: "absent" } });
  expect(requiredAcceptValue(seen, "lose-data")).toBe(value("lose-data/2"));
});

test("an edit of the spec resets the counters", () => {
  const seen = observe({ ...afterUsing("lose-data", "acknowledge-loss"), metadata: { generation: 2 } });
  expect(requiredAcceptValue(seen, "lose-data")).toBe(value("lose-data", 2));
  expect(statusOf(seen)).not.toHaveProperty("usedAcceptances");
});
