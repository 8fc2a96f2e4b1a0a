import { expect, test } from "vitest";
import type { JetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import {
  beginStart,
  beginStop,
  beginStopAbort,
  enterHalting,
  finishStop,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { enterStep, finishOperation } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ClusterState } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { saving } from "../archive-cases.ts";
import { type Case, formed, now, observe } from "../observation-fixture.ts";

const at = "2026-01-01T11:00:00.000Z";
const all = (clusterState: ClusterState) =>
  Object.fromEntries([0, 1, 2].map((ordinal) => [ordinal, { clusterState }] as const));

const onVolumes: Case = {
  size: 3,
  spec: {
    licenseKeySecretRef: { name: "licence", key: "key" },
    losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } },
  },
  metadata: { finalizers: [finalizer] },
  claims: [{}, {}, {}],
};
const quiescing = beginStop(formed(3), 3, "Suspend", at);
const halted = finishStop(enterHalting(quiescing, { size: 3, lossless: true, because: "Suspend" }, at), at);
const givenUp = beginStopAbort(quiescing, { step: "Reactivating", failure: "no room" }, at);
const quota = 'FailedCreate: pods "orders-archive-x" is forbidden: exceeded quota: few';

function statusAt(about: Case): JetClusterStatus {
  const observation = observe(about);
  return buildStatus(assess(observation, plan(observation)));
}

/** Everything that people may read and act on. */
function textOf({ conditions = [], blockedBy = [] }: JetClusterStatus): string {
  return [...conditions.map(({ message }) => message), ...blockedBy.map((by) => Object.values(by).join(" "))].join(
    "\n",
  );
}

test.each<[string, Case]>([
  ["a stop that is being saved", saving],
  ["a stop that waits for a member", { ...saving, member: { ...all("PASSIVE"), 1: "timeout" } }],
  [
    "a stop that keeps its state on volumes",
    { ...onVolumes, spec: { ...onVolumes.spec, suspend: true }, ledger: quiescing, member: all("IN_TRANSITION") },
  ],
  ["a stop that is undone", { ...onVolumes, ledger: givenUp, member: all("PASSIVE") }],
  [
    "members that come back from a stop",
    { ...onVolumes, ledger: beginStart(halted, 3, at), member: all("PASSIVE"), pod: { 2: { ready: false } } },
  ],
  [
    "a PASSIVE that comes when its stop was just given up",
    {
      ...onVolumes,
      ledger: { ...finishOperation(givenUp, 3, new Date(now - 30_000).toISOString()) },
      member: all("PASSIVE"),
      pod: { 2: { ready: false } },
    },
  ],
])("%s: nobody is told to set back a cluster state that the operator has set", (_, about) => {
  const status = statusAt(about);
  expect(textOf(status)).not.toMatch(/change-state|set it back|ForeignClusterState/);
  expect(status.blockedBy?.map(({ check }) => check) ?? []).not.toContain("ForeignClusterState");
});

test.each<[string, Case]>([
  ["at rest", { size: 3, member: all("PASSIVE") }],
  [
    "long after a stop that was given up",
    { ...onVolumes, ledger: finishOperation(givenUp, 3, at), member: all("PASSIVE") },
  ],
])("one that was set from outside is told with the command that sets it back: %s", (_, about) => {
  expect(textOf(statusAt(about))).toMatch(/change-state -s active/);
});

test("an operation that a quota holds up says so, and not that its last step is being recorded", () => {
  const { archive, ...rest } = saving;
  const about: Case = {
    ...{ ...rest, ledger: enterStep(saving.ledger as never, "Preparing", at), member: {} },
    archive: {
      ...archive!,
      work: { ...archive!.work!, phase: "Starting", pod: undefined, address: undefined } as never,
    },
    troubles: [{ object: "Job/orders-archive", uid: "j1", says: quota }],
  };
  const message = statusAt(about).conditions?.find(({ type }) => type === "Ready")?.message;
  expect(message).toContain("exceeded quota: few");
  expect(message).toContain("ResourceQuota");
});
