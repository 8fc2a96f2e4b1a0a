import { jobNameOf } from "../../../../api/jetjob/labels-annotations-and-names.ts";
import type { JobLedger } from "../../ledger/ledger.ts";
import type { CopiedState } from "../../ledger/rollout-record.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import { awaitTransition } from "../checks/job-in-transition.ts";
import { type JobStep, record } from "../step/step.ts";
import { cancelJob } from "../stop-job.ts";
import { atStep, backToPreparing } from "./transitions.ts";

/**
 * Cancels the old job, which frees its name. The cluster is safe, so the copy has its backups. The job must still be
 * suspended at the snapshot that was copied, because the new job would otherwise repeat output.
 */
export function cancel(context: RolloutContext, copied: CopiedState): JobStep {
  const { rollout, active, engine } = context;
  const { snapshot, snapshotId } = copied;
  if (!active) {
    const saved = savedState(context, copied);
    const copies = withoutCarriedOverSnapshot(context, saved?.snapshot);
    const change = { job: undefined, saved, copies, rollout: atStep(context, "Submitting") };
    return record(context, change, "the old job has ended");
  }
  const isUnchanged = active.status === "SUSPENDED" && active.details?.snapshot?.id === snapshotId;
  const hasCopy = snapshot === undefined || (engine.snapshots?.includes(snapshot) ?? true);
  const needsState = rollout.start.kind === "Current";
  if (!needsState || (isUnchanged && hasCopy)) return cancelJob(context, active);
  // These statuses follow a cancellation, but also a resume. The copy may be all that is left of the state,
  // so it is given up only when another status or a newer snapshot shows that the job was resumed.
  const hasNewerSnapshot = (active.details?.snapshot?.id ?? snapshotId) !== snapshotId;
  if (!hasNewerSnapshot && (active.status === "COMPLETING" || active.status === "NOT_RUNNING")) {
    return awaitTransition(active, "Canceling");
  }
  return record(context, backToPreparing(context), "the copy no longer holds the job's latest state");
}

/** A job that is rolled back has added nothing to the state, so the state is the one that the rollback starts from. */
function savedState({ ledger, rollout: { kind, start } }: RolloutContext, copied: CopiedState): JobLedger["saved"] {
  if (kind !== "Rollback") return { snapshot: copied.snapshot, revision: ledger.job?.revision };
  return { snapshot: start.kind === "Snapshot" ? start.name : undefined, revision: ledger.stable };
}

/**
 * Discards the snapshot of the last engine upgrade once it is outdated. It has the job's name, so the next engine
 * upgrade would take it for the state of a job that has no snapshot of its own.
 */
function withoutCarriedOverSnapshot({ ledger, jetJob, rollout }: RolloutContext, saved: string | undefined) {
  const name = jobNameOf(jetJob);
  const isNeeded = saved === name || (rollout.start.kind === "Snapshot" && rollout.start.name === name);
  return ledger.copies?.map((copy) => (copy.name === name && !isNeeded ? { ...copy, discarded: true as const } : copy));
}
