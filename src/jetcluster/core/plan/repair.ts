import {
  keepsStateOnMemberVolumes,
  keepsStateWhenStopped,
  usesArchive,
} from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { Ledger, LedgerOperation } from "../ledger/ledger.ts";
import { membershipViews } from "../model/membership/views.ts";
import type { Observation, PodFacts } from "../model/observation.ts";
import { anyCannotJoin, anyPodStuck, noPodRuns, replaceablePods } from "../model/pods/pod-slots.ts";
import { nextWindow } from "../model/spec/maintenance-windows.ts";
import { isStopRequested, needsFullRestart, podSpecChanged } from "../model/spec/spec-diff.ts";
import { deleteArchiveJob } from "./archive/archive-job.ts";
import {
  allNodesReachable,
  checkMajorityActive,
  evictionsBlocked,
  firstBlocker,
  jobsKnown,
  remainingMembersSafe,
} from "./checks/gates.ts";
import { outdatedPods } from "./checks/outdated-pods.ts";
import { replacesOnlyWorkingMembers } from "./lifecycle/pod-changes.ts";
import { noPassivePending } from "./lifecycle/stop.ts";
import { readyToSave } from "./loss/save-checks.ts";
import { beginRollingUpdate, noRestartBehindStuckPods } from "./scaling/rolling-update.ts";
import { scaleDown, sizeToKeep } from "./scaling/scale-down.ts";
import { planEffect } from "./step/effect.ts";
import { type Step, waitOrBlocked } from "./step/step.ts";

/**
 * Handles pods that cannot run. Any step that waits for all members would wait for such a pod, possibly forever, so
 * they are all handled here. The pod gets a corrected template, is replaced if its template is outdated, or is removed
 * if it is no longer wanted.
 * @param step the step that would be taken without a repair
 */
export function repair(observation: Observation, ledger: Ledger, step: Step): Step | undefined {
  if (!isStalled(observation, step) || !hasUnstartablePod(observation)) return undefined;
  switch (ledger.operation?.kind) {
    case "Form":
      // Until the first complete view, the bootstrap itself accepts any template and any size.
      return ledger.formedSize === undefined ? undefined : repairOrRemovePod(observation, ledger);
    case "Start":
      return mayInterruptStart(observation, ledger.operation) ? repairOrRemovePod(observation, ledger) : undefined;
    case "Stop":
      return mayInterruptStop(observation, ledger, ledger.operation)
        ? repairBeforeStop(observation, ledger)
        : undefined;
    default:
      return repairOrRemovePod(observation, ledger);
  }
}

/**
 * If no pod runs, nothing else is possible, so a repair also takes precedence over a step that is blocked on the user.
 */
function isStalled(observation: Observation, step: Step): boolean {
  const needsNoMembers = isStopRequested(observation) && !keepsStateWhenStopped(observation);
  return step.kind === "wait" || (step.kind === "blocked" && !needsNoMembers && noPodRuns(observation));
}

/**
 * Whether Kubernetes reports why a pod does not run, or a pod has not been a member for a long time. A pod that is
 * merely restarting is waited for, because a rolling update would replace all members.
 */
function hasUnstartablePod(observation: Observation): boolean {
  return anyPodStuck(observation) || replaceablePods(observation).some((pod) => pod.trouble !== undefined);
}

function repairOrRemovePod(observation: Observation, ledger: Ledger): Step | undefined {
  return (
    correctTemplate(observation, ledger) ??
    replaceOutdated(observation, ledger) ??
    removeSurplusPod(observation, ledger) ??
    postponeRestart(observation, ledger)
  );
}

function repairBeforeStop(observation: Observation, ledger: Ledger): Step | undefined {
  const correction = correctTemplate(observation, ledger);
  return correction && (deleteArchiveJob(observation, "the stop starts over when all pods run") ?? correction);
}

/**
 * Writes a changed template, which may be what the pod needs to run. The running members get it later, one at a time.
 */
function correctTemplate(observation: Observation, ledger: Ledger): Step | undefined {
  if (!podSpecChanged(observation) || needsFullRestart(observation)) return undefined;
  // A pod that is briefly unschedulable is no reason to start an update outside the maintenance windows.
  if (nextWindow(observation) && replacesOnlyWorkingMembers(observation)) return undefined;
  return onlyIfEffect(beginRollingUpdate(observation, ledger));
}

/**
 * Replaces a failing pod that has an outdated template. Outside a rolling update, outdated pods are left alone until
 * the user requests a change. The exception is an update whose remainder waits for a maintenance window: an engine that
 * restarts reads the new configuration, which may name classes that its pod does not have.
 */
function replaceOutdated(observation: Observation, { changing }: Ledger): Step | undefined {
  if (!changing?.rollout && !observation.cluster.spec.maintenanceWindows?.length) return undefined;
  const replaceable = replaceablePods(observation).filter((pod) => changing?.rollout || pod.down);
  const stuck = outdatedPods(observation).find((pod) => replaceable.includes(pod));
  return stuck && replaceStuck(observation, stuck);
}

function postponeRestart(observation: Observation, { changing }: Ledger): Step | undefined {
  if (!changing?.rollout) return undefined;
  const blocker = firstBlocker(observation, [noRestartBehindStuckPods]);
  return blocker && waitOrBlocked(blocker);
}

/**
 * Replaces a pod that is not a member, so the cluster need not be able to lose a member. All other members must be
 * visible, though. Behind a network partition, the pod could be a member of the larger side and run jobs.
 */
function replaceStuck(observation: Observation, { name, uid }: PodFacts): Step {
  const others = membershipViews(observation).views.length === 0 ? [] : [remainingMembersSafe, evictionsBlocked];
  const blocker = firstBlocker(observation, [allNodesReachable, ...others]);
  if (blocker) return waitOrBlocked(blocker);
  return planEffect(observation, { kind: "DeletePod", name, uid }, `replacing ${name}, whose member never joined`);
}

/** Scales down if fewer members are desired and one of the surplus pods cannot join, so that it is not waited for. */
function removeSurplusPod(observation: Observation, ledger: Ledger): Step | undefined {
  // Members with volumes keep their state there, so all of them must come back.
  if (ledger.operation?.kind === "Start" && keepsStateOnMemberVolumes(observation)) return undefined;
  const desiredSize = sizeToKeep(observation, ledger);
  const isUnwanted = desiredSize > 0 && desiredSize < (observation.statefulSet?.replicas ?? 0);
  if (!isUnwanted || !anyCannotJoin(observation, desiredSize)) return undefined;
  const step = scaleDown(observation, ledger, desiredSize);
  return step && isStopRequested(observation) ? onlyIfEffect(step) : step;
}

/** Uses the repair step only if it is an action. Otherwise the original wait reason is the more useful status. */
function onlyIfEffect(step: Step): Step | undefined {
  return step.kind === "effect" ? step : undefined;
}

/**
 * Whether a repair may interrupt a start. Once members may be active, the start cannot be rolled back and would wait
 * for a pod that cannot run. A repair is not allowed while an archive is being restored, or while a PASSIVE transition
 * is pending, because a rolling update would attribute that state to the user.
 */
function mayInterruptStart(observation: Observation, { lossless, archive, step }: LedgerOperation): boolean {
  const isRestoring = archive !== undefined && step !== "Releasing";
  return lossless === true && !isRestoring && firstBlocker(observation, [noPassivePending]) === undefined;
}

/**
 * Whether a repair may interrupt a stop. A stop that is being prepared or undone waits for a member that cannot run, so
 * the corrected spec is applied first and the stop then begins again. A repair is not allowed if the stop can proceed
 * without that member, or while a PASSIVE transition is pending. It is also not allowed if volumes may bring members
 * back as PASSIVE, because only the stop itself undoes that.
 */
function mayInterruptStop(observation: Observation, ledger: Ledger, { step }: LedgerOperation): boolean {
  if (step === "Quiescing" || step === "Saving" || step === "Halting") return false;
  if (usesArchive(observation) && !readyToSave(observation)) return false;
  // The master may start no job until the cluster state has changed, and a rolling update waits for every job.
  if (step === "Reactivating" && !checkMajorityActive(observation, ledger)) return false;
  return noPodRuns(observation)
    ? !keepsStateOnMemberVolumes(observation)
    : firstBlocker(observation, [jobsKnown, noPassivePending]) === undefined;
}
