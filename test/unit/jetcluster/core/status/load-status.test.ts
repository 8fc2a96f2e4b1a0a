import { describe, expect, test } from "vitest";
import { type JetClusterStatus, jetClusterStatus } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import { plan } from "../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { eventsForStatusChange } from "../../../../../src/jetcluster/core/status/events-for-status-changes.ts";
import { buildStatus } from "../../../../../src/jetcluster/core/status/status.ts";
import { sameJson } from "../../../../../src/lib/same-json.ts";
import { findRisks } from "../../../../../src/views/blockers-and-risks.ts";
import {
  catchingUp,
  healthy,
  historyOf,
  type LoadCurve,
  overloaded,
  withoutWatermark,
} from "../model/load/load-history-fixture.ts";
import { type Case, now, observe } from "../observation-fixture.ts";

const sampled: Case = { size: 3, spec: { monitoring: { loadSignals: {} } }, jobs: [{ id: "1", name: "clicks" }] };

function statusOf(scenario: Case, seen: Partial<Observation> = {}): JetClusterStatus {
  const observation = { ...observe({ ...sampled, ...scenario }), ...seen };
  const status = buildStatus(assess(observation, plan(observation)));
  expect(jetClusterStatus.safeParse(JSON.parse(JSON.stringify(status))).error).toBeUndefined();
  return status;
}

const statusAfter = (seconds: number, curve: LoadCurve, scenario: Case = {}) =>
  statusOf(scenario, { now: now + 1_000 * seconds, load: new Map([["1", historyOf(curve, seconds, now)]]) });
const conditionOf = ({ conditions }: JetClusterStatus, type = "JobsKeepingUp") =>
  conditions?.find((condition) => condition.type === type);

describe("JobsKeepingUp", () => {
  test.each<[string, string, LoadCurve]>([
    ["True", "KeepingUp", healthy],
    ["True", "CatchingUp", catchingUp],
    ["False", "FallingBehind", overloaded],
    ["Unknown", "BackPressured", withoutWatermark],
    ["Unknown", "TooFewSamples", () => undefined],
  ])("is %s with the reason %s, and does not affect Ready", (status, reason, curve) => {
    expect(conditionOf(statusAfter(300, curve))).toMatchObject({ status, reason });
    expect(conditionOf(statusAfter(300, curve), "Ready")).toMatchObject({ status: "True", reason: "Ready" });
  });

  test("names the job and its slow stage, and is reported as a risk and as an event", () => {
    const status = statusAfter(300, overloaded);
    expect(conditionOf(status)?.message).toMatch(/clicks.*"lookup"/);
    expect(findRisks({ ...observe(sampled).cluster, status })).toContain(conditionOf(status));
    expect(eventsForStatusChange(statusAfter(300, healthy), status)).toMatchObject([{ reason: "FallingBehind" }]);
  });

  test("ignores a suspended job", () => {
    const status = statusAfter(300, overloaded, { jobs: [{ id: "1", status: "SUSPENDED" }] });
    expect([conditionOf(status)?.status, status.load]).toEqual(["True", { jobs: [] }]);
  });

  test("is Unknown while the jobs are not known", () => {
    const status = statusAfter(315, overloaded, { jobs: "no response", status: statusAfter(300, overloaded) });
    expect([conditionOf(status)?.reason, status.load]).toEqual(["JobsUnknown", undefined]);
  });

  test("disappears with the measurements when load signals are turned off", () => {
    const status = statusOf({ spec: {}, status: statusAfter(300, overloaded) });
    expect([conditionOf(status), status.load]).toEqual([undefined, undefined]);
  });
});

describe("status.load", () => {
  /** Returns the seconds after the first minute at which the status changes. */
  function writeTimes(curve: LoadCurve): number[] {
    const times: number[] = [];
    let status = statusAfter(60, curve);
    for (let second = 75; second <= 700; second += 15) {
      const next = statusAfter(second, curve, { status });
      if (!sameJson(next, status)) times.push(second);
      status = next;
    }
    return times;
  }

  test("has rounded measurements with their time", () => {
    const measurements = {
      sampledAt: expect.any(String),
      itemsPerSecond: 1_230,
      queueFillPercent: 100,
      lagSeconds: 150,
    };
    const jobs = [{ id: "1", state: "FallingBehind", slowStage: "lookup", measurements }];
    expect(statusAfter(300, overloaded).load).toEqual({ jobs });
  });

  test("is refreshed every five minutes while the measurements vary a little", () => {
    expect(writeTimes((second) => ({ itemsPerSecond: 1_000 + (second % 60) }))).toEqual([360, 660]);
  });

  test("is refreshed after a large change, but at most once a minute", () => {
    const growing: LoadCurve = (second) => ({ itemsPerSecond: 1.1 ** Math.min(second, 180) });
    expect(writeTimes(growing)).toEqual([120, 180, 480]);
  });

  test("does not change when the operator restarts", () => {
    const status = statusAfter(300, overloaded);
    const restartedAt = now + 310_000;
    const unconfirmed = { clusterId: undefined, jobs: [{ id: "1", status: "RUNNING" as const }] };
    const phases: Partial<Observation>[] = [
      { jobs: { known: false, reason: "not confirmed", unconfirmed } },
      { load: new Map([["1", { since: restartedAt, points: [] }]]) },
      { load: new Map([["1", historyOf(overloaded, 0, restartedAt)]]) },
    ];
    for (const phase of phases) {
      const next = statusOf({ status }, { now: restartedAt, ...phase });
      expect([next.load, conditionOf(next)]).toEqual([status.load, conditionOf(status)]);
    }
  });
});
