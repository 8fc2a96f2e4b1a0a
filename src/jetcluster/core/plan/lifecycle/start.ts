import { findCondition } from "../../../../api/common/condition-and-blocker-entries.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { StartOperation } from "../../ledger/operation.ts";
import { beginStart, recordStateChanged, recordTemplateVersion } from "../../ledger/start-transitions.ts";
import { enterHalting } from "../../ledger/stop-transitions.ts";
import { enterStep, finishOperation } from "../../ledger/transitions.ts";
import { mayHaveNewerCopy } from "../../model/archive/newer-copy-search.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { unfinishedJobs } from "../../model/jobs/job-status-queries.ts";
import { isInStopState } from "../../model/membership/cluster-state-set-by-operator.ts";
import { isJoining } from "../../model/membership/group-members-by-view.ts";
import { memberOfPod } from "../../model/membership/member-of-pod.ts";
import { observationTime } from "../../model/observation.ts";
import { anyCannotStart, noPodRuns } from "../../model/pods/find-stuck-and-non-member-pods.ts";
import { standingRefusal } from "../../model/settings/edit-in-place.ts";
import { isOtherMinorVersion } from "../../model/spec/compare-minor-versions.ts";
import { targetReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { isStopRequested, podSpecChanged } from "../../model/spec/stop-or-restart-needed.ts";
import { sizeBeforeScaleUp } from "../archive/defer-scale-up.ts";
import { continueRestore, startFromArchive, startStandbyRestore } from "../archive/start-from-archive.ts";
import { whyCopyDoesNotFit } from "../checks/archive/copy-fits-cluster.ts";
import { orRestorableMajority } from "../checks/archive/restore-into-majority.ts";
import { healthy, membershipCompleteGates } from "../checks/cluster-health.ts";
import { fitsAfterRestore } from "../checks/data-fits-in-memory.ts";
import type { Gate } from "../checks/gates.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown, noPassivePending } from "../checks/job-status-and-quorum.ts";
import { memberVolumesExist } from "../checks/member-pvcs-exist-and-owned.ts";
import { allPodsGone, podsReady, podsReadyOrJoined } from "../checks/pods-ready-or-terminated.ts";
import { stateStaysReadable } from "../checks/upgrade/config-keeps-state-readable.ts";
import { stoppedJobsVersionMatches } from "../checks/upgrade/minor-version-compatible.ts";
import { versionTested } from "../checks/upgrade/version-tested.ts";
import { resumeJobs } from "../jobs/suspend-and-resume-for-operation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Blocker, done, type Step, waitOrBlocked } from "../step/step.ts";
import { cycleClusterState, ensureActive } from "./reactivate-after-aborted-stop.ts";

export function startIfStopped(context: LedgerContext): Step | undefined {
  if (!context.ledger.stopped) return undefined;
  return isStopRequested(context) ? done : start(context);
}

/**
 * Starts a stopped cluster. A lossless start from volumes uses exactly the members that were stopped, and a different
 * size in the spec waits until they are back. A new template is written while no member runs.
 */
function start(context: LedgerContext): Step {
  const { ledger } = context;
  const saved = ledger.stopped?.lossless && !keepsStateOnMemberVolumes(context) ? ledger.archive : undefined;
  const stateGates: Gate<LedgerContext>[] = saved
    ? [() => whyCopyDoesNotFit(context, saved, targetReplicas(context))?.blocker]
    : [
        stoppedJobsVersionMatches,
        ...(ledger.stopped?.lossless ? [stateStaysReadable, () => fitsAfterRestore(context, undefined)] : []),
      ];
  const blocker = firstBlocker(context, [allPodsGone, versionTested, ...stateGates]);
  if (blocker) return waitOrBlocked(blocker);
  // No member runs, so even a template that changed only through an operator upgrade can be written without restarting
  // a member. If it has refused settings, the members start with the template that they had.
  const { statefulSet, templateHash } = context;
  const isPending = (statefulSet?.templateHash ?? templateHash) !== templateHash && !standingRefusal(context);
  if (podSpecChanged(context) || isPending) {
    const next = recordTemplateVersion(ledger, context.engine.version);
    return planEffect(
      context,
      { kind: "WriteTemplate", ledger: next },
      "writing the new pod template while no member runs",
    );
  }
  if (saved) return startFromArchive(context, saved);
  const size = ledger.stopped?.lossless ? (ledger.formedSize ?? 1) : targetReplicas(context);
  const missing = ledger.stopped?.lossless ? firstBlocker(context, [memberVolumesExist(size)]) : undefined;
  if (missing) return waitOrBlocked(missing);
  return planEffect(
    context,
    { kind: "Scale", from: 0, to: size, ledger: beginStart(ledger, size, observationTime(context)) },
    `starting ${size} members`,
  );
}

/** Waits until all members form one view, then makes the cluster ACTIVE. Jobs resume automatically only after that. */
export function continueStart(context: LedgerContext, operation: StartOperation): Step {
  const { ledger } = context;
  const { to: size } = operation;
  const podsGate = operation.archive === undefined ? podsReady : podsReadyOrJoined;
  const incomplete = firstBlocker(context, [podsGate, ...membershipCompleteGates]);
  const rollbackReason = startRollbackReason(context, operation, incomplete !== undefined);
  if (rollbackReason) {
    const stop = { size, lossless: operation.lossless, because: "Suspend" } as const;
    const next = enterHalting(ledger, stop, observationTime(context));
    return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, rollbackReason);
  }
  // A member that starts while the others are PASSIVE waits for ACTIVE, so waiting for that member would never end.
  const blocksJoining = incomplete && operation.step === "Activating" && !keepsStateOnMemberVolumes(context);
  const active = blocksJoining ? ensureActive(context) : undefined;
  if (active?.kind === "effect") return active;
  if (incomplete && isPermanentlySplit(context, operation)) return resolvePassiveSplit(context, size);
  const tooFew = orRestorableMajority(() => incomplete)(context);
  if (tooFew) return awaitMembers(context, operation, tooFew);
  if (operation.archive !== undefined && ledger.archive) {
    return continueRestore(context, operation, ledger.archive);
  }
  if (operation.lossless && context.members.some(isInStopState)) return activate(context, operation);
  // If the ledger was lost, the members may be in the middle of a stop. The cluster then becomes PASSIVE when the jobs'
  // snapshots finish.
  const losslessGates = operation.lossless ? [jobsKnown, noPassivePending] : [];
  const blocker = firstBlocker(context, [healthy, ...losslessGates]);
  if (blocker) return waitOrBlocked(blocker);
  if (operation.askedPassive && areJobsWaitingToStart(context)) return cycleClusterState(context);
  const next = finishOperation(ledger, size, observationTime(context));
  const end = () =>
    planEffect(context, { kind: "WriteLedger", ledger: next }, `started: ${size} members are connected`);
  return operation.jobs ? resumeJobs(context, end) : end();
}

function awaitMembers(context: LedgerContext, operation: StartOperation, incomplete: Blocker): Step {
  const step = waitOrBlocked(incomplete);
  return step.kind === "wait" && !hasFailingPod(context) ? (startStandbyRestore(context, operation) ?? step) : step;
}

function activate(context: LedgerContext, { step, askedPassive, to: size }: StartOperation): Step {
  if (step === "Joining") {
    const next = enterStep(context.ledger, "Activating", observationTime(context));
    return planEffect(context, { kind: "WriteLedger", ledger: next }, `all ${size} members have rejoined the cluster`);
  }
  if (askedPassive) {
    const next = recordStateChanged(context.ledger);
    return planEffect(context, { kind: "WriteLedger", ledger: next }, "the cluster state has changed");
  }
  return planEffect(
    context,
    { kind: "ChangeClusterState", to: "ACTIVE" },
    `all ${size} members are connected: jobs are resumed`,
  );
}

/** Whether jobs wait to start while none runs, as they do after the engine has rejected a PASSIVE request. */
function areJobsWaitingToStart(context: ClusterContext): boolean {
  const statuses = unfinishedJobs(context).map(({ status }) => status);
  return statuses.includes("NOT_RUNNING") && !statuses.includes("RUNNING");
}

/**
 * Returns why the start should be rolled back, because the user no longer wants it or because it cannot succeed. A
 * rollback is allowed only while no job can have resumed, because all state is then still on the volumes. Stopping
 * again is the only way to apply another template or size.
 */
function startRollbackReason(
  context: ClusterContext,
  operation: StartOperation,
  incomplete: boolean,
): string | undefined {
  if (operation.archive !== undefined) return restoreRollbackReason(context, operation, incomplete);
  // Whatever step is recorded, no job runs if no member does, and the data stays on the volumes.
  const noMemberRuns = keepsStateOnMemberVolumes(context) && noPodRuns(context);
  const began = operation.step !== "Joining" || !incomplete || mayAnyMemberBeActive(context);
  if (operation.lossless && began && !noMemberRuns) return undefined;
  if (isStopRequested(context)) return "stopping again, as requested";
  if (!incomplete) return undefined;
  const stuck = noMemberRuns || hasFailingPod(context);
  if (stuck && podSpecChanged(context)) return "stopping again, to start with the new pod template";
  const resized = !operation.lossless && targetReplicas(context) !== operation.to;
  return resized ? "stopping again, to start with the new number of members" : undefined;
}

/**
 * Whether a pod cannot run. Kubernetes may report a reason, or it may report nothing, as for an init container that
 * hangs.
 */
function hasFailingPod(context: ClusterContext): boolean {
  const { pods, warningEvents } = context;
  return pods.some((pod) => pod.waitingReason !== undefined) || warningEvents.length > 0 || anyCannotStart(context);
}

/**
 * Returns why a restore should be rolled back. Until the jobs are resumed, stopping again loses only what the archive
 * still has.
 */
function restoreRollbackReason(
  context: ClusterContext,
  operation: StartOperation,
  incomplete: boolean,
): string | undefined {
  const { step, to, asSnapshots } = operation;
  if (step === "Releasing") return undefined;
  if (isStopRequested(context)) return "stopping again, as requested";
  if (mayHaveNewerCopy(context)) return "stopping again, to search for a newer copy first";
  const archive = context.ledger?.archive;
  // The user has reverted a minor version upgrade. Roll back now, because after this start a downgrade could recover
  // only the jobs' state, and not the jobs themselves.
  const isUpgradeReverted = asSnapshots && archive && !isOtherMinorVersion(context, archive);
  if (isUpgradeReverted) return "stopping again, to start with the archive's version and restore its jobs";
  const stuck = (incomplete && hasFailingPod(context)) || (step === "Loading" && hasRestoreFailed(context));
  if (stuck && podSpecChanged(context)) return "stopping again, to start with the new pod template";
  if (targetReplicas(context) === to || sizeBeforeScaleUp(context) === to) return undefined;
  return "stopping again, to start with the new number of members";
}

/**
 * Whether a restore attempt has failed. While the next attempt runs, only the Stalled condition records the failure.
 */
function hasRestoreFailed({ archive, cluster }: ClusterContext): boolean {
  const stalled = findCondition(cluster, "Stalled");
  return archive?.work?.phase === "Failed" || stalled?.reason === "RestoreFailed";
}

/**
 * Whether any member may already be active. Members that come back from a stop are PASSIVE until the operator makes
 * them ACTIVE, which it has not requested yet.
 */
function mayAnyMemberBeActive(context: ClusterContext): boolean {
  return context.pods.some((pod) => {
    const member = memberOfPod(context, pod);
    return member?.known ? !isJoining(member, context) && member.clusterState !== "PASSIVE" : pod.ready;
  });
}

/** The time that starting members have to agree on one view, in milliseconds. */
const viewAgreementMillis = 300_000;

/**
 * Resolves a split in which all members are PASSIVE and therefore run no job. Members with volumes have all their state
 * there, so stopping them again loses nothing. Without volumes the state is only in memory, so each side is made
 * ACTIVE.
 */
function resolvePassiveSplit(context: LedgerContext, size: number): Step {
  if (!keepsStateOnMemberVolumes(context)) {
    const message = "the cluster split while PASSIVE: making all sides ACTIVE, so that they merge";
    return planEffect(context, { kind: "ChangeClusterState", to: "ACTIVE" }, message);
  }
  const next = enterHalting(context.ledger, { size, lossless: true, because: "Suspend" }, observationTime(context));
  return planEffect(
    context,
    { kind: "Scale", from: size, to: 0, ledger: next, requiredState: "PASSIVE" },
    "the members formed separate clusters, which never merge while PASSIVE: stopping all, to start them again",
  );
}

/** Whether a split is permanent because all sides are PASSIVE. Only ACTIVE clusters merge. */
function isPermanentlySplit(context: ClusterContext, { lossless, startedAt }: StartOperation): boolean {
  const long = context.now - Date.parse(startedAt) > viewAgreementMillis;
  const passive = context.members.every((member) => member.known && member.clusterState === "PASSIVE");
  return lossless === true && long && passive && context.views.views.length > 1;
}
