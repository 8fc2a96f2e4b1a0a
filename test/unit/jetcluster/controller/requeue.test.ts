import { expect, test } from "vitest";
import { computeRequeue } from "../../../../src/jetcluster/controller/requeue.ts";
import { done } from "../../../../src/jetcluster/core/plan/step/step.ts";
import { assess } from "../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { formedLedger, now, observe } from "../core/observation-fixture.ts";
import { newState } from "./state-fixture.ts";

test.each([
  ["requeues when the membership will have settled", 57_000, 3_000],
  ["polls as usual long before the membership has settled", 1_000, 10_000],
  ["polls as usual once the membership has settled", 61_000, 10_000],
])("%s", (_, stableMillis, expected) => {
  const settled = { members: [], since: new Date(now - stableMillis).toISOString() };
  const observation = observe({ size: 3, ledger: formedLedger(3, { jobs: { waiting: [], vanished: [], settled } }) });
  const status = buildStatus(assess(observation, done));
  const finished = { state: newState(), observation, step: done, status, publishedStatus: status };
  expect(computeRequeue({ millisUntilEventRead: () => 0 }, finished).requeueAfterMillis).toBe(expected);
});
