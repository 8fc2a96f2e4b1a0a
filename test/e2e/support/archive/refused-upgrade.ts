import { expect } from "vitest";
import type { JetJob } from "../../../../src/api/jetjob/jet-job.ts";
import { type JobSpec, jobCondition, type TestedJob } from "../jobs/jet-jobs.ts";

interface Refusal {
  readonly reason: string;
  /** Text that the blocker must contain, so that the user can find the mistake. */
  readonly mentions: string | RegExp;
  readonly timeoutMillis?: number;
}

/** Applies a spec to a running JetJob, and checks that it is refused while the same job keeps running. */
export async function expectRefusedUpgrade(job: TestedJob, spec: JobSpec, refusal: Refusal): Promise<JetJob> {
  const { jobId, revision } = (await job.read()).status ?? {};
  await job.apply(spec);
  const refused = await job.waitForReason(refusal.reason, refusal.timeoutMillis);
  expect(jobCondition(refused, "Stalled")?.status).toBe("True");
  expect(refused.status).toMatchObject({ jobId, revision, jobStatus: "RUNNING" });
  const blocker = refused.status?.blockedBy?.find(({ check }) => check === refusal.reason);
  expect([blocker?.observed, blocker?.needed, blocker?.remedy].join("\n")).toMatch(refusal.mentions);
  return refused;
}
