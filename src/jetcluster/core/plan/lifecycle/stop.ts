import {
  keepsStateOnMemberVolumes,
  keepsStateWhenStopped,
  usesArchive,
} from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatAllMembers, formatCount } from "../../../../lib/format.ts";
import { terminationGraceSeconds } from "../../desired/timeouts.ts";
import type { StopOperation, StopReason } from "../../ledger/operation.ts";
import {
  beginStop,
  beginStopAbort,
  enterHalting,
  finishStop,
  recordClientsAllowed,
} from "../../ledger/stop-transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { nameAndId, unfinishedJobs } from "../../model/jobs/jobs.ts";
import { isInStopState, latePassiveMillis } from "../../model/membership/cluster-state.ts";
import { observationTime } from "../../model/observation.ts";
import { noPodRuns } from "../../model/pods/slot-queries.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/spec-diff.ts";
import { stopPolicy } from "../../model/spec/stop-policy.ts";
import {
  abortOnSnapshotLoss,
  awaitArchive,
  checkJobsQuiesced,
  checkSaveJobAlive,
  finishAbortedStop,
  prepareArchive,
  resumeAfterAbort,
  saveFailed,
  startSaving,
  stopToArchive,
  undoArchive,
} from "../archive/archive-save.ts";
import { suspendJobsForSave } from "../archive/archive-suspend.ts";
import { describeSkippedJobs, mayBeStuck, quiescedState } from "../archive/stuck-jobs.ts";
import {
  checkMajorityActive,
  checkNodesReachable,
  evictionsBlocked,
  firstBlocker,
  type Gate,
  healthy,
  jobsKnown,
  membershipCompleteGates,
  remainingMembersRespond,
} from "../checks/gates.ts";
import { noUnacceptedSnapshotLoss, snapshotLossAcceptance } from "../checks/snapshots.ts";
import { memberVolumesExist } from "../checks/volumes.ts";
import { jobsAfterStop } from "../jobs/job-records.ts";
import { isExcludedFromSave, readyToSaveQuiesced } from "../loss/save-checks.ts";
import { planEffect } from "../step/effect.ts";
import { type Blocker, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { stopLosingState } from "./stop-losing-state.ts";

/**
 * Stops the whole cluster at once, never member by member. A lossless stop first makes the cluster PASSIVE, so that
 * every job takes its last snapshot and the members persist it, and then deletes all pods together. Lossless restart
 * works only after such a graceful shutdown of the cluster.
 */
export function stop(context: LedgerContext, because: StopReason): Step {
  const size = context.replicas;
  if (!keepsStateWhenStopped(context) || hasNothingToLose(context)) {
    return stopLosingState(context, because, size);
  }
  if (usesArchive(context)) return stopToArchive(context, because);
  // After the deadline of a deletion, members would stop without any last snapshot, which is worse than a snapshot
  // that lacks some entries.
  const { requiresCompleteSnapshots } = stopPolicy(context);
  const reliance = { size, snapshots: "Together" } as const;
  const kept = requiresCompleteSnapshots ? [noUnacceptedSnapshotLoss(reliance)] : [];
  const unmet = firstBlocker(context, [healthy, memberVolumesExist(size), ...kept, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = requiresCompleteSnapshots ? snapshotLossAcceptance(context, reliance) : undefined;
  return planEffect(
    context,
    { kind: "WriteLedger", ledger: beginStop(context.ledger, size, because, observationTime(context), accepted) },
    `stopping all ${size} members together${stopMessageSuffix[because]}`,
  );
}

const stopMessageSuffix: Record<StopReason, string> = {
  Suspend: "",
  Restart: ", to restart them with settings that cannot be changed member by member",
  Remove: ", before the JetCluster is deleted",
};

/**
 * A cluster admits no clients before its first complete view, so it has no state yet. However, members may have written
 * their identity to their own volumes, and those must still come back together.
 */
export function hasNothingToLose(context: LedgerContext): boolean {
  const { formedSize, operation } = context.ledger;
  if (formedSize !== undefined || operation?.kind !== "Form") return false;
  return !keepsStateOnMemberVolumes(context) || noPodRuns(context);
}

export function continueStop(context: LedgerContext, operation: StopOperation): Step {
  switch (operation.step) {
    case "Preparing":
      return undoLatePassive(context) ?? prepareStop(context, operation);
    case "SuspendingJobs":
      return isStopWithdrawn(context) ? resumeAfterAbort(context) : suspendJobsForSave(context, operation);
    case "Quiescing":
    case "Saving":
      return quiesce(context, operation);
    case "Reactivating":
      return reactivate(context);
    case "ResumingJobs":
      return ensureActive(context) ?? undoArchive(context, operation);
    case "Halting":
      return awaitTermination(context, operation);
  }
}

function prepareStop(context: LedgerContext, operation: StopOperation): Step {
  // No job has been suspended yet, so the stop can be aborted without waiting. The same applies if the user changed the
  // mode to cancel it.
  return isStopWithdrawn(context) || !usesArchive(context)
    ? finishAbortedStop(context, operation)
    : prepareArchive(context, operation);
}

/**
 * Quiesces the cluster, relying only on the state that each member reports. The engine's response to a state change
 * proves nothing: the call waits for the jobs' snapshots without a timeout, and an abandoned call still takes effect
 * later (observed on real engines).
 */
function quiesce(context: LedgerContext, operation: StopOperation): Step {
  const { ledger } = context;
  const size = operation.from;
  const unwanted = isStopWithdrawn(context);
  const saves = operation.archive !== undefined;
  const kept = [noMemberJoined, noMemberLost(operation), noPassiveSplit, memberVolumesExist(size)];
  const broken = firstBlocker(context, kept);
  if (unwanted || broken) return abortQuiescedStop(context, broken);
  const unsaved = saves ? checkSaveJobAlive(context, operation) : undefined;
  if (unsaved) return abortQuiescedStop(context, unsaved);
  // Check the deadline before any of the waits below, because clients cannot write to a quiesced cluster.
  const late = operation.step === "Saving" ? checkSaveDeadline(context, operation) : undefined;
  if (late) return abortQuiescedStop(context, late);
  const unmet = firstBlocker(context, [...(saves ? [readyToSaveQuiesced] : membershipCompleteGates), evictionsBlocked]);
  if (unmet) return waitFor(unmet);
  if (!areAllMembersQuiesced(context, operation)) {
    const state = quiescedState(operation);
    if (operation.step === "Saving" && state === "PASSIVE") return abortQuiescedStop(context, leftPassiveState);
    const why =
      state === "PASSIVE" ? "jobs take their last snapshot" : "PASSIVE would wait for a job that cannot be suspended";
    return planEffect(context, { kind: "ChangeClusterState", to: state }, `making the cluster ${state}: ${why}`);
  }
  if (saves) return saveQuiescedCluster(context, operation);
  const because = operation.because ?? "Suspend";
  const stop = { size, lossless: true, because, jobs: jobsAfterStop(context) };
  return planEffect(
    context,
    {
      kind: "Scale",
      from: size,
      to: 0,
      ledger: enterHalting(ledger, stop, observationTime(context)),
      provided: "PASSIVE",
    },
    `every member is PASSIVE: stopping ${formatAllMembers(size)}`,
  );
}

/** The copy may mix data from before and after a change. */
const leftPassiveState: Blocker = {
  check: "SaveFailed",
  observed: "the cluster did not stay PASSIVE while it was saved",
  needed: "a cluster that stays PASSIVE until the archive is verified",
  remedy: "wait: the stop starts over",
};

function isStopWithdrawn(context: ClusterContext): boolean {
  return !isStopRequested(context) && !needsFullRestart(context);
}

/**
 * Saves the archive once every member reports the quiesced state. The save Job detects that state itself and begins to
 * copy.
 */
function saveQuiescedCluster(context: LedgerContext, operation: StopOperation): Step {
  const moving = checkJobsQuiesced(context, operation);
  if (moving?.check === "JobsUnknown") return waitFor(moving);
  if (moving) return abortQuiescedStop(context, moving);
  const lossy = abortOnSnapshotLoss(context, rollbackStep(operation));
  if (lossy) return lossy;
  if (operation.step !== "Saving") return startSaving(context, operation);
  const step = awaitArchive(context, operation);
  return step === "failed" ? abortQuiescedStop(context, saveFailed(context)) : step;
}

/**
 * Limits how long the cluster stays quiesced to the deadline that the user has set, because clients cannot write during
 * that time.
 */
function checkSaveDeadline({ now, cluster }: ClusterContext, { startedAt }: StopOperation): Blocker | undefined {
  const { deadlineSeconds } = cluster.spec.losslessRestart.archive;
  if (now - Date.parse(startedAt) <= deadlineSeconds * 1_000) return undefined;
  return {
    check: "SaveFailed",
    observed: `not saved within ${deadlineSeconds} s`,
    needed: "a verified archive",
    remedy:
      "raise spec.losslessRestart.archive.deadlineSeconds, or use faster storage; the cluster becomes ACTIVE again",
  };
}

/**
 * A member that was replaced during the stop lacks the data that the others have, so the cluster must become complete
 * again first.
 */
const noMemberJoined: Gate<LedgerContext> = (context) => {
  const before = context.ledger.members;
  const now = context.members.flatMap((member) => (member.known ? [member.uuid] : []));
  const fresh = before ? now.filter((uuid) => !before.includes(uuid)) : [];
  if (fresh.length === 0) return undefined;
  return {
    check: "MembersChanged",
    observed: `${formatCount(fresh.length, "member")} joined during the stop`,
    needed: "the same members as when the stop began",
    remedy: "wait: the cluster becomes ACTIVE again and the stop starts over",
  };
};

/**
 * A PASSIVE cluster may not readmit a member that has left, so the only remedy is to return to ACTIVE.
 * A stop that saves an archive does not need pods that were already absent, as long as all recorded members are present.
 */
function noMemberLost({ archive }: StopOperation): Gate<LedgerContext> {
  return (context) => {
    const { members = [] } = context.ledger;
    const seen = context.views.views.flatMap((view) => view.members.map(({ uuid }) => uuid));
    const complete = archive !== undefined && members.every((uuid) => seen.includes(uuid));
    const missed = context.podSlots.filter((seat) => !complete || !isExcludedFromSave(seat, context));
    const lost = missed.flatMap(({ pod, membership }) => (pod && membership === "None" ? [pod.name] : []));
    if (lost.length === 0) return undefined;
    return {
      check: "MembersChanged",
      observed: `${lost.join(", ")} left the cluster during the stop`,
      needed: "the same members as when the stop began",
      remedy: "wait: the cluster becomes ACTIVE again and the stop starts over",
    };
  };
}

/** Only ACTIVE clusters merge, so the PASSIVE sides of a split would stay apart forever. */
const noPassiveSplit: Gate = (context) => {
  const { views } = context.views;
  const passive = context.members.some((member) => member.known && member.clusterState === "PASSIVE");
  if (views.length <= 1 || !passive) return undefined;
  return {
    check: "ViewsDiffer",
    observed: `the cluster split during the stop: ${views.map((view) => `{${view.heldBy.join(", ")}}`).join(" and ")}`,
    needed: "all members connected to each other",
    remedy: "wait: each side becomes ACTIVE again, so that they can merge, and the stop starts over",
  };
};

function abortQuiescedStop(context: LedgerContext, why: Blocker | undefined): Step {
  const step = rollbackStep(context.ledger.operation ?? {});
  const { refusal, refusedJob } = (why?.check === "SaveFailed" && context.archive?.work) || {};
  const next = beginStopAbort(
    context.ledger,
    { step, failure: why?.observed, refusal, refusedJob },
    observationTime(context),
  );
  const message = why ? `stop aborted: ${why.observed}` : "stop aborted: the spec no longer requests it";
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Returns the step that undoes the stop. If PASSIVE was never requested, it can neither take effect late nor keep the
 * master from starting jobs.
 */
function rollbackStep(operation: Pick<StopOperation, "busy">): "Reactivating" | "ResumingJobs" {
  return quiescedState(operation) === "PASSIVE" ? "Reactivating" : "ResumingJobs";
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
 * Returns the cluster to ACTIVE after an aborted stop, including a requested PASSIVE that takes effect late. After the
 * engine has rejected a PASSIVE request, the master starts no job until the state changes, whatever state it reports
 * (observed on real engines, docs/decisions/0040-refused-passive.md). The state is therefore changed once here, and
 * changed back in the next step.
 */
function reactivate(context: LedgerContext): Step {
  const members = context.members.filter((member) => member.known);
  const hasChanged = members.length > 0 && members.every(({ clusterState }) => clusterState === "NO_MIGRATION");
  if (hasChanged) return resumeAfterAbort(context);
  const active = ensureActive(context);
  if (active) return active;
  const unmet = checkMajorityActive(context) ?? firstBlocker(context, [jobsKnown, noPassivePending]);
  if (unmet?.check === "JobMoving" && mayBeStuck(context) && !context.ledger.operation?.clientsIn) {
    const message = "the last snapshot of a job makes no progress: clients can connect meanwhile";
    return planEffect(context, { kind: "WriteLedger", ledger: recordClientsAllowed(context.ledger) }, message);
  }
  if (unmet) return waitOrBlocked(unmet);
  return planEffect(
    context,
    { kind: "ChangeClusterState", to: "NO_MIGRATION" },
    "making the cluster NO_MIGRATION for a moment: the engine starts jobs again after a change of its state",
  );
}

/**
 * While a job takes its last snapshot, a PASSIVE transition that waits for it may still take effect, and it cannot be
 * canceled.
 */
export const noPassivePending: Gate = (context) => {
  const moving = unfinishedJobs(context).filter((job) => job.status === "COMPLETING");
  if (moving.length === 0) return undefined;
  return {
    check: "JobMoving",
    observed: `${moving.map(nameAndId).join(", ")} still taking a last snapshot, after which the engine may make the cluster PASSIVE`,
    needed: "these snapshots finished, so that the cluster can stay ACTIVE",
    remedy: "wait: the operator continues when the snapshots have finished",
  };
};

function awaitTermination(context: LedgerContext, operation: StopOperation): Step {
  const unmet = firstBlocker(context, [allPodsGone]);
  if (unmet)
    return waitOrBlocked({
      ...unmet,
      ...(unmet.check === "PodsLeaving" && slowTerminationRemedy(context, operation)),
    });
  const dropped = operation.dropped && `dropped by the stop: ${operation.dropped.join(", ")}`;
  const message = [describeSkippedJobs(operation.busy), dropped].filter((text) => text !== undefined).join("; ");
  const next = finishStop(context.ledger, observationTime(context), message === "" ? undefined : message);
  const effect = { kind: "WriteLedger", ledger: next } as const;
  if (dropped) return planEffect(context, effect, `every member has stopped; ${dropped}`, "DataDropped");
  return planEffect(context, effect, "every member has stopped");
}

/** The engine waits for the blocked stage of a stuck job, so the member runs until Kubernetes kills it. */
function slowTerminationRemedy(
  { cluster }: ClusterContext,
  { busy = [] }: StopOperation,
): Pick<Blocker, "remedy"> | undefined {
  if (busy.length === 0) return undefined;
  const minutes = Math.ceil(terminationGraceSeconds(cluster.spec) / 60);
  return { remedy: `wait: everything is saved; a member in which a job hangs is killed after ${minutes} minutes` };
}

/**
 * Undoes a PASSIVE request that was abandoned but took effect after the jobs' last snapshots (observed on real
 * engines). That can happen just after the stop was aborted, while the next one is being prepared. Any other PASSIVE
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

export const allPodsGone: Gate = (context) => {
  // A pod of a previous StatefulSet may still be a member and run jobs.
  const pods = [...context.pods, ...context.earlierPods];
  if (pods.length === 0) return undefined;
  const unreachable = checkNodesReachable(pods, context);
  if (unreachable) return unreachable;
  return {
    check: "PodsLeaving",
    observed: `${pods.map((pod) => pod.name).join(", ")} still terminating`,
    needed: "no pod of the cluster left",
    remedy: "wait: the pods are shutting down",
  };
};

function areAllMembersQuiesced(context: ClusterContext, operation: StopOperation): boolean {
  const saves = operation.archive !== undefined;
  const absent = context.podSlots
    .filter((seat) => saves && isExcludedFromSave(seat, context))
    .map(({ pod }) => pod?.uid);
  const members = context.members.filter(({ podUid }) => !absent.includes(podUid));
  return members.length > 0 && members.every((m) => m.known && m.clusterState === quiescedState(operation));
}
