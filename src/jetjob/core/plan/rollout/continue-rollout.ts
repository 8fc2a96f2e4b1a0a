import type { RolloutContext } from "../../model/job-context.ts";
import { type JobStep, record } from "../step/step.ts";
import { cancel } from "./cancel.ts";
import { copy } from "./copy.ts";
import { acquireLock } from "./lock.ts";
import { prepare } from "./prepare.ts";
import { submit } from "./submit.ts";
import { backToPreparing } from "./transitions.ts";
import { stopFailedRevision, verify } from "./verify.ts";

/**
 * Takes the next step of a deployment, an upgrade, a rollback or a resubmission. They all follow the same path, and
 * skip the copy and the cancellation if no job is running. Earlier rules have made sure that an active job is the
 * JetJob's own.
 */
export function continueRollout(context: RolloutContext): JobStep {
  const { rollout, active } = context;
  const replacesFailedJob = rollout.kind === "Rollback" && rollout.step !== "Verifying";
  const stop = replacesFailedJob && active ? stopFailedRevision(context, active) : undefined;
  if (stop) return stop;
  const startOver = () => record(context, backToPreparing(context), "the job has ended during the rollout");
  switch (rollout.step) {
    case "Preparing":
      return prepare(context);
    case "Copying":
      return active ? (acquireLock(context) ?? copy(context, active)) : startOver();
    case "Canceling":
      return (active && acquireLock(context)) ?? cancel(context);
    case "Submitting":
      return submit(context);
    case "Verifying":
      return active ? verify(context, active) : startOver();
  }
}
