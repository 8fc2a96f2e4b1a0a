import { recordMembershipChange } from "../../ledger/transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { jobById } from "../../model/jobs/job-status-queries.ts";
import { observationTime } from "../../model/observation.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { snapshotsComplete } from "../checks/job-snapshots-complete.ts";
import { jobsToSuspend } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Step } from "../step/step.ts";

/**
 * Lowers the quorum of protected jobs that an earlier scale-down left too high, once `jobs.quorumRefresh` is Automatic.
 * The jobs restart from their snapshots, so the refresh waits for complete snapshots and for a maintenance window. A
 * job without snapshots would lose its state and is left alone.
 */
export function refreshQuorums(context: LedgerContext): Step | undefined {
  const size = context.replicas;
  const suspended = jobsToSuspend(context, size).filter(({ id, refresh }) => {
    const job = jobById(context, id);
    // Nothing waits for this refresh, so it does not justify a forceful suspension.
    return refresh && job?.keepsState === true && !job.snapshotDelay;
  });
  if (suspended.length === 0 || nextWindow(context)) return undefined;
  if (firstBlocker(context, [healthy, snapshotsComplete])) return undefined;
  const next = recordMembershipChange(context.ledger, { suspended }, observationTime(context));
  return planEffect(context, { kind: "WriteLedger", ledger: next }, "suspending jobs to lower their quorum");
}
