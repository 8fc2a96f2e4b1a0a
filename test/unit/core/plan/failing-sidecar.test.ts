import { expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { beginStart } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { recordMembershipChange } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { readyToSave } from "../../../../src/jetcluster/core/plan/loss/save-checks.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../naming.ts";
import { formed, now, observe } from "../observation-fixture.ts";

const fails = {
  ready: false,
  readyButForSidecar: true,
  otherContainer: { name: "proxy", failure: "ended with exit code 3" },
};
const old = { templateHash: "old" };
const ledger = recordMembershipChange(formed(3), { rollout: true }, new Date(now).toISOString());

test("a sidecar that fails is named, and is rolled out no further", () => {
  const step = plan(observe({ size: 3, ledger, pod: { 0: old, 1: old, 2: fails } }));
  expect(step).toMatchObject({ for: { check: "PodsNotReady", observed: naming("orders-2", "proxy") } });
});

test("an edit is taken up although it fails in every pod, and so is a stop", () => {
  const pod = { 0: fails, 1: fails, 2: fails };
  expect(plan(observe({ size: 3, pod, specHash: "mended" }))).toMatchObject({ effect: { kind: "WriteTemplate" } });
  expect(readyToSave(observe({ size: 3, pod, spec: { suspend: true } }))).toBeUndefined();
});

test("its pod is replaced first, and as any member only while all backups are there", () => {
  const rolling = { size: 3, ledger, pod: { 0: { ...old, ...fails }, 1: old, 2: old } };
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
  ["a restart of all", { specHash: "mended", restartHash: "other" }],
])("for %s its rollout ends where it is", (_, asked) => {
  const step = plan(observe({ size: 3, ledger, pod: { 0: old, 1: old, 2: fails }, ...asked }));
  expect(step).toMatchObject({ effect: { kind: "WriteLedger" } });
  expect(step).not.toHaveProperty("effect.ledger.changing");
});

test("it is mended outside of all maintenance windows, too", () => {
  const spec = { maintenanceWindows: [{ name: "nightly", schedule: "0 2 * * *", durationSeconds: 3_600 }] };
  expect(plan(observe({ size: 3, spec, pod: { 2: fails }, specHash: "mended" }))).toMatchObject({
    effect: { kind: "WriteTemplate" },
  });
  expect(plan(observe({ size: 3, spec, ledger, pod: { 2: { ...old, ...fails } } }))).toMatchObject({
    effect: { kind: "DeletePod" },
  });
});

test("members that are not wanted any more leave although theirs fails", () => {
  expect(plan(observe({ size: 5, spec: { replicas: 3 }, pod: { 3: fails, 4: fails } }))).toMatchObject({
    effect: { kind: "Scale", to: 4 },
  });
});

test("a start whose init container hangs goes back for the corrected spec", () => {
  const starting = beginStart(formed(1, { stopped: { lossless: false, at: "" } }), 1, new Date(now).toISOString());
  const pod = { 0: { ready: false, address: undefined } };
  expect(plan(observe({ size: 1, ledger: starting, pod, specHash: "mended" }))).toMatchObject({
    effect: { kind: "Scale", to: 0 },
  });
});
