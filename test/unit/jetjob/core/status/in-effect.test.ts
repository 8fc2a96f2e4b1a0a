import { expect, test } from "vitest";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { buildJobStatus } from "../../../../../src/jetjob/core/status/status.ts";
import { edit } from "../job-fixture.ts";
import { stable } from "../situations.ts";

const statusOf = (observation: JobObservation) => buildJobStatus(observation, planJob(observation));

test("the engine's settings stay in the status while it cannot be asked, but not for another job", () => {
  const status = statusOf(
    edit(stable, { details: { settings: { guarantee: "EXACTLY_ONCE", splitBrainProtection: true } } }),
  );
  const expected = { processingGuarantee: "ExactlyOnce", splitBrainProtection: true, snapshotIntervalSeconds: 10 };
  expect(status.inEffect).toMatchObject(expected);
  const silent = edit(stable, { observation: { engine: { known: false, reason: "timeout" } } });
  expect(statusOf(edit(silent, { status })).inEffect).toMatchObject(expected);
  expect(statusOf(edit(silent, { status: { ...status, jobId: "other" } })).inEffect).not.toHaveProperty(
    "processingGuarantee",
  );
});
