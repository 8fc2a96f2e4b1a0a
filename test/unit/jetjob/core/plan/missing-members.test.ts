import { expect, test } from "vitest";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { canceling, submitting } from "../situations.ts";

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
