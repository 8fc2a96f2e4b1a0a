import type { RolloutContext } from "../../model/job-context.ts";
import { act, inProgress, type JobStep, normal, record } from "../step/step.ts";
import { atStep, backToPreparing } from "./transitions.ts";

/**
 * Cancels the old job, which frees its name. The cluster is safe, so the copy has its backups. The job must still be
 * suspended at the snapshot that was copied, because the new job would otherwise repeat output.
 */
export function cancel(context: RolloutContext): JobStep {
  const { rollout, ledger, active, engine } = context;
  const { snapshot, snapshotId } = rollout.copied ?? {};
  if (!active) {
    const change = { job: undefined, saved: { snapshot, revision: ledger.job?.revision } };
    return record(context, { ...change, rollout: atStep(context, "Submitting") }, "the old job has ended");
  }
  const isUnchanged = active.status === "SUSPENDED" && active.details?.snapshot?.id === snapshotId;
  const hasCopy = snapshot === undefined || (engine.snapshots?.includes(snapshot) ?? true);
  const needsState = rollout.start.kind === "Current";
  if (!needsState || (isUnchanged && hasCopy)) {
    return act({ kind: "Cancel", jobId: active.id }, `canceling job ${active.id}`, normal("Canceling"));
  }
  // These statuses follow a cancellation, but also a resume. The next status shows which it was.
  if (active.status === "COMPLETING" || active.status === "NOT_RUNNING") {
    return inProgress("Canceling", `the old job is ${active.status}`, "its end");
  }
  return record(context, backToPreparing(context), "the copy no longer holds the job's latest state");
}
