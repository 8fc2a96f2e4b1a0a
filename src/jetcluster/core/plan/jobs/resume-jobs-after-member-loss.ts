import type { LedgerContext } from "../../model/cluster-context.ts";
import { nameAndId } from "../../model/jobs/job-status-queries.ts";
import { resumeBlocker, suspendedWaitingJobs } from "../checks/job-may-resume.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Resumes the next job that was suspended by a member loss, or by the operator on the minority side of a split. A job
 * is resumed only if the cluster has more than half of its former members, and never if the user suspended it.
 * @returns undefined while no job may be resumed. That blocks nothing else, and the status reports what is missing.
 */
export function resumeNextWaitingJob(context: LedgerContext): Step | undefined {
  const next = suspendedWaitingJobs(context).find((job) => !resumeBlocker(context, job));
  if (!next) return undefined;
  return planEffect(context, { kind: "ResumeJob", job: next.id }, `resuming job ${nameAndId(next)}`);
}
