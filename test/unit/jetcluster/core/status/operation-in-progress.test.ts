import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import { finalizer } from "../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { beginStart } from "../../../../../src/jetcluster/core/ledger/start-transitions.ts";
import {
  beginStop,
  beginStopAbort,
  enterHalting,
  finishStop,
} from "../../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { enterStep, finishOperation } from "../../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ClusterState } from "../../../../../src/jetcluster/core/model/membership/member-facts.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { savingCase } from "../archive-fixture.ts";
import { type Case, formedLedger, now, observe } from "../observation-fixture.ts";

const at = "2026-01-01T11:00:00.000Z";
const allInState = (clusterState: ClusterState) =>
  Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { clusterState }] as const));

const hotRestartCluster: Case = {
  size: 3,
  spec: {
    licenseKeySecretRef: { name: "licence", key: "key" },
    losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } },
  },
  metadata: { finalizers: [finalizer] },
  claims: [{}, {}, {}],
};
const quiescing = beginStop(formedLedger(3), 3, "Suspend", at);
const halted = finishStop(enterHalting(quiescing, { size: 3, lossless: true, because: "Suspend" }, at), at);
const aborted = beginStopAbort(quiescing, { step: "Reactivating", failure: "no room" }, at);
const quota = 'FailedCreate: pods "orders-archive-x" is forbidden: exceeded quota: few';

function statusAt(scenario: Case): JetClusterStatus {
  const observation = observe(scenario);
  return buildStatus(assess(observation, plan(observation)));
}

/** Returns all text in the status that a user may read and act on. */
function userFacingText({ conditions = [], blockedBy = [] }: JetClusterStatus): string {
  return [...conditions.map(({ message }) => message), ...blockedBy.map((by) => Object.values(by).join(" "))].join(
    "\n",
  );
}

test.each<[string, Case]>([
  ["a stop that is being saved", savingCase],
  ["a stop that waits for a member", { ...savingCase, member: { ...allInState("PASSIVE"), 1: "timeout" } }],
  [
    "a stop that keeps its state on volumes",
    {
      ...hotRestartCluster,
      spec: { ...hotRestartCluster.spec, suspend: true },
      ledger: quiescing,
      member: allInState("IN_TRANSITION"),
    },
  ],
  ["a stop that is undone", { ...hotRestartCluster, ledger: aborted, member: allInState("PASSIVE") }],
  [
    "members that come back from a stop",
    {
      ...hotRestartCluster,
      ledger: beginStart(halted, 3, at),
      member: allInState("PASSIVE"),
      pod: { 2: { ready: false } },
    },
  ],
  [
    "a PASSIVE that comes when its stop was just given up",
    {
      ...hotRestartCluster,
      ledger: { ...finishOperation(aborted, 3, new Date(now - 30_000).toISOString()) },
      member: allInState("PASSIVE"),
      pod: { 2: { ready: false } },
    },
  ],
])("%s: does not advise reverting a cluster state that the operator has set", (_, scenario) => {
  const status = statusAt(scenario);
  expect(userFacingText(status)).not.toMatch(/change-state|set it back|ForeignClusterState/);
  expect(status.blockedBy?.map(({ check }) => check) ?? []).not.toContain("ForeignClusterState");
});

test.each<[string, Case]>([
  ["at rest", { size: 3, member: allInState("PASSIVE") }],
  [
    "long after a stop that was given up",
    { ...hotRestartCluster, ledger: finishOperation(aborted, 3, at), member: allInState("PASSIVE") },
  ],
])("reports a cluster state that was set externally, with the command that reverts it: %s", (_, scenario) => {
  expect(userFacingText(statusAt(scenario))).toMatch(/change-state -s active/);
});

test("reports the quota that blocks an operation, not that its last step is being recorded", () => {
  const { archive, ...rest } = savingCase;
  const scenario: Case = {
    ...rest,
    ledger: enterStep(savingCase.ledger as never, "Preparing", at),
    member: {},
    archive: {
      ...archive!,
      work: { ...archive!.work!, phase: "Starting", pod: undefined, address: undefined } as never,
    },
    warningEvents: [{ object: "Job/orders-archive", uid: "j1", message: quota }],
  };
  const message = statusAt(scenario).conditions?.find(({ type }) => type === "Ready")?.message;
  expect(message).toContain("exceeded quota: few");
  expect(message).toContain("ResourceQuota");
});
