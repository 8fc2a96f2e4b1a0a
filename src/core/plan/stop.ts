import { keepsStateOnMemberVolumes, keepsStateWhenStopped, usesArchive } from "../../api/lossless-restart.ts";
import { terminationGraceOf } from "../desired/timeouts.ts";
import { allMembersText, countText } from "../evidence/amounts.ts";
import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import { isByStop, latePassiveMillis } from "../evidence/operators-state.ts";
import { noPodRuns, seatsOf } from "../evidence/seats.ts";
import { membershipViews } from "../evidence/views.ts";
import { isStopRequested, needsFullRestart } from "../evidence/wishes.ts";
import type { Ledger, LedgerOperation } from "../ledger.ts";
import { beginStop, finishStop, giveUpStop, halt, letClientsIn } from "../ledger-stop-transitions.ts";
import {
  abandon,
  awaitArchive,
  giveUpLossy,
  noLongerSaved,
  prepareArchive,
  resumeAfterGivingUp,
  saveFailed,
  startSaving,
  stopToArchive,
  undoArchive,
  whyNotStandingStill,
} from "./archive-save.ts";
import { suspendAll } from "./archive-suspend.ts";
import { isDoubtful, leftBehind, stillAs } from "./busy-jobs.ts";
import { planEffect, timeOf } from "./evidence.ts";
import {
  evictionsBlocked,
  firstUnmet,
  type Gate,
  healthy,
  jobsKnown,
  othersKnown,
  unreachableAmong,
  whole,
  whyNotAtWork,
} from "./gates.ts";
import { isExcludedFromBackup, savableStill } from "./idle-pods.ts";
import { jobsAfterStop } from "./job-memory.ts";
import { acceptedLoss, unacceptedLoss } from "./snapshots.ts";
import { type Step, type Unmet, waitFor, waitOrBlocked } from "./step.ts";
import { stopLosingState } from "./stop-losing-state.ts";
import { volumesThere } from "./volumes.ts";

type Because = NonNullable<LedgerOperation["because"]>;

/** Returns the reason for a requested stop. */
export function becauseOf({ cluster }: Observation): "Remove" | "Suspend" {
  return cluster.metadata.deletionTimestamp === undefined ? "Suspend" : "Remove";
}

/**
 * Stops the whole cluster at once, never member by member. A lossless stop first makes the cluster PASSIVE, so that
 * every job takes its last snapshot and the members persist it, and then deletes all pods together. Lossless restart
 * works only after such a graceful shutdown of the cluster.
 */
export function stop(observation: Observation, ledger: Ledger, because: Because): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  if (!keepsStateWhenStopped(observation) || hasNothingToLose(observation, ledger)) {
    return stopLosingState(observation, ledger, because, size);
  }
  if (usesArchive(observation)) return stopToArchive(observation, ledger, because);
  // A deletion has a deadline. After it, members would stop without any last snapshot, which is worse than a snapshot
  // that lacks some entries.
  const relies = { size, snapshots: "Together" } as const;
  const kept = because === "Remove" ? [] : [unacceptedLoss(relies)];
  const unmet = firstUnmet(observation, [healthy, volumesThere(size), ...kept, evictionsBlocked]);
  if (unmet) return waitOrBlocked(unmet);
  const accepted = because === "Remove" ? undefined : acceptedLoss(observation, relies);
  return planEffect(
    observation,
    { kind: "WriteLedger", ledger: beginStop(ledger, size, because, timeOf(observation), accepted) },
    `stopping all ${size} members together${reason[because]}`,
  );
}

const reason: Record<Because, string> = {
  Suspend: "",
  Restart: ", to start them again with what cannot be changed member by member",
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
      return undoLatePassive(observation, ledger) ?? prepare(observation, ledger, operation);
    case "SuspendingJobs":
      return isUnwanted(observation)
        ? resumeAfterGivingUp(observation, ledger)
        : suspendAll(observation, ledger, operation);
    case "Quiescing":
    case "Saving":
      return quiesce(observation, ledger, operation);
    case "Reactivating":
      return reactivate(observation, ledger);
    case "ResumingJobs":
      return backToActive(observation) ?? undoArchive(observation, ledger, operation);
    default:
      return awaitEnd(observation, ledger, operation);
  }
}

function prepare(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  // No job has been suspended yet, so the stop can be aborted without waiting. The same applies if the user changed the
  // mode to cancel it.
  return isUnwanted(observation) || !usesArchive(observation)
    ? abandon(observation, ledger, operation)
    : prepareArchive(observation, ledger, operation);
}

/**
 * Quiesces the cluster, relying only on the state that each member reports. The engine's response to a state change
 * proves nothing: the call waits for the jobs' snapshots without a timeout, and an abandoned call still takes effect
 * later (observed on real engines).
 */
function quiesce(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const size = operation.from;
  const unwanted = isUnwanted(observation);
  const saves = operation.archive !== undefined;
  const kept = [membersStay(ledger), noMemberLost(ledger, saves), undivided, volumesThere(size)];
  const broken = firstUnmet(observation, kept);
  if (unwanted || broken) return giveUp(observation, ledger, broken);
  const unsaved = saves ? noLongerSaved(observation, operation) : undefined;
  if (unsaved) return giveUp(observation, ledger, unsaved);
  // Check the deadline before any of the waits below, because clients cannot write to a quiesced cluster.
  const late = operation.step === "Saving" ? savesTooLong(observation, operation) : undefined;
  if (late) return giveUp(observation, ledger, late);
  const unmet = firstUnmet(observation, [...(saves ? [savableStill] : whole), evictionsBlocked]);
  if (unmet) return waitFor(unmet);
  if (!allStill(observation, operation)) {
    const state = stillAs(operation);
    if (operation.step === "Saving" && state === "PASSIVE") return giveUp(observation, ledger, notPassive);
    const why =
      state === "PASSIVE" ? "jobs take their last snapshot" : "PASSIVE would wait for a job that cannot be suspended";
    return planEffect(observation, { kind: "ChangeClusterState", to: state }, `making the cluster ${state}: ${why}`);
  }
  if (saves) return save(observation, ledger, operation);
  const because = operation.because ?? "Suspend";
  const stop = { size, lossless: true, because, jobs: jobsAfterStop(observation, ledger) };
  return planEffect(
    observation,
    { kind: "Scale", from: size, to: 0, ledger: halt(ledger, stop, timeOf(observation)), provided: "PASSIVE" },
    `every member is PASSIVE: stopping ${allMembersText(size)}`,
  );
}

/** The copy may mix data from before and after a change. */
const notPassive: Unmet = {
  check: "SaveFailed",
  observed: "the cluster did not stay PASSIVE while it was saved",
  needed: "a cluster that stays PASSIVE until the archive is verified",
  remedy: "wait: the stop starts over",
};

function isUnwanted(observation: Observation): boolean {
  return !isStopRequested(observation) && !needsFullRestart(observation);
}

/**
 * Saves the archive once every member reports the quiesced state. The save Job detects that state itself and begins to
 * copy.
 */
function save(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const moving = whyNotStandingStill(observation, operation);
  if (moving?.check === "JobsUnknown") return waitFor(moving);
  if (moving) return giveUp(observation, ledger, moving);
  const lossy = giveUpLossy(observation, ledger, wayBack(operation));
  if (lossy) return lossy;
  if (operation.step !== "Saving") return startSaving(observation, ledger, operation);
  const step = awaitArchive(observation, ledger, operation);
  return step === "failed" ? giveUp(observation, ledger, saveFailed(observation)) : step;
}

/**
 * Limits how long the cluster stays quiesced to the deadline that the user has set, because clients cannot write during
 * that time.
 */
function savesTooLong({ now, cluster }: Observation, { startedAt }: LedgerOperation): Unmet | undefined {
  const { deadlineSeconds } = cluster.spec.losslessRestart.archive;
  if (now - Date.parse(startedAt) <= deadlineSeconds * 1_000) return undefined;
  return {
    check: "SaveFailed",
    observed: `not saved within ${deadlineSeconds} s`,
    needed: "a verified archive",
    remedy:
      "raise spec.losslessRestart.archive.deadlineSeconds, or take faster storage; the cluster becomes ACTIVE again",
  };
}

/**
 * A member that was replaced during the stop lacks the data that the others have, so the cluster must become complete
 * again first.
 */
function membersStay(ledger: Ledger): Gate {
  return (observation) => {
    const before = ledger.members;
    const now = observation.members.flatMap((member) => (member.known ? [member.uuid] : []));
    const fresh = before ? now.filter((uuid) => !before.includes(uuid)) : [];
    if (fresh.length === 0) return undefined;
    return {
      check: "MembersChanged",
      observed: `${countText(fresh.length, "member")} joined during the stop`,
      needed: "the members that were there when it began",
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
    const missed = seatsOf(observation).filter((seat) => !complete || !isExcludedFromBackup(seat, observation));
    const lost = missed.flatMap(({ pod, membership }) => (pod && membership === "None" ? [pod.name] : []));
    if (lost.length === 0) return undefined;
    return {
      check: "MembersChanged",
      observed: `${lost.join(", ")} left the cluster during the stop`,
      needed: "the members that were there when it began",
      remedy: "wait: the cluster becomes ACTIVE again and the stop starts over",
    };
  };
}

/** Only ACTIVE clusters merge, so the PASSIVE sides of a split would stay apart forever. */
const undivided: Gate = (observation) => {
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

function giveUp(observation: Observation, ledger: Ledger, why: Unmet | undefined): Step {
  const step = wayBack(ledger.operation ?? {});
  const { refusal, refusedJob } = (why?.check === "SaveFailed" && observation.archive?.work) || {};
  const next = giveUpStop(ledger, { step, failure: why?.observed, refusal, refusedJob }, timeOf(observation));
  const says = why ? `stop aborted: ${why.observed}` : "stop aborted: the spec no longer asks for it";
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

/**
 * Returns the step that undoes the stop. If PASSIVE was never requested, it can neither take effect late nor keep the
 * master from starting jobs.
 */
function wayBack(operation: Pick<LedgerOperation, "busy">): "Reactivating" | "ResumingJobs" {
  return stillAs(operation) === "PASSIVE" ? "Reactivating" : "ResumingJobs";
}

/**
 * Makes the cluster ACTIVE, or returns undefined if every member reports ACTIVE. The cluster can still become PASSIVE
 * after such an observation, because PASSIVE was requested more than once.
 */
export function backToActive(observation: Observation): Step | undefined {
  // Do not wait for all members. The engine contacts them itself, including those that only the operator cannot reach,
  // and a member that never came back may need ACTIVE to join.
  if (observation.members.some((m) => m.known && m.clusterState !== "ACTIVE")) {
    return planEffect(observation, { kind: "ChangeClusterState", to: "ACTIVE" }, "making the cluster ACTIVE again");
  }
  const unknown = firstUnmet(observation, [othersKnown]);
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
  if (hasChanged) return resumeAfterGivingUp(observation, ledger);
  const active = backToActive(observation);
  if (active) return active;
  const unmet = whyNotAtWork(observation, ledger) ?? firstUnmet(observation, [jobsKnown, noPassivePending]);
  if (unmet?.check === "JobMoving" && isDoubtful(observation) && !ledger.operation?.clientsIn) {
    const says = "the last snapshot of a job makes no progress: clients can connect meanwhile";
    return planEffect(observation, { kind: "WriteLedger", ledger: letClientsIn(ledger) }, says);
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

function awaitEnd(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const unmet = firstUnmet(observation, [allPodsGone]);
  if (unmet) return waitOrBlocked({ ...unmet, ...(unmet.check === "PodsLeaving" && slowEnd(observation, operation)) });
  const dropped = operation.dropped && `dropped by the stop: ${operation.dropped.join(", ")}`;
  const message = [leftBehind(operation.busy), dropped].filter((text) => text !== undefined).join("; ");
  const next = finishStop(ledger, timeOf(observation), message === "" ? undefined : message);
  const effect = { kind: "WriteLedger", ledger: next } as const;
  if (dropped) return planEffect(observation, effect, `every member has stopped; ${dropped}`, "DataDropped");
  return planEffect(observation, effect, "every member has stopped");
}

/** The engine waits for the blocked stage of a stuck job, so the member runs until Kubernetes kills it. */
function slowEnd({ cluster }: Observation, { busy = [] }: LedgerOperation): Pick<Unmet, "remedy"> | undefined {
  if (busy.length === 0) return undefined;
  const minutes = Math.ceil(terminationGraceOf(cluster.spec) / 60);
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
  if (late || !observation.members.some(isByStop)) return undefined;
  return planEffect(
    observation,
    { kind: "ChangeClusterState", to: "ACTIVE" },
    "making the cluster ACTIVE again: the aborted stop has changed its state late",
  );
}

export const allPodsGone: Gate = (observation) => {
  // A pod of a previous StatefulSet may still be a member and run jobs.
  const pods = [...observation.pods, ...observation.earlierPods];
  if (pods.length === 0) return undefined;
  const unreachable = unreachableAmong(pods, observation);
  if (unreachable) return unreachable;
  return {
    check: "PodsLeaving",
    observed: `${pods.map((pod) => pod.name).join(", ")} still terminating`,
    needed: "no pod of the cluster left",
    remedy: "wait: the pods are shutting down",
  };
};

function allStill(observation: Observation, operation: LedgerOperation): boolean {
  const saves = operation.archive !== undefined;
  const absent = seatsOf(observation)
    .filter((seat) => saves && isExcludedFromBackup(seat, observation))
    .map(({ pod }) => pod?.uid);
  const members = observation.members.filter(({ podUid }) => !absent.includes(podUid));
  return members.length > 0 && members.every((m) => m.known && m.clusterState === stillAs(operation));
}
