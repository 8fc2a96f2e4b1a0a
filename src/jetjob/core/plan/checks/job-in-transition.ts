/**
 * Describes the wait for a job that is starting, suspending or ending. The engine can neither suspend nor cancel a job
 * with a blocked stage, and such a job stays COMPLETING until the user unblocks it.
 */

import type { Millis } from "../../../../jetcluster/core/model/millis.ts";
import type { JobContext } from "../../model/job-context.ts";
import type { EngineJob } from "../../model/observation.ts";
import { jobLogsCommand } from "../step/kubectl-commands.ts";
import { inProgress, type JobStep, waitFor } from "../step/step.ts";

/** Every upgrade passes through COMPLETING, so the remedy for a blocked stage appears only after this long. */
const usualCompletionMillis: Millis = 60_000;

const awaited = {
  Suspending: "the job's final snapshot",
  Canceling: "the end of the canceled job",
  JobNotRunning: "a job that is running or suspended",
} as const;

export function awaitTransition({ jetJob, now }: JobContext, job: EngineJob, check: keyof typeof awaited): JobStep {
  const observed = `job ${job.id} is ${job.status}`;
  const since = jetJob.status?.blockedBy?.find((blocker) => blocker.check === check)?.since;
  const isSlow = since !== undefined && now - Date.parse(since) > usualCompletionMillis;
  if (job.status !== "COMPLETING" || !isSlow) return inProgress(check, observed, awaited[check]);
  return waitFor({
    check,
    observed: `${observed}; unless its snapshots usually take this long, one of its stages is blocked`,
    needed: awaited[check],
    remedy:
      "repair the system that the stage is waiting for; or, if other members hold backups of its data, delete the pod of the member in which the stage is blocked",
    command: jobLogsCommand(jetJob),
  });
}
