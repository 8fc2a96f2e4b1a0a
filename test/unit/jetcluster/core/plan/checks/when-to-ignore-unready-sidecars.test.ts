import { expect, test } from "vitest";
import { finalizer } from "../../../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { beginStart } from "../../../../../../src/jetcluster/core/ledger/start-transitions.ts";
import { recordMembershipChange } from "../../../../../../src/jetcluster/core/ledger/transitions.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { readyToSave } from "../../../../../../src/jetcluster/core/plan/checks/archive/save-with-absent-pods.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../../../naming.ts";
import { formedLedger, now, observe } from "../../observation-fixture.ts";

const failingSidecar = {
  ready: false,
  readyButForSidecar: true,
  otherContainer: { name: "proxy", failure: "ended with exit code 3" },
};
const old = { templateHash: "old" };
const ledger = recordMembershipChange(formedLedger(3), { rollout: true }, new Date(now).toISOString());

test("reports a failing sidecar and pauses the rolling update", () => {
  const step = plan(observe({ size: 3, ledger, pod: { 0: old, 1: old, 2: failingSidecar } }));
  expect(step).toMatchObject({ for: { check: "PodsNotReady", observed: naming("orders-2", "proxy") } });
});

test("allows an edit and a stop even if the sidecar fails in every pod", () => {
  const pod = { 0: failingSidecar, 1: failingSidecar, 2: failingSidecar };
  expect(plan(observe({ size: 3, pod, specHash: "corrected" }))).toMatchObject({ effect: { kind: "WriteTemplate" } });
  expect(readyToSave(clusterContext(observe({ size: 3, pod, spec: { suspend: true } })))).toBeUndefined();
});

test("replaces the pod with the failing sidecar first, but only while all partitions are safe", () => {
  const rolling = { size: 3, ledger, pod: { 0: { ...old, ...failingSidecar }, 1: old, 2: old } };
  expect(plan(observe(rolling))).toMatchObject({ effect: { kind: "DeletePod", name: "orders-0" } });
  expect(plan(observe({ ...rolling, member: { 1: { safe: false } } }))).toMatchObject({
    for: { check: "PartitionsNotSafe" },
  });
});

test.each([
  [
    "a stop",
    { spec: { suspend: true, losslessRestart: { mode: "Archive" as const } }, metadata: { finalizers: [finalizer] } },
  ],
  ["a full restart", { specHash: "corrected", restartHash: "other" }],
])("ends the rolling update early for %s", (_, requested) => {
  const step = plan(observe({ size: 3, ledger, pod: { 0: old, 1: old, 2: failingSidecar }, ...requested }));
  expect(step).toMatchObject({ effect: { kind: "WriteLedger" } });
  expect(step).not.toHaveProperty("effect.ledger.changing");
});

test("repairs a failing sidecar outside maintenance windows too", () => {
  const spec = { maintenanceWindows: [{ name: "nightly", schedule: "0 2 * * *", durationSeconds: 3_600 }] };
  expect(plan(observe({ size: 3, spec, pod: { 2: failingSidecar }, specHash: "corrected" }))).toMatchObject({
    effect: { kind: "WriteTemplate" },
  });
  expect(plan(observe({ size: 3, spec, ledger, pod: { 2: { ...old, ...failingSidecar } } }))).toMatchObject({
    effect: { kind: "DeletePod" },
  });
});

test("removes surplus members even if their sidecar fails", () => {
  expect(
    plan(observe({ size: 5, spec: { replicas: 3 }, pod: { 3: failingSidecar, 4: failingSidecar } })),
  ).toMatchObject({
    effect: { kind: "Scale", to: 4 },
  });
});

test("a start whose init container hangs scales to zero to apply a corrected spec", () => {
  const starting = beginStart(
    formedLedger(1, { stopped: { lossless: false, at: "" } }),
    1,
    new Date(now).toISOString(),
  );
  const pod = { 0: { ready: false, address: undefined } };
  expect(plan(observe({ size: 1, ledger: starting, pod, specHash: "corrected" }))).toMatchObject({
    effect: { kind: "Scale", to: 0 },
  });
});
