import { expect, test } from "vitest";
import { commandAfterWrite } from "../../../../src/jetjob/controller/command-after-write.ts";
import type { JobObservation } from "../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../src/jetjob/core/plan/plan.ts";
import { canceled, edit, ledgerOf } from "../core/job-fixture.ts";
import { canceling, copied, edited, submitted } from "../core/situations.ts";

const follow = (observation: JobObservation, ageMillis = 0) =>
  commandAfterWrite({ observation, step: planJob(observation), ageMillis }, planJob)?.step.effect;
const ended = edit(canceling, { job: canceled });

test("the cancellation follows the record of the copy", () => {
  expect(follow(copied)).toMatchObject({ kind: "Cancel" });
});

test("the submission follows the record of the old job's end, and builds on that ledger", () => {
  const ledger = { epoch: ledgerOf(ended).epoch + 2 };
  expect(follow(ended)).toMatchObject({ kind: "Submit", ledger, submission: { snapshot: "fraud.r2" } });
});

test.each<[string, JobObservation, number]>([
  ["the observation is old", copied, 251],
  ["the copy was not listed yet", edit(copied, { engine: { snapshots: [] } }), 0],
  ["the old job still holds the name", edit(ended, { engine: { isNameTaken: true } }), 0],
  ["the step was a command", canceling, 0],
  ["the write began the rollout", edited, 0],
  ["the write recorded the new job", submitted, 0],
])("nothing follows if %s", (_, observation, ageMillis) => expect(follow(observation, ageMillis)).toBeUndefined());
