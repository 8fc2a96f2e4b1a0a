import { describe, expect, test } from "vitest";
import type { BlockReason } from "../../../../src/api/reasons/cluster-block-reasons.ts";
import {
  type EnginePollingState,
  pollDelayForDelayedCommand,
  pollDelayForResumedJobs,
  pollDelayForWait,
  recordEffect,
  resetEnginePolling,
} from "../../../../src/jetcluster/controller/engine-polling.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { joiningOperation } from "../../../../src/jetcluster/core/ledger/transition-helpers.ts";
import { formedLedger, now, observe } from "../core/observation-fixture.ts";

const stopping = beginStop(formedLedger(3), 3, "Suspend", new Date(now).toISOString());
const forming = { ...formedLedger(3), operation: joiningOperation("Form", 3, new Date(now).toISOString()) };
const suspend = { kind: "SuspendJob", job: "a" } as const;

function waitDelay(state: EnginePollingState, check: BlockReason, afterMillis: number, ledger = stopping) {
  const observation = { ...observe({ size: 3, ledger }), now: now + afterMillis };
  return pollDelayForWait(state, observation, { check, observed: "", needed: "", remedies: [] });
}

describe("a wait", () => {
  test("is polled less often the longer it lasts", () => {
    const state = {};
    const delays = [0, 500, 4_000, 30_000, 3_600_000].map((after) => waitDelay(state, "JobMoving", after));
    expect(delays).toEqual([50, 50, 200, 1_500, 1_500]);
  });

  test("is not polled quickly again when it alternates with another", () => {
    const state = {};
    for (const check of ["JobMoving", "PartitionsNotSafe"] as const) waitDelay(state, check, 0);
    expect([waitDelay(state, "JobMoving", 60_000), waitDelay(state, "PartitionsNotSafe", 61_000)]).toEqual([
      1_500, 1_500,
    ]);
  });

  test("is polled quickly again after an effect", () => {
    const state = {};
    waitDelay(state, "JobMoving", 0);
    recordEffect(state, suspend, now + 60_000);
    expect(waitDelay(state, "JobMoving", 60_000)).toBe(50);
  });

  test("for pods is polled quickly only before a restore, which does not need their probes", () => {
    const operation = {
      ...joiningOperation("Start", 3, new Date(now).toISOString()),
      lossless: true,
      archive: "nonce",
    };
    const restoring = { ...formedLedger(3), operation };
    expect([waitDelay({}, "PodsNotReady", 0, restoring), waitDelay({}, "PodsNotReady", 0)]).toEqual([200, 1_500]);
  });

  test("for edited settings is polled quickly at first, although no operation is in progress", () => {
    const state = {};
    const delays = [0, 8_000, 60_000].map((waited) => waitDelay(state, "SettingsPending", waited, formedLedger(3)));
    expect(delays).toEqual([400, 800, 1_500]);
  });

  test("for a pod that stays absent slows down to the rate of an idle cluster", () => {
    const state = {};
    const delays = [0, 20_000, 3_600_000].map((waited) => waitDelay(state, "PodsNotReady", waited, formedLedger(3)));
    expect(delays).toEqual([1_500, 5_000, 10_000]);
  });

  test.each<[string, BlockReason, Ledger]>([
    ["a watch event ends it", "PodsLeaving", stopping],
    ["the cluster is forming", "MembersJoining", forming],
    ["no operation is in progress", "PartitionsNotSafe", formedLedger(3)],
  ])("is not polled quickly if %s", (_, check, ledger) => {
    expect(waitDelay({}, check, 0, ledger)).toBe(1_500);
  });
});

test.each<[string, "STARTING" | "RUNNING", number, number | undefined]>([
  ["waits while a resumed job is starting", "STARTING", 100, 50],
  ["does not wait once the job is running", "RUNNING", 100, undefined],
  ["does not wait for a job that takes long to start", "STARTING", 5_000, undefined],
])("the end of an operation %s", (_, status, afterMillis, expected) => {
  const state = {};
  recordEffect(state, { kind: "ResumeJob", job: "a" }, now - afterMillis);
  const observation = observe({ size: 3, ledger: stopping, jobs: [{ id: "a", status }] });
  expect(pollDelayForResumedJobs(state, { kind: "WriteLedger", ledger: formedLedger(3) }, observation)).toBe(expected);
});

describe("an engine command", () => {
  test("is followed by a reconcile at once, unlike a Kubernetes write", () => {
    expect([recordEffect({}, suspend, now), recordEffect({}, { kind: "AddFinalizer" }, now)]).toEqual([10, 1_500]);
  });

  test("is not repeated while its result may be invisible", () => {
    const state = {};
    recordEffect(state, suspend, now);
    const delays = [10, 400, 1_400, 1_500].map((after) => pollDelayForDelayedCommand(state, suspend, now + after));
    expect(delays).toEqual([50, 400, 100, undefined]);
    expect(pollDelayForDelayedCommand(state, { ...suspend, job: "b" }, now)).toBeUndefined();
  });

  test("is not followed by quick polls if it had to be repeated", () => {
    const state = {};
    recordEffect(state, suspend, now);
    expect(recordEffect(state, suspend, now + 1_500)).toBe(1_500);
    resetEnginePolling(state);
    expect(recordEffect(state, suspend, now + 3_000)).toBe(10);
  });

  test("does not resume a job right after another, so that their snapshots stay apart", () => {
    const state = {};
    recordEffect(state, { kind: "ResumeJob", job: "a" }, now);
    expect(pollDelayForDelayedCommand(state, { kind: "ResumeJob", job: "b" }, now + 10)).toBe(50);
    expect(recordEffect(state, { kind: "ResumeJob", job: "b" }, now + 1_500)).toBe(10);
  });
});
