import { expect, test } from "vitest";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { failed, ledgerOf, nextStep, unavailable } from "../job-fixture.ts";
import { settle } from "../run-planner.ts";
import { canceling, stable, submitting } from "../situations.ts";

test.each([
  ["cancels", canceling],
  ["submits", submitting],
])("a rollout %s only if the new job gets the quorum of the whole cluster", (_, observation) => {
  const planWith = (...members: string[]) =>
    planJob({ ...observation, cluster: { ...observation.cluster!, size: 5, members } });
  expect(planWith("a", "b", "c", "d").kind).toBe("effect");
  expect(planWith("a", "b", "c")).toMatchObject({
    for: { check: "ClusterUnavailable", needed: "4 connected members" },
  });
});

test("the error of a job that fails during a rolling update is recorded at once", () => {
  const cluster = { ...unavailable("Busy"), isChanging: true } as const;
  const waiting = settle(stable, { cluster, engine: { isMajority: true }, job: failed("boom") });
  expect([ledgerOf(waiting).lastError?.message, nextStep(waiting)]).toEqual(["boom", "wait ClusterBusy"]);
});
