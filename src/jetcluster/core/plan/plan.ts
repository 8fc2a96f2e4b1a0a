import { expectedReplicas, type Ledger } from "../ledger/ledger.ts";
import type { Observation } from "../model/observation.ts";
import { desiredReplicas } from "../model/spec/replicas.ts";
import { isStopRequested, needsFullRestart } from "../model/spec/spec-diff.ts";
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
import { stop, stopReason } from "./lifecycle/stop.ts";
import { trackJobs } from "./lifecycle/track-jobs.ts";
import { recordMembers } from "./loss/member-records.ts";
import { detectPartialLoss } from "./loss/missing-members.ts";
import { acknowledgeLoss } from "./loss/total-loss.ts";
import { noTotalLoss } from "./loss/total-loss-gate.ts";
import { repair } from "./repair.ts";
import { refreshQuorums } from "./scaling/refresh-quorum.ts";
import { scaleDown } from "./scaling/scale-down.ts";
import { scaleUp } from "./scaling/scale-up.ts";
import { observedLedger } from "./step/effect.ts";
import { isRefusedEdit } from "./step/refused-edit.ts";
import { blocked, done, type Step, waitOrBlocked } from "./step/step.ts";

/** A rule handles one concern. It returns undefined if it has nothing to do, and the next rule is evaluated. */
type Rule = (observation: Observation, ledger: Ledger) => Step | undefined;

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
  const { cluster, statefulSet } = observation;
  if (cluster.metadata.deletionTimestamp !== undefined) {
    const ledger = observedLedger(observation);
    return planDeletion(observation, ledger, () =>
      ledger ? applyRules(observation, ledger) : planWithoutLedger(observation),
    );
  }
  const obstacle = firstBlocker(observation, [notPaused, namesFree, ledgerReadable, statefulSetNotDeleting]);
  if (obstacle) return waitOrBlocked(obstacle);
  const finalizer = syncFinalizer(observation);
  if (finalizer) return finalizer;
  if (!statefulSet) return isStopRequested(observation) ? done : bootstrap(observation);
  if (statefulSet.ledger.kind !== "ledger") return recoverLedger(observation);
  return applyRules(observation, statefulSet.ledger.ledger);
}

/**
 * Plans a deletion without a ledger. An unreadable ledger is no reason to remove the finalizer of a cluster that has
 * state. Wait; the deletion timeout bounds the wait.
 */
function planWithoutLedger(observation: Observation): Step {
  const unreadable = firstBlocker(observation, [ledgerReadable]);
  return unreadable ? waitOrBlocked(unreadable) : recoverLedger(observation);
}

function applyRules(observation: Observation, ledger: Ledger): Step {
  for (const rule of rules) {
    const step = rule(observation, ledger);
    if (step) return repair(observation, ledger, step) ?? step;
  }
  return done;
}

function enforceReplicas(observation: Observation, ledger: Ledger): Step | undefined {
  const replicas = observation.statefulSet?.replicas ?? 0;
  const expected = expectedReplicas(ledger) ?? replicas;
  if (replicas === expected) return undefined;
  return revertManualScale(observation, ledger, expected);
}

/** Records lost members and jobs, whatever the cause, even during an operation. */
function trackLosses(observation: Observation, ledger: Ledger): Step | undefined {
  return detectPartialLoss(observation, ledger) ?? trackJobs(observation, ledger);
}

function startIfStopped(observation: Observation, ledger: Ledger): Step | undefined {
  if (!ledger.stopped) return undefined;
  return isStopRequested(observation) ? done : start(observation, ledger);
}

function restoreIfAccepted(observation: Observation, ledger: Ledger): Step | undefined {
  if (stopReason(observation) === "Remove") return undefined;
  return restoreAfterTotalLoss(observation, ledger) ?? restoreAfterPartialLoss(observation, ledger);
}

function stopIfRequested(observation: Observation, ledger: Ledger): Step | undefined {
  if (!isStopRequested(observation)) return undefined;
  const step = stop(observation, ledger, stopReason(observation));
  return isRefusedEdit(step) && !ledger.stateLost ? (resumeNextWaitingJob(observation, ledger) ?? step) : step;
}

function blockOnTotalLoss(observation: Observation, ledger: Ledger): Step | undefined {
  const lost = firstBlocker(observation, [noTotalLoss]);
  return lost && (acknowledgeLoss(observation, ledger) ?? waitOrBlocked(lost));
}

/** Scales first and updates pods afterward, so that new members get the same template as all others. */
function applySpecChanges(observation: Observation, ledger: Ledger): Step | undefined {
  const step = resize(observation, ledger) ?? changePods(observation, ledger);
  if (!step) return refreshQuorums(observation, ledger);
  return isRefusedEdit(step) ? (continueDespiteRefusal(observation, ledger, step) ?? step) : step;
}

/** A refused edit blocks only itself. A full restart waits too, because the cluster would start at the refused size. */
function continueDespiteRefusal(observation: Observation, ledger: Ledger, refusal: Step): Step | undefined {
  const isResize = desiredReplicas(observation.cluster.spec) !== observation.statefulSet?.replicas;
  const rollout = isResize && !needsFullRestart(observation) ? changePods(observation, ledger) : undefined;
  if (rollout?.kind !== "blocked" || refusal.kind !== "blocked") return rollout ?? refreshQuorums(observation, ledger);
  return blocked(
    ...refusal.by,
    ...rollout.by.filter(({ check }) => refusal.by.every((other) => other.check !== check)),
  );
}

function resize(observation: Observation, ledger: Ledger): Step | undefined {
  const replicas = observation.statefulSet?.replicas ?? 0;
  const desiredSize = desiredReplicas(observation.cluster.spec);
  if (desiredSize === replicas) return undefined;
  return desiredSize > replicas
    ? scaleUp(observation, ledger, desiredSize)
    : scaleDown(observation, ledger, desiredSize);
}

function planSteadyState(observation: Observation, ledger: Ledger): Step | undefined {
  const blocker = healthy(observation);
  if (blocker) return waitOrBlocked(blocker);
  return deleteSurplusClaim(observation) ?? postponeChange(observation, ledger);
}
