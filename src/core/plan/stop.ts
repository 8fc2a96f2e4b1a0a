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

/** Why all members are to go, where that is wanted. */
export function becauseOf({ cluster }: Observation): "Remove" | "Suspend" {
  return cluster.metadata.deletionTimestamp === undefined ? "Suspend" : "Remove";
}

/**
 * Stops the whole cluster, never member by member. Losslessly: PASSIVE first, so that every job takes its last snapshot
 * and the members save it, then all pods at once. Seed: "for lossless restart to work the cluster must be shut down
 * gracefully".
 */
export function stop(observation: Observation, ledger: Ledger, because: Because): Step {
  const size = observation.statefulSet?.replicas ?? 0;
  if (!keepsStateWhenStopped(observation) || hasNothingToLose(observation, ledger)) {
    return stopLosingState(observation, ledger, because, size);
  }
  if (usesArchive(observation)) return stopToArchive(observation, ledger, because);
  // A deletion has its time: beyond it members would go without any last snapshot, which is worse than one that lacks some.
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
 * Before its first whole view a cluster lets no client in. Its members may have written to volumes of their own who they are: these
 * must come back together all the same.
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
  // Nothing was suspended yet, so that there is nothing to wait for. Nor is there where the mode was changed to get out of here.
  return isUnwanted(observation) || !usesArchive(observation)
    ? abandon(observation, ledger, operation)
    : prepareArchive(observation, ledger, operation);
}

/**
 * The engine's answer to the change of state proves nothing: it waits for the jobs' snapshots without a timeout, and a
 * call that was given up still takes effect later (seen on real engines). What counts is what every member says.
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
  // Whoever is waited for below: nobody can write to a cluster that stands still.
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

/** What was copied until then may be from before and after a change. */
const notPassive: Unmet = {
  check: "SaveFailed",
  observed: "the cluster did not stay PASSIVE while it was saved",
  needed: "a cluster that stays PASSIVE until the archive is verified",
  remedy: "wait: the stop starts over",
};

function isUnwanted(observation: Observation): boolean {
  return !isStopRequested(observation) && !needsFullRestart(observation);
}

/** Every member says PASSIVE. The Job sees that itself and begins to copy. */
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

/** Nobody can write to a cluster that stands still: it does so only for the time that its user has set. */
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

/** A member that was replaced meanwhile has not what the others have: the cluster must be whole again before a stop. */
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
 * A PASSIVE cluster may not let it in again, so that nothing but going back to ACTIVE helps.
 * @param saves to an archive, which needs no pod that was absent before: all that were written down are there still.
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

/** Only ACTIVE clusters merge: PASSIVE sides of a split would stay apart for ever. */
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

/** Where PASSIVE was never asked for, none can come late, nor keep the master from starting jobs. */
function wayBack(operation: Pick<LedgerOperation, "busy">): "Reactivating" | "ResumingJobs" {
  return stillAs(operation) === "PASSIVE" ? "Reactivating" : "ResumingJobs";
}

/** Undefined when every member says ACTIVE. A PASSIVE may also come after one look said so: it was asked for more than once. */
export function backToActive(observation: Observation): Step | undefined {
  // The engine asks all members itself, also those who are silent to us alone; and who never came back may need ACTIVE to join.
  if (observation.members.some((m) => m.known && m.clusterState !== "ACTIVE")) {
    return planEffect(observation, { kind: "ChangeClusterState", to: "ACTIVE" }, "making the cluster ACTIVE again");
  }
  const unknown = firstUnmet(observation, [othersKnown]);
  return unknown && waitFor(unknown);
}

/**
 * Also a PASSIVE that was asked for and comes late is undone here. One that the engine has refused leaves a master that starts no job
 * until the state has changed, whatever it says (seen on real engines, docs/decisions/0040-refused-passive.md): it changes once here, and
 * back in the next step.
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

/** While a job takes its last snapshot the PASSIVE that waits for it may still come, and nothing calls it back. */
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

/** The engine waits for the step that blocks, and Kubernetes ends it in the end. */
function slowEnd({ cluster }: Observation, { busy = [] }: LedgerOperation): Pick<Unmet, "remedy"> | undefined {
  if (busy.length === 0) return undefined;
  const minutes = Math.ceil(terminationGraceOf(cluster.spec) / 60);
  return { remedy: `wait: everything is saved; a member in which a job hangs is killed after ${minutes} minutes` };
}

/**
 * A PASSIVE that was asked for and given up still takes effect after the jobs' last snapshots (seen on real engines): it may
 * come when the stop has just been written off, and the next one prepares. Any other is a person's and left alone.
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
  // One of an earlier StatefulSet may still be a member, and its jobs run.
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
