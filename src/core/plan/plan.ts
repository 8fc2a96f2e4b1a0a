import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import { expectedReplicas, type Ledger } from "../ledger.ts";
import { endUnwantedWork } from "./archive-work.ts";
import { backToArchive } from "./back-to-archive.ts";
import { continueOperation } from "./continue-operation.ts";
import { ledgerOf } from "./evidence.ts";
import { form } from "./form.ts";
import { firstUnmet, healthy } from "./gates.ts";
import { grow } from "./grow.ts";
import { takeNoteOfLoss } from "./members.ts";
import { watchMissing } from "./missing-members.ts";
import { changePods, postponeChange } from "./pod-changes.ts";
import { ledgerReadable, namesFree, notPaused, statefulSetStays } from "./preconditions.ts";
import { recoverLedger } from "./recover-ledger.ts";
import { refreshQuorums } from "./refresh-quorum.ts";
import { isRefusedEdit } from "./refused-edit.ts";
import { rememberMembers } from "./remember-members.ts";
import { keepFinalizer, remove } from "./remove.ts";
import { repair } from "./repair.ts";
import { restoreLost } from "./restore-lost.ts";
import { restoreReplicas } from "./restore-replicas.ts";
import { resumeNextWaiting } from "./resume-jobs.ts";
import { noteBackup } from "./running-backups.ts";
import { selectBackup } from "./select-backup.ts";
import { shrink } from "./shrink.ts";
import { start } from "./start.ts";
import { stateKept } from "./state-kept.ts";
import { blocked, done, type Step, waitOrBlocked } from "./step.ts";
import { becauseOf, stop } from "./stop.ts";
import { deleteSurplusClaim } from "./volumes.ts";
import { watchJobs } from "./watch-jobs.ts";

/** A rule handles one concern. It returns undefined if it has nothing to do, and the next rule is evaluated. */
type Rule = (observation: Observation, ledger: Ledger) => Step | undefined;

/** The first rule that returns a step wins. */
const rules: readonly Rule[] = [
  // These rules apply even during an operation.
  keepReplicas,
  endUnwantedWork,
  watch,
  // Continue the operation in progress, or handle a stopped cluster.
  continueOperation,
  selectBackup,
  startAgain,
  // No operation is in progress. First handle problems and the user's decisions.
  rememberMembers,
  noteBackup,
  restoreAccepted,
  stopAll,
  keepFromLoss,
  resumeNextWaiting,
  // Then apply the spec, and clean up what it no longer needs.
  change,
  settle,
];

/**
 * Decides the next step: one effect, a reason to wait, or a blocker that only the user can resolve. The function is
 * pure and total, so the same observation always gives the same step.
 */
export function plan(observation: Observation): Step {
  const { cluster, statefulSet } = observation;
  if (cluster.metadata.deletionTimestamp !== undefined) {
    const ledger = ledgerOf(observation);
    return remove(observation, ledger, () => (ledger ? decide(observation, ledger) : withoutLedger(observation)));
  }
  const obstacle = firstUnmet(observation, [notPaused, namesFree, ledgerReadable, statefulSetStays]);
  if (obstacle) return waitOrBlocked(obstacle);
  const finalizer = keepFinalizer(observation);
  if (finalizer) return finalizer;
  if (!statefulSet) return isStopRequested(observation) ? done : form(observation);
  if (statefulSet.ledger.kind !== "ledger") return recoverLedger(observation);
  return decide(observation, statefulSet.ledger.ledger);
}

/**
 * Plans a deletion without a ledger. An unreadable ledger is no reason to remove the finalizer of a cluster that has
 * state. Wait; the deletion timeout bounds the wait.
 */
function withoutLedger(observation: Observation): Step {
  const unreadable = firstUnmet(observation, [ledgerReadable]);
  return unreadable ? waitOrBlocked(unreadable) : recoverLedger(observation);
}

function decide(observation: Observation, ledger: Ledger): Step {
  for (const rule of rules) {
    const step = rule(observation, ledger);
    if (step) return repair(observation, ledger, step) ?? step;
  }
  return done;
}

function keepReplicas(observation: Observation, ledger: Ledger): Step | undefined {
  const replicas = observation.statefulSet?.replicas ?? 0;
  const expected = expectedReplicas(ledger) ?? replicas;
  if (replicas === expected) return undefined;
  return restoreReplicas(observation, ledger, expected);
}

/** Records lost members and jobs, whatever the cause, even during an operation. */
function watch(observation: Observation, ledger: Ledger): Step | undefined {
  return watchMissing(observation, ledger) ?? watchJobs(observation, ledger);
}

function startAgain(observation: Observation, ledger: Ledger): Step | undefined {
  if (!ledger.stopped) return undefined;
  return isStopRequested(observation) ? done : start(observation, ledger);
}

function restoreAccepted(observation: Observation, ledger: Ledger): Step | undefined {
  if (becauseOf(observation) === "Remove") return undefined;
  return restoreLost(observation, ledger) ?? backToArchive(observation, ledger);
}

function stopAll(observation: Observation, ledger: Ledger): Step | undefined {
  if (!isStopRequested(observation)) return undefined;
  const step = stop(observation, ledger, becauseOf(observation));
  return isRefusedEdit(step) && !ledger.stateLost ? (resumeNextWaiting(observation, ledger) ?? step) : step;
}

function keepFromLoss(observation: Observation, ledger: Ledger): Step | undefined {
  const lost = firstUnmet(observation, [stateKept]);
  return lost && (takeNoteOfLoss(observation, ledger) ?? waitOrBlocked(lost));
}

/** Scales first and updates pods afterward, so that new members get the same template as all others. */
function change(observation: Observation, ledger: Ledger): Step | undefined {
  const step = resize(observation, ledger) ?? changePods(observation, ledger);
  if (!step) return refreshQuorums(observation, ledger);
  return isRefusedEdit(step) ? (besideRefusal(observation, ledger, step) ?? step) : step;
}

/** A refused edit blocks only itself. A full restart waits too, because the cluster would start at the refused size. */
function besideRefusal(observation: Observation, ledger: Ledger, refusal: Step): Step | undefined {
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
  const wanted = desiredReplicas(observation.cluster.spec);
  if (wanted === replicas) return undefined;
  return wanted > replicas ? grow(observation, ledger, wanted) : shrink(observation, ledger, wanted);
}

function settle(observation: Observation, ledger: Ledger): Step | undefined {
  const unmet = healthy(observation);
  if (unmet) return waitOrBlocked(unmet);
  return deleteSurplusClaim(observation) ?? postponeChange(observation, ledger);
}
