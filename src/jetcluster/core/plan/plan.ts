import { expectedReplicas } from "../ledger/ledger.ts";
import { type ClusterContext, clusterContext, hasLedger, type LedgerContext } from "../model/cluster-context.ts";
import { hasLoss } from "../model/loss/losses.ts";
import type { Observation } from "../model/observation.ts";
import { desiredReplicas } from "../model/spec/replicas.ts";
import { isStopRequested, needsFullRestart } from "../model/spec/spec-diff.ts";
import { stopPolicy } from "../model/spec/stop-policy.ts";
import { deleteUnwantedArchiveJob } from "./archive/archive-job.ts";
import { restoreAfterPartialLoss } from "./archive/restore-after-partial-loss.ts";
import { restoreAfterTotalLoss } from "./archive/restore-after-total-loss.ts";
import { recordNewestBackup } from "./archive/scheduled-backups.ts";
import { selectBackup } from "./archive/select-backup.ts";
import { firstBlocker, healthy } from "./checks/gates.ts";
import { ledgerReadable, namesFree, notPaused, statefulSetNotDeleting } from "./checks/preconditions.ts";
import { deleteSurplusClaim } from "./checks/volumes.ts";
import { continueOperation } from "./continue-operation.ts";
import { resumeNextWaitingJob } from "./jobs/resume-jobs.ts";
import { bootstrap } from "./lifecycle/bootstrap.ts";
import { planDeletion, syncFinalizer } from "./lifecycle/deletion.ts";
import { changePods, postponeChange } from "./lifecycle/pod-changes.ts";
import { recoverLedger } from "./lifecycle/recover-ledger.ts";
import { revertManualScale } from "./lifecycle/revert-manual-scale.ts";
import { start } from "./lifecycle/start.ts";
import { stop } from "./lifecycle/stop.ts";
import { trackJobs } from "./lifecycle/track-jobs.ts";
import { recordMembers } from "./loss/member-records.ts";
import { detectPartialLoss } from "./loss/missing-members.ts";
import { acknowledgeLoss } from "./loss/total-loss.ts";
import { noTotalLoss } from "./loss/total-loss-gate.ts";
import { repair } from "./repair.ts";
import { refreshQuorums } from "./scaling/refresh-quorum.ts";
import { scaleDown } from "./scaling/scale-down.ts";
import { scaleUp } from "./scaling/scale-up.ts";
import { isRefusedEdit } from "./step/refused-edit.ts";
import { blocked, done, type Step, waitOrBlocked } from "./step/step.ts";

/** A rule handles one concern. It returns undefined if it has nothing to do, and the next rule is evaluated. */
type Rule = (context: LedgerContext) => Step | undefined;

/** The first rule that returns a step wins. */
const rules: readonly Rule[] = [
  // These rules apply even during an operation.
  enforceReplicas,
  deleteUnwantedArchiveJob,
  trackLosses,
  // Continue the operation in progress, or handle a stopped cluster.
  continueOperation,
  selectBackup,
  startIfStopped,
  // No operation is in progress. First handle problems and the user's decisions.
  recordMembers,
  recordNewestBackup,
  restoreIfAccepted,
  stopIfRequested,
  blockOnTotalLoss,
  resumeNextWaitingJob,
  // Then apply the spec, and clean up what it no longer needs.
  applySpecChanges,
  planSteadyState,
];

/**
 * Decides the next step: one effect, a reason to wait, or a blocker that only the user can resolve. The function is
 * pure and total, so the same observation always gives the same step.
 */
export function plan(observation: Observation): Step {
  const context = clusterContext(observation);
  if (context.deleting)
    return planDeletion(context, () => (hasLedger(context) ? applyRules(context) : planWithoutLedger(context)));
  const obstacle = firstBlocker(context, [notPaused, namesFree, ledgerReadable, statefulSetNotDeleting]);
  if (obstacle) return waitOrBlocked(obstacle);
  const finalizer = syncFinalizer(context);
  if (finalizer) return finalizer;
  if (!context.statefulSet) return isStopRequested(context) ? done : bootstrap(context);
  return hasLedger(context) ? applyRules(context) : recoverLedger(context);
}

/**
 * Plans a deletion without a ledger. An unreadable ledger is no reason to remove the finalizer of a cluster that has
 * state. Wait; the deletion timeout bounds the wait.
 */
function planWithoutLedger(context: ClusterContext): Step {
  const unreadable = firstBlocker(context, [ledgerReadable]);
  return unreadable ? waitOrBlocked(unreadable) : recoverLedger(context);
}

function applyRules(context: LedgerContext): Step {
  for (const rule of rules) {
    const step = rule(context);
    if (step) return repair(context, step) ?? step;
  }
  return done;
}

function enforceReplicas(context: LedgerContext): Step | undefined {
  const { replicas } = context;
  const expected = expectedReplicas(context.ledger) ?? replicas;
  if (replicas === expected) return undefined;
  return revertManualScale(context, expected);
}

/** Records lost members and jobs, whatever the cause, even during an operation. */
function trackLosses(context: LedgerContext): Step | undefined {
  return detectPartialLoss(context) ?? trackJobs(context);
}

function startIfStopped(context: LedgerContext): Step | undefined {
  if (!context.ledger.stopped) return undefined;
  return isStopRequested(context) ? done : start(context);
}

function restoreIfAccepted(context: LedgerContext): Step | undefined {
  if (!stopPolicy(context).allowsRestore) return undefined;
  return restoreAfterTotalLoss(context) ?? restoreAfterPartialLoss(context);
}

function stopIfRequested(context: LedgerContext): Step | undefined {
  if (!isStopRequested(context)) return undefined;
  const step = stop(context, stopPolicy(context).reason);
  return isRefusedEdit(step) && !hasLoss(context, "Total") ? (resumeNextWaitingJob(context) ?? step) : step;
}

function blockOnTotalLoss(context: LedgerContext): Step | undefined {
  const lost = firstBlocker(context, [noTotalLoss]);
  return lost && (acknowledgeLoss(context) ?? waitOrBlocked(lost));
}

/** Scales first and updates pods afterward, so that new members get the same template as all others. */
function applySpecChanges(context: LedgerContext): Step | undefined {
  const step = resize(context) ?? changePods(context);
  if (!step) return refreshQuorums(context);
  return isRefusedEdit(step) ? (continueDespiteRefusal(context, step) ?? step) : step;
}

/** A refused edit blocks only itself. A full restart waits too, because the cluster would start at the refused size. */
function continueDespiteRefusal(context: LedgerContext, refusal: Step): Step | undefined {
  const isResize = desiredReplicas(context.cluster.spec) !== context.replicas;
  const rollout = isResize && !needsFullRestart(context) ? changePods(context) : undefined;
  if (rollout?.kind !== "blocked" || refusal.kind !== "blocked") return rollout ?? refreshQuorums(context);
  return blocked(
    ...refusal.by,
    ...rollout.by.filter(({ check }) => refusal.by.every((other) => other.check !== check)),
  );
}

function resize(context: LedgerContext): Step | undefined {
  const { replicas } = context;
  const desiredSize = desiredReplicas(context.cluster.spec);
  if (desiredSize === replicas) return undefined;
  return desiredSize > replicas ? scaleUp(context, desiredSize) : scaleDown(context, desiredSize);
}

function planSteadyState(context: LedgerContext): Step | undefined {
  const blocker = healthy(context);
  if (blocker) return waitOrBlocked(blocker);
  return deleteSurplusClaim(context) ?? postponeChange(context);
}
