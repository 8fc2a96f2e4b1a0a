import {
  keepsStateOnMemberVolumes,
  keepsStateWhenStopped,
  usesArchive,
} from "../../../api/jetcluster/spec/lossless-restart.ts";
import type { StartOperation, StopOperation } from "../ledger/operation.ts";
import type { ClusterContext, LedgerContext } from "../model/cluster-context.ts";
import {
  anyCannotJoin,
  anyPodStuck,
  noPodRuns,
  replaceablePods,
} from "../model/pods/find-stuck-and-non-member-pods.ts";
import type { PodFacts } from "../model/pods/pod-facts.ts";
import { nextWindow } from "../model/spec/maintenance-windows.ts";
import { isStopRequested, needsFullRestart, podSpecChanged } from "../model/spec/stop-or-restart-needed.ts";
import { deleteArchiveJob } from "./archive/manage-archive-job.ts";
import { readyToSave } from "./checks/archive/save-with-absent-pods.ts";
import { outdatedPods } from "./checks/choose-next-outdated-pod.ts";
import { checkMajorityActive } from "./checks/cluster-health.ts";
import { firstBlocker, passes } from "./checks/gates.ts";
import { jobsKnown, noPassivePending } from "./checks/job-status-and-quorum.ts";
import { remainingMembersSafe } from "./checks/members-connected-and-safe.ts";
import { allNodesReachable, evictionsBlocked, noRestartBehindStuckPods } from "./checks/pods-ready-or-terminated.ts";
import { replacesOnlyWorkingMembers } from "./lifecycle/choose-restart-or-rolling-update.ts";
import { beginRollingUpdate } from "./scaling/rolling-update.ts";
import { scaleDown, sizeToKeep } from "./scaling/scale-down.ts";
import { planEffect } from "./step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "./step/step.ts";

/**
 * Handles pods that cannot run. Any step that waits for all members would wait for such a pod, possibly forever, so
 * such pods are handled here for every operation. The pod gets a corrected template, is replaced if its template is
 * outdated, or is removed if it is no longer wanted.
 * @param step the step that would be taken without a repair
 */
export function repair(context: LedgerContext, step: Step): Step | undefined {
  const { ledger } = context;
  if (!isStalled(context, step) || !hasUnstartablePod(context)) return undefined;
  switch (ledger.operation?.kind) {
    case "Form":
      // Until the first complete view, the bootstrap itself accepts any template and any size.
      return ledger.formedSize === undefined ? undefined : repairOrRemovePod(context);
    case "Start":
      return mayInterruptStart(context, ledger.operation) ? repairOrRemovePod(context) : undefined;
    case "Stop":
      return mayInterruptStop(context, ledger.operation) ? repairBeforeStop(context) : undefined;
    case undefined:
      return repairOrRemovePod(context);
  }
}

/**
 * Whether a repair may replace the step. It may replace a wait. If no pod runs, only a repair can make progress, so
 * it may also replace a step that is blocked on the user.
 */
function isStalled(context: ClusterContext, step: Step): boolean {
  // The holder of the lock can finish without the pod, but not once a change has begun.
  if (step.kind === "wait") return step.for.check !== "JobLockHeld";
  const needsNoMembers = isStopRequested(context) && !keepsStateWhenStopped(context);
  return step.kind === "blocked" && !needsNoMembers && noPodRuns(context);
}

/**
 * Whether Kubernetes reports why a pod does not run, or a pod has not been a member for a long time. A pod that is
 * merely restarting is waited for, because a rolling update would replace all members.
 */
function hasUnstartablePod(context: ClusterContext): boolean {
  return anyPodStuck(context) || replaceablePods(context).some((pod) => pod.waitingReason !== undefined);
}

function repairOrRemovePod(context: LedgerContext): Step | undefined {
  return correctTemplate(context) ?? replaceOutdated(context) ?? removeSurplusPod(context) ?? postponeRestart(context);
}

function repairBeforeStop(context: LedgerContext): Step | undefined {
  const correction = correctTemplate(context);
  return correction && (deleteArchiveJob(context, "the stop starts over when all pods run") ?? correction);
}

/**
 * Writes a changed template, which may be what the pod needs to run. The running members get it later, one at a time.
 */
function correctTemplate(context: LedgerContext): Step | undefined {
  if (!podSpecChanged(context) || needsFullRestart(context)) return undefined;
  // A pod that is briefly unschedulable is no reason to start an update outside the maintenance windows.
  if (nextWindow(context) && replacesOnlyWorkingMembers(context)) return undefined;
  return onlyIfEffect(beginRollingUpdate(context));
}

/**
 * Replaces a failing pod that has an outdated template. Outside a rolling update, outdated pods are left alone until
 * the user requests a change. The exception is an update whose remainder waits for a maintenance window: an engine that
 * restarts inside an outdated pod reads the new configuration, which may name classes that the old pod does not have.
 */
function replaceOutdated(context: LedgerContext): Step | undefined {
  const { changing } = context.ledger;
  if (!changing?.rollout && !context.cluster.spec.maintenanceWindows?.length) return undefined;
  const replaceable = replaceablePods(context).filter((pod) => changing?.rollout || pod.down);
  const stuck = outdatedPods(context).find((pod) => replaceable.includes(pod));
  return stuck && replaceStuck(context, stuck);
}

function postponeRestart(context: LedgerContext): Step | undefined {
  const { changing } = context.ledger;
  if (!changing?.rollout) return undefined;
  const blocker = firstBlocker(context, [noRestartBehindStuckPods]);
  return blocker && waitOrBlocked(blocker);
}

/**
 * Replaces a pod that is not a member, so the cluster need not be able to lose a member. All other members must be
 * visible, though. Behind a network partition, the pod could be a member of the larger side and run jobs.
 */
function replaceStuck(context: ClusterContext, { name, uid }: PodFacts): Step {
  const others = context.views.views.length === 0 ? [] : [remainingMembersSafe, evictionsBlocked];
  const blocker = firstBlocker(context, [allNodesReachable, ...others]);
  if (blocker) return waitOrBlocked(blocker);
  return planEffect(context, { kind: "DeletePod", name, uid }, `replacing ${name}, whose member never joined`);
}

/** Scales down if fewer members are desired and one of the surplus pods cannot join, so that it is not waited for. */
function removeSurplusPod(context: LedgerContext): Step | undefined {
  // Members with volumes keep their state there, so all of them must come back.
  if (context.ledger.operation?.kind === "Start" && keepsStateOnMemberVolumes(context)) return undefined;
  const desiredSize = sizeToKeep(context);
  const isUnwanted = desiredSize > 0 && desiredSize < context.replicas;
  if (!isUnwanted || !anyCannotJoin(context, desiredSize)) return undefined;
  const step = scaleDown(context, desiredSize);
  return step && isStopRequested(context) ? onlyIfEffect(step) : step;
}

/** Uses the repair step only if it is an action. Otherwise the original wait reason is the more useful status. */
function onlyIfEffect(step: Step): Step | undefined {
  return step.kind === "effect" ? step : undefined;
}

/**
 * Whether a repair may interrupt a start. Once members may be active, the start cannot be rolled back and, without a
 * repair, would wait forever for a pod that cannot run. A repair is not allowed while an archive is being restored, or
 * while a PASSIVE transition is pending, because a rolling update would assume that the user had made the cluster
 * PASSIVE.
 */
function mayInterruptStart(context: ClusterContext, { lossless, archive, step }: StartOperation): boolean {
  const isRestoring = archive !== undefined && step !== "Releasing";
  return lossless === true && !isRestoring && firstBlocker(context, [noPassivePending]) === undefined;
}

/**
 * Whether a repair may interrupt a stop. A stop that is being prepared or undone waits for a member that cannot run, so
 * the corrected spec is applied first and the stop then begins again. A repair is not allowed if the stop can proceed
 * without that member, or while a PASSIVE transition is pending. It is also not allowed if volumes may bring members
 * back as PASSIVE, because only the stop itself undoes that.
 */
function mayInterruptStop(context: LedgerContext, { step }: StopOperation): boolean {
  if (!isInterruptibleStep[step]) return false;
  if (usesArchive(context) && passes(context, readyToSave)) return false;
  // The master may start no job until the cluster state has changed, and a rolling update waits for every job.
  if (step === "Reactivating" && passes(context, checkMajorityActive)) return false;
  return noPodRuns(context)
    ? !keepsStateOnMemberVolumes(context)
    : firstBlocker(context, [jobsKnown, noPassivePending]) === undefined;
}

const isInterruptibleStep: Record<StopOperation["step"], boolean> = {
  Preparing: true,
  SuspendingJobs: true,
  Quiescing: false,
  Saving: false,
  Halting: false,
  Reactivating: true,
  ResumingJobs: true,
};
