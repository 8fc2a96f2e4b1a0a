import { expect, test } from "vitest";
import { createStatusDebouncer } from "../../../src/jetcluster/controller/status-debounce.ts";
import { openLedger } from "../../../src/jetcluster/core/ledger/transitions.ts";
import type { RejectedRequest } from "../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { planEffect } from "../../../src/jetcluster/core/plan/step/effect.ts";
import type { Step } from "../../../src/jetcluster/core/plan/step/step.ts";
import { type Case, clusterUid, now, observe } from "../core/observation-fixture.ts";

const writing = planEffect(observe({}), { kind: "AddFinalizer" }, "");
const asking = planEffect(observe({}), { kind: "ResumeJob", job: "a" }, "");
const ready = (status: "True" | "False", reason = "R") => ({
  conditions: [{ type: "Ready", status, reason, message: "", lastTransitionTime: "2026-01-01T00:00:00Z" }],
});

const key = "shop/orders";
const other = { ...ready("False"), replicas: 3 };

/** Is the status of passes with these steps, four seconds after each other, left unwritten? */
function left(status: "True" | "False" | undefined, steps: readonly Step[]): boolean[] {
  const briefly = createStatusDebouncer();
  const seen = observe(status ? { status: ready(status) } : {});
  return steps.map(
    (step, index) => briefly.timingOf(key, { ...seen, now: now + index * 4_000 }, step, other).write === "Later",
  );
}

test("what one write to the API server outdates is not told, but never for longer than 10 s", () => {
  expect(left("False", [writing, writing, writing, writing, writing])).toEqual([true, true, true, false, false]);
  expect(left("False", [writing, { kind: "done" }, writing])).toEqual([true, false, true]);
});

test("of a new cluster, of one that is Ready, and before members are asked to do something, all is told at once", () => {
  expect(left(undefined, [writing])).toEqual([false]);
  expect(left("True", [writing])).toEqual([false]);
  expect(left("False", [asking])).toEqual([false]);
});

test("a write that the API server refuses, or that waits for a child that it refuses, outdates nothing", () => {
  const making = plan(observe({}));
  const isBrief = (step: Step, refusal: RejectedRequest) =>
    createStatusDebouncer().timingOf(key, observe({ status: ready("False"), refused: [refusal] }), step, other)
      .write === "Later";
  expect(isBrief(making, { object: "NetworkPolicy/orders", says: "over quota" })).toBe(false);
  expect(isBrief(writing, { object: "JetCluster/orders", effect: "AddFinalizer", says: "no" })).toBe(false);
  expect(isBrief(writing, { object: "NetworkPolicy/orders", says: "over quota" })).toBe(true);
});

const forming: Case = {
  ...{ size: 3, pods: [0], status: ready("False", "Forming") },
  ledger: openLedger({ uid: clusterUid, version: "5.7.0", size: 3, at: "2026-01-01T11:59:00.000Z" }),
};

function timings(about: Case, seconds: readonly number[], status = other) {
  const briefly = createStatusDebouncer();
  const seen = observe(about);
  return seconds.map((at) => briefly.timingOf(key, { ...seen, now: now + at * 1_000 }, plan(seen), status));
}

test("how far the first pods are is told within 10 s, and a pass is asked for by then", () => {
  expect(timings(forming, [0, 4, 10, 11])).toEqual([
    { write: "Later", withinMillis: 10_000 },
    { write: "Later", withinMillis: 6_000 },
    { write: "Now" },
    { write: "Now" },
  ]);
});

test.each<[string, Case]>([
  ["a pod's trouble", { ...forming, pod: { 0: { trouble: "ImagePullBackOff" } } }],
  ["what events say", { ...forming, troubles: [{ object: "Pod/orders-1", says: "exceeded quota" }] }],
  [
    "what a cluster waits for that had formed",
    { size: 3, pod: { 0: { ready: false } }, status: ready("False", "Forming") },
  ],
])("%s is told at once", (_, about) => {
  expect(timings(about, [0])).toEqual([{ write: "Now" }]);
});

test("the first Ready follows the children, unless they are written without end", () => {
  const formed = { size: 3, status: ready("False", "Forming") };
  expect(timings(formed, [0, 10], { ...other, ...ready("True") })).toEqual([
    { write: "AfterChildren" },
    { write: "Now" },
  ]);
});

test("that an edit is followed is said after the children that follow it; any other news at once", () => {
  const edited = { size: 3, metadata: { generation: 2 }, status: { ...ready("True"), observedGeneration: 1 } };
  const after = (status: "True" | "False", observedGeneration: number) =>
    timings(edited, [0], { ...other, ...ready(status), ...{ observedGeneration } })[0]?.write;
  expect([after("True", 2), after("False", 2), after("True", 1)]).toEqual(["AfterChildren", "Now", "Now"]);
});
