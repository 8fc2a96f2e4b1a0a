/** Returns the cluster to ACTIVE after a stop has changed its state. */

import { recordClientsAllowed } from "../../ledger/stop-transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { mayBeStuck } from "../../model/jobs/detect-stuck-jobs.ts";
import { isInStopState, latePassiveMillis } from "../../model/membership/cluster-state-set-by-operator.ts";
import { resumeAfterAbort } from "../archive/abort-save.ts";
import { checkMajorityActive } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown, noPassivePending } from "../checks/job-status-and-quorum.ts";
import { remainingMembersRespond } from "../checks/members-connected-and-safe.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitFor, waitOrBlocked } from "../step/step.ts";

/**
 * Returns the cluster to ACTIVE after an aborted stop, even if the stop's PASSIVE request takes effect late. After the
 * engine has rejected a PASSIVE request, the master starts no job until the state changes, whatever state it reports
 * (observed on real engines, docs/design/stop-and-start.md#aborted-stops). The state is therefore changed to NO_MIGRATION
 * here, and back to ACTIVE in the next step.
 */
export function reactivate(context: LedgerContext): Step {
  const members = context.members.filter((member) => member.known);
  const hasChanged = members.length > 0 && members.every(({ clusterState }) => clusterState === "NO_MIGRATION");
  if (hasChanged) return resumeAfterAbort(context);
  const active = ensureActive(context);
  if (active) return active;
  const blocker = checkMajorityActive(context) ?? firstBlocker(context, [jobsKnown, noPassivePending]);
  if (blocker?.check === "JobMoving" && mayBeStuck(context) && !context.ledger.operation?.clientsIn) {
    const message = "the last snapshot of a job makes no progress: clients can connect meanwhile";
    return planEffect(context, { kind: "WriteLedger", ledger: recordClientsAllowed(context.ledger) }, message);
  }
  return blocker ? waitOrBlocked(blocker) : cycleClusterState(context);
}

/** Begins the change to NO_MIGRATION and back, after which the master starts jobs again. */
export function cycleClusterState(context: ClusterContext): Step {
  return planEffect(
    context,
    { kind: "ChangeClusterState", to: "NO_MIGRATION" },
    "making the cluster NO_MIGRATION for a moment: the engine starts jobs again after a change of its state",
  );
}

/**
 * Makes the cluster ACTIVE, or returns undefined if every member reports ACTIVE. The cluster can still become PASSIVE
 * after such an observation, because PASSIVE was requested more than once.
 */
export function ensureActive(context: ClusterContext): Step | undefined {
  // Do not wait for all members. The engine contacts them itself, including those that only the operator cannot reach,
  // and a member that never came back may need ACTIVE to join.
  if (context.members.some((m) => m.known && m.clusterState !== "ACTIVE")) {
    return planEffect(context, { kind: "ChangeClusterState", to: "ACTIVE" }, "making the cluster ACTIVE again");
  }
  const unknown = firstBlocker(context, [remainingMembersRespond]);
  return unknown && waitFor(unknown);
}

/**
 * Undoes a PASSIVE request that was abandoned but took effect after the jobs' last snapshots (observed on real
 * engines). That can happen just after the stop was aborted, while the next stop is being prepared. Any other PASSIVE
 * state was set by the user and is left alone.
 */
export function undoLatePassive(context: LedgerContext): Step | undefined {
  const { lastOperation } = context.ledger;
  if (!lastOperation?.askedPassive) return undefined;
  const late = context.now - Date.parse(lastOperation.finishedAt) > latePassiveMillis;
  if (late || !context.members.some(isInStopState)) return undefined;
  return planEffect(
    context,
    { kind: "ChangeClusterState", to: "ACTIVE" },
    "making the cluster ACTIVE again: a state change from the aborted stop took effect late",
  );
}
