import {
  keepsStateOnMemberVolumes,
  keepsStateWhenStopped,
  usesArchive,
} from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatAllMembers, formatCount } from "../../../../lib/format.ts";
import { terminationGraceSeconds } from "../../desired/timeouts.ts";
import type { Ledger, LedgerOperation } from "../../ledger/ledger.ts";
import {
  beginStop,
  beginStopAbort,
  enterHalting,
  finishStop,
  recordClientsAllowed,
} from "../../ledger/stop-transitions.ts";
import { nameAndId, unfinishedJobs } from "../../model/jobs/jobs.ts";
import { isInStopState, latePassiveMillis } from "../../model/membership/cluster-state.ts";
import { membershipViews } from "../../model/membership/views.ts";
import type { Observation } from "../../model/observation.ts";
import { noPodRuns, podSlots } from "../../model/pods/pod-slots.ts";
import { isStopRequested, needsFullRestart } from "../../model/spec/spec-diff.ts";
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
import { observationTime, planEffect } from "../step/effect.ts";
import { type Blocker, type Step, waitFor, waitOrBlocked } from "../step/step.ts";
import { stopLosingState } from "./stop-losing-state.ts";

type StopReason = NonNullable<LedgerOperation["because"]>;

/** Returns the reason for a requested stop. */
export function stopReason({ cluster }: Observation): "Remove" | "Suspend" {
  return cluster.metadata.deletionTimestamp === undefined ? "Suspend" : "Remove";
}

/**
 * Stops the whole cluster at once, never member by member. A lossless stop first makes the cluster PASSIVE, so that
 * every job takes its last snapshot and the members persist it, and then deletes all pods together. Lossless restart
 * works only after such a graceful shutdown of the cluster.
 */
export function stop(observation: Observation, ledger: Ledger, because: StopReason): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  if (!keepsStateWhenStopped(observation) || hasNothingToLose(observation, ledger)) {
    return stopLosingState(observation, ledger, because, size);
  }
  if (usesArchive(observation)) return stopToArchive(observation, ledger, because);
  // A deletion has a deadline. After it, members would stop without any last snapshot, which is worse than a snapshot
  // that lacks some entries.
  const reliance = { size, snapshots: "Together" } as const;
  const kept = because === "Remove" ? [] : [noUnacceptedSnapshotLoss(reliance)];
  const unmet = firstBlocker(observation, [healthy, memberVolumesExist(size), ...kept, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = because === "Remove" ? undefined : snapshotLossAcceptance(observation, reliance);
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: beginStop(ledger, size, because, observationTime(observation), accepted) },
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
export function hasNothingToLose(observation: Observation, { formedSize, operation }: Ledger): boolean {
  if (formedSize !== undefined || operation?.kind !== "Form") return false;
  return !keepsStateOnMemberVolumes(observation) || noPodRuns(observation);
}

export function continueStop(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  switch (operation.step) {
    case "Preparing":
      return undoLatePassive(observation, ledger) ?? prepareStop(observation, ledger, operation);
    case "SuspendingJobs":
      return isStopWithdrawn(observation)
        ? resumeAfterAbort(observation, ledger)
        : suspendJobsForSave(observation, ledger, operation);
    case "Quiescing":
    case "Saving":
      return quiesce(observation, ledger, operation);
    case "Reactivating":
      return reactivate(observation, ledger);
    case "ResumingJobs":
      return ensureActive(observation) ?? undoArchive(observation, ledger, operation);
    default:
      return awaitTermination(observation, ledger, operation);
  }
}

function prepareStop(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  // No job has been suspended yet, so the stop can be aborted without waiting. The same applies if the user changed the
  // mode to cancel it.
  return isStopWithdrawn(observation) || !usesArchive(observation)
    ? finishAbortedStop(observation, ledger, operation)
    : prepareArchive(observation, ledger, operation);
}

/**
 * Quiesces the cluster, relying only on the state that each member reports. The engine's response to a state change
 * proves nothing: the call waits for the jobs' snapshots without a timeout, and an abandoned call still takes effect
 * later (observed on real engines).
 */
function quiesce(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const size = operation.from;
  const unwanted = isStopWithdrawn(observation);
  const saves = operation.archive !== undefined;
  const kept = [noMemberJoined(ledger), noMemberLost(ledger, saves), noPassiveSplit, memberVolumesExist(size)];
  const broken = firstBlocker(observation, kept);
  if (unwanted || broken) return abortQuiescedStop(observation, ledger, broken);
  const unsaved = saves ? checkSaveJobAlive(observation, operation) : undefined;
  if (unsaved) return abortQuiescedStop(observation, ledger, unsaved);
  // Check the deadline before any of the waits below, because clients cannot write to a quiesced cluster.
  const late = operation.step === "Saving" ? checkSaveDeadline(observation, operation) : undefined;
  if (late) return abortQuiescedStop(observation, ledger, late);
  const unmet = firstBlocker(observation, [
    ...(saves ? [readyToSaveQuiesced] : membershipCompleteGates),
    evictionsBlocked,
  ]);
  if (unmet) return waitFor(unmet);
  if (!areAllMembersQuiesced(observation, operation)) {
    const state = quiescedState(operation);
    if (operation.step === "Saving" && state === "PASSIVE")
      return abortQuiescedStop(observation, ledger, leftPassiveState);
    const why =
      state === "PASSIVE" ? "jobs take their last snapshot" : "PASSIVE would wait for a job that cannot be suspended";
    return planEffect(observation, { kind: "ChangeClusterState", to: state }, `making the cluster ${state}: ${why}`);
  }
  if (saves) return saveQuiescedCluster(observation, ledger, operation);
  const because = operation.because ?? "Suspend";
  const stop = { size, lossless: true, because, jobs: jobsAfterStop(observation, ledger) };
  return planEffect(
    observation,
    {
      kind: "Scale",
      from: size,
      to: 0,
      ledger: enterHalting(ledger, stop, observationTime(observation)),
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

function isStopWithdrawn(observation: Observation): boolean {
  return !isStopRequested(observation) && !needsFullRestart(observation);
}

/**
 * Saves the archive once every member reports the quiesced state. The save Job detects that state itself and begins to
 * copy.
 */
function saveQuiescedCluster(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const moving = checkJobsQuiesced(observation, operation);
  if (moving?.check === "JobsUnknown") return waitFor(moving);
  if (moving) return abortQuiescedStop(observation, ledger, moving);
  const lossy = abortOnSnapshotLoss(observation, ledger, rollbackStep(operation));
  if (lossy) return lossy;
  if (operation.step !== "Saving") return startSaving(observation, ledger, operation);
  const step = awaitArchive(observation, ledger, operation);
  return step === "failed" ? abortQuiescedStop(observation, ledger, saveFailed(observation)) : step;
}

/**
 * Limits how long the cluster stays quiesced to the deadline that the user has set, because clients cannot write during
 * that time.
 */
function checkSaveDeadline({ now, cluster }: Observation, { startedAt }: LedgerOperation): Blocker | undefined {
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
function noMemberJoined(ledger: Ledger): Gate {
  return (observation) => {
    const before = ledger.members;
    const now = observation.members.flatMap((member) => (member.known ? [member.uuid] : []));
    const fresh = before ? now.filter((uuid) => !before.includes(uuid)) : [];
    if (fresh.length === 0) return undefined;
    return {
      check: "MembersChanged",
      observed: `${formatCount(fresh.length, "member")} joined during the stop`,
      needed: "the same members as when the stop began",
      remedy: "wait: the cluster becomes ACTIVE again and the stop starts over",
    };
  };
}

/**
 * A PASSIVE cluster may not readmit a member that has left, so the only remedy is to return to ACTIVE.
 * @param saves whether the stop saves an archive. It then does not need pods that were already absent, as long as all
 * recorded members are present.
 */
function noMemberLost({ members = [] }: Ledger, saves: boolean): Gate {
  return (observation) => {
    const seen = membershipViews(observation).views.flatMap((view) => view.members.map(({ uuid }) => uuid));
    const complete = saves && members.every((uuid) => seen.includes(uuid));
    const missed = podSlots(observation).filter((seat) => !complete || !isExcludedFromSave(seat, observation));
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
const noPassiveSplit: Gate = (observation) => {
  const { views } = membershipViews(observation);
  const passive = observation.members.some((member) => member.known && member.clusterState === "PASSIVE");
  if (views.length <= 1 || !passive) return undefined;
  return {
    check: "ViewsDiffer",
    observed: `the cluster split during the stop: ${views.map((view) => `{${view.heldBy.join(", ")}}`).join(" and ")}`,
    needed: "all members connected to each other",
    remedy: "wait: each side becomes ACTIVE again, so that they can merge, and the stop starts over",
  };
};

function abortQuiescedStop(observation: Observation, ledger: Ledger, why: Blocker | undefined): Step {
  const step = rollbackStep(ledger.operation ?? {});
  const { refusal, refusedJob } = (why?.check === "SaveFailed" && observation.archive?.work) || {};
  const next = beginStopAbort(
    ledger,
    { step, failure: why?.observed, refusal, refusedJob },
    observationTime(observation),
  );
  const message = why ? `stop aborted: ${why.observed}` : "stop aborted: the spec no longer requests it";
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Returns the step that undoes the stop. If PASSIVE was never requested, it can neither take effect late nor keep the
 * master from starting jobs.
 */
function rollbackStep(operation: Pick<LedgerOperation, "busy">): "Reactivating" | "ResumingJobs" {
  return quiescedState(operation) === "PASSIVE" ? "Reactivating" : "ResumingJobs";
}

/**
 * Makes the cluster ACTIVE, or returns undefined if every member reports ACTIVE. The cluster can still become PASSIVE
 * after such an observation, because PASSIVE was requested more than once.
 */
export function ensureActive(observation: Observation): Step | undefined {
  // Do not wait for all members. The engine contacts them itself, including those that only the operator cannot reach,
  // and a member that never came back may need ACTIVE to join.
  if (observation.members.some((m) => m.known && m.clusterState !== "ACTIVE")) {
    return planEffect(observation, { kind: "ChangeClusterState", to: "ACTIVE" }, "making the cluster ACTIVE again");
  }
  const unknown = firstBlocker(observation, [remainingMembersRespond]);
  return unknown && waitFor(unknown);
}

/**
 * Returns the cluster to ACTIVE after an aborted stop, including a requested PASSIVE that takes effect late. After the
 * engine has rejected a PASSIVE request, the master starts no job until the state changes, whatever state it reports
 * (observed on real engines, docs/decisions/0040-refused-passive.md). The state is therefore changed once here, and
 * changed back in the next step.
 */
function reactivate(observation: Observation, ledger: Ledger): Step {
  const members = observation.members.filter((member) => member.known);
  const hasChanged = members.length > 0 && members.every(({ clusterState }) => clusterState === "NO_MIGRATION");
  if (hasChanged) return resumeAfterAbort(observation, ledger);
  const active = ensureActive(observation);
  if (active) return active;
  const unmet = checkMajorityActive(observation, ledger) ?? firstBlocker(observation, [jobsKnown, noPassivePending]);
  if (unmet?.check === "JobMoving" && mayBeStuck(observation) && !ledger.operation?.clientsIn) {
    const message = "the last snapshot of a job makes no progress: clients can connect meanwhile";
    return planEffect(observation, { kind: "WriteLedger", ledger: recordClientsAllowed(ledger) }, message);
  }
  if (unmet) return waitOrBlocked(unmet);
  return planEffect(
    observation,
    { kind: "ChangeClusterState", to: "NO_MIGRATION" },
    "making the cluster NO_MIGRATION for a moment: the engine starts jobs again after a change of its state",
  );
}

/**
 * While a job takes its last snapshot, a PASSIVE transition that waits for it may still take effect, and it cannot be
 * canceled.
 */
export const noPassivePending: Gate = (observation) => {
  const moving = unfinishedJobs(observation).filter((job) => job.status === "COMPLETING");
  if (moving.length === 0) return undefined;
  return {
    check: "JobMoving",
    observed: `${moving.map(nameAndId).join(", ")} still taking a last snapshot, after which the engine may make the cluster PASSIVE`,
    needed: "these snapshots finished, so that the cluster can stay ACTIVE",
    remedy: "wait: the operator continues when the snapshots have finished",
  };
};

function awaitTermination(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const unmet = firstBlocker(observation, [allPodsGone]);
  if (unmet)
    return waitOrBlocked({
      ...unmet,
      ...(unmet.check === "PodsLeaving" && slowTerminationRemedy(observation, operation)),
    });
  const dropped = operation.dropped && `dropped by the stop: ${operation.dropped.join(", ")}`;
  const message = [describeSkippedJobs(operation.busy), dropped].filter((text) => text !== undefined).join("; ");
  const next = finishStop(ledger, observationTime(observation), message === "" ? undefined : message);
  const effect = { kind: "WriteLedger", ledger: next } as const;
  if (dropped) return planEffect(observation, effect, `every member has stopped; ${dropped}`, "DataDropped");
  return planEffect(observation, effect, "every member has stopped");
}

/** The engine waits for the blocked stage of a stuck job, so the member runs until Kubernetes kills it. */
function slowTerminationRemedy(
  { cluster }: Observation,
  { busy = [] }: LedgerOperation,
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
export function undoLatePassive(observation: Observation, { lastOperation }: Ledger): Step | undefined {
  if (!lastOperation?.askedPassive) return undefined;
  const late = observation.now - Date.parse(lastOperation.finishedAt) > latePassiveMillis;
  if (late || !observation.members.some(isInStopState)) return undefined;
  return planEffect(
    observation,
    { kind: "ChangeClusterState", to: "ACTIVE" },
    "making the cluster ACTIVE again: a state change from the aborted stop took effect late",
  );
}

export const allPodsGone: Gate = (observation) => {
  // A pod of a previous StatefulSet may still be a member and run jobs.
  const pods = [...observation.pods, ...observation.earlierPods];
  if (pods.length === 0) return undefined;
  const unreachable = checkNodesReachable(pods, observation);
  if (unreachable) return unreachable;
  return {
    check: "PodsLeaving",
    observed: `${pods.map((pod) => pod.name).join(", ")} still terminating`,
    needed: "no pod of the cluster left",
    remedy: "wait: the pods are shutting down",
  };
};

function areAllMembersQuiesced(observation: Observation, operation: LedgerOperation): boolean {
  const saves = operation.archive !== undefined;
  const absent = podSlots(observation)
    .filter((seat) => saves && isExcludedFromSave(seat, observation))
    .map(({ pod }) => pod?.uid);
  const members = observation.members.filter(({ podUid }) => !absent.includes(podUid));
  return members.length > 0 && members.every((m) => m.known && m.clusterState === quiescedState(operation));
}
