import { describe, expect, test } from "vitest";
import { type Activity, expectsEffect, requeueMillis } from "../../../../src/jetjob/controller/requeue.ts";
import type { JobObservation } from "../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../src/jetjob/core/plan/plan.ts";
import { edit, unavailable } from "../core/job-fixture.ts";
import { runUntil } from "../core/run-planner.ts";
import * as at from "../core/situations.ts";

const alone: Activity = { lastEffectAt: undefined, pollingJobs: 1 };
const delay = (observation: JobObservation, activity: Partial<Activity> = {}) =>
  requeueMillis(observation, planJob(observation), { ...alone, ...activity });
const resubmitting = runUntil("wait Preparing", at.stable, at.engineUpgrade);
const cancelingRunningJob = runUntil("Cancel Canceling", at.edited, {
  spec: { upgrade: { mode: "FromScratch" } },
  cluster: { hasOperatorImage: false },
});

describe("the delay before the next reconcile", () => {
  test.each<[string, JobObservation, number]>([
    ["a stable job", at.stable, 10_000],
    ["a preparation beside the running job", at.preparing, 100],
    ["a preparation while no job runs", resubmitting, 50],
    ["the wait for the lock, whose grant is a watch event", at.prepared, 1_000],
    ["the start of the copy pod", at.copyStarting, 50],
    ["the copy", at.copying, 20],
    ["a write of the ledger", at.copied, 0],
    ["the cancellation of a suspended job", at.canceling, 0],
    ["the cancellation of a running job", cancelingRunningJob, 50],
    ["the wait for the first snapshot", at.verifying, 100],
    ["a busy cluster", edit(at.copying, { cluster: unavailable("Busy") }), 10_000],
  ])("fits %s", (_, observation, millis) => expect(delay(observation)).toBe(millis));

  test("grows with the time waited, up to a second", () => {
    expect([5, 10, 100].map((seconds) => delay(edit(at.preparing, { seconds })))).toEqual([200, 400, 1_000]);
  });

  test("starts again with the suspension, however long the copy pod took to start", () => {
    const late = edit(at.copying, { seconds: 30 });
    expect([delay(late), delay(late, { lastEffectAt: late.now })]).toEqual([600, 20]);
  });

  test("is shared among the JetJobs that prepare, but not with the one that is being replaced", () => {
    expect([at.preparing, at.copying].map((one) => delay(one, { pollingJobs: 5 }))).toEqual([500, 20]);
  });
});

describe("the routine observation", () => {
  const isSkipped = (observation: JobObservation) =>
    expectsEffect(observation, planJob(observation), { ...alone, lastEffectAt: at.canceling.now });
  const unsafe = edit(at.canceling, { engine: { problem: "not all partition backups are in place" } });

  test("is skipped between the effects that replace a job", () => {
    expect([at.copied, at.canceling, at.submitting, unsafe].map(isSkipped)).not.toContain(false);
  });

  test("is kept for waits that are not about to end", () => {
    expect([at.stable, at.preparing, at.copying, edit(unsafe, { seconds: 3 })].map(isSkipped)).not.toContain(true);
  });
});
