import { expect, test } from "vitest";
import { debounceStatus } from "../../../../src/jetcluster/controller/status-debounce.ts";
import { openLedger } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import { clusterContext } from "../../../../src/jetcluster/core/model/cluster-context.ts";
import type { RejectedRequest } from "../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { planEffect } from "../../../../src/jetcluster/core/plan/step/build-effect-step.ts";
import type { Step } from "../../../../src/jetcluster/core/plan/step/step.ts";
import { type Case, clusterUid, now, observe } from "../core/observation-fixture.ts";

const apiWriteStep = planEffect(clusterContext(observe({})), { kind: "AddFinalizer" }, "");
const engineCommandStep = planEffect(clusterContext(observe({})), { kind: "ResumeJob", job: "a" }, "");
const ready = (status: "True" | "False", reason = "R") => ({
  conditions: [{ type: "Ready", status, reason, message: "", lastTransitionTime: "2026-01-01T00:00:00Z" }],
});

const changedStatus = { ...ready("False"), replicas: 3 };

/** Simulates one reconcile per step, four seconds apart, and returns for each whether its status write is deferred. */
function deferredWrites(status: "True" | "False" | undefined, steps: readonly Step[]): boolean[] {
  const state = {};
  const observation = observe(status ? { status: ready(status) } : {});
  return steps.map(
    (step, index) =>
      debounceStatus(state, { ...observation, now: now + index * 4_000 }, step, changedStatus).write === "Later",
  );
}

test("defers a status that the next API write will make obsolete, but for at most 10 s", () => {
  expect(deferredWrites("False", [apiWriteStep, apiWriteStep, apiWriteStep, apiWriteStep, apiWriteStep])).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
  expect(deferredWrites("False", [apiWriteStep, { kind: "done" }, apiWriteStep])).toEqual([true, false, true]);
});

test("writes the status immediately for a new cluster, for a Ready cluster and before an engine command", () => {
  expect(deferredWrites(undefined, [apiWriteStep])).toEqual([false]);
  expect(deferredWrites("True", [apiWriteStep])).toEqual([false]);
  expect(deferredWrites("False", [engineCommandStep])).toEqual([false]);
});

test("does not defer the status for a write that is rejected or that waits for a rejected child", () => {
  const createStep = plan(observe({}));
  const isDeferred = (step: Step, rejection: RejectedRequest) =>
    debounceStatus({}, observe({ status: ready("False"), refused: [rejection] }), step, changedStatus).write ===
    "Later";
  expect(isDeferred(createStep, { object: "NetworkPolicy/orders", message: "over quota" })).toBe(false);
  expect(isDeferred(apiWriteStep, { object: "JetCluster/orders", effect: "AddFinalizer", message: "no" })).toBe(false);
  expect(isDeferred(apiWriteStep, { object: "NetworkPolicy/orders", message: "over quota" })).toBe(true);
});

const forming: Case = {
  size: 3,
  pods: [0],
  status: ready("False", "Forming"),
  ledger: openLedger({ uid: clusterUid, version: "5.7.0", size: 3, at: "2026-01-01T11:59:00.000Z" }),
};

function timings(scenario: Case, seconds: readonly number[], status = changedStatus) {
  const state = {};
  const observation = observe(scenario);
  return seconds.map((at) =>
    debounceStatus(state, { ...observation, now: now + at * 1_000 }, plan(observation), status),
  );
}

test("reports the progress of the first pods within 10 s, and requests a reconcile by then", () => {
  expect(timings(forming, [0, 4, 10, 11])).toEqual([
    { write: "Later", withinMillis: 10_000 },
    { write: "Later", withinMillis: 6_000 },
    { write: "Now" },
    { write: "Now" },
  ]);
});

test.each<[string, Case]>([
  ["a pod's waiting reason", { ...forming, pod: { 0: { waitingReason: "ImagePullBackOff" } } }],
  [
    "the message of a warning event",
    { ...forming, warningEvents: [{ object: "Pod/orders-1", message: "exceeded quota" }] },
  ],
  [
    "the blocker of a cluster that had already formed",
    { size: 3, pod: { 0: { ready: false } }, status: ready("False", "Forming") },
  ],
])("immediately reports %s", (_, scenario) => {
  expect(timings(scenario, [0])).toEqual([{ write: "Now" }]);
});

test("writes the first Ready status after the children, unless their writes never settle", () => {
  const formed = { size: 3, status: ready("False", "Forming") };
  expect(timings(formed, [0, 10], { ...changedStatus, ...ready("True") })).toEqual([
    { write: "AfterChildren" },
    { write: "Now" },
  ]);
});

test("writes a new observedGeneration after the children, and any other change immediately", () => {
  const edited = { size: 3, metadata: { generation: 2 }, status: { ...ready("True"), observedGeneration: 1 } };
  const timingAfterEdit = (status: "True" | "False", observedGeneration: number) => {
    const next = { ...changedStatus, ...ready(status), observedGeneration };
    return timings(edited, [0], next)[0]?.write;
  };
  expect([timingAfterEdit("True", 2), timingAfterEdit("False", 2), timingAfterEdit("True", 1)]).toEqual([
    "AfterChildren",
    "Now",
    "Now",
  ]);
});
