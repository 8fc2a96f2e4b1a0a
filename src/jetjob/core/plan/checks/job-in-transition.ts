import type { EngineJob } from "../../model/observation.ts";
import { inProgress, type JobStep } from "../step/step.ts";

const awaited = {
  Suspending: "the job's final snapshot",
  Canceling: "the end of the canceled job",
  JobNotRunning: "a job that is running or suspended",
} as const;

/** Describes the wait for a job that is starting, suspending or ending. */
export function awaitTransition({ id, status, snapshotDelay }: EngineJob, check: keyof typeof awaited): JobStep {
  const cause = snapshotDelay === "Blocked" ? ", and one of its stages is blocked" : "";
  return inProgress(check, `job ${id} is ${status}${cause}`, awaited[check]);
}
