import { keepsStateOnMemberVolumes } from "../../api/lossless-restart.ts";
import { memberOfPod } from "../evidence/member-of-pod.ts";
import type { Observation } from "../evidence/observation.ts";
import { isByStop } from "../evidence/operators-state.ts";
import { anyCannotStart, noPodRuns } from "../evidence/seats.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { isJoining, membershipViews } from "../evidence/views.ts";
import { isStopRequested, podSpecChanged } from "../evidence/wishes.ts";
import type { Ledger, LedgerOperation } from "../ledger.ts";
import { beginStart, halt, retemplate } from "../ledger-stop-transitions.ts";
import { enterStep, finishOperation } from "../ledger-transitions.ts";
import { continueRestore, isOfOtherLine, lineOf, startFromArchive, versionAccepted } from "./archive-restore.ts";
import { ledgerOf, planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, healthy, jobsKnown, podsReady, whole } from "./gates.ts";
import { archiveStaysReadable, lineOfStoppedJobs, stateStaysReadable } from "./restart.ts";
import { type Step, waitOrBlocked } from "./step.ts";
import { allPodsGone, backToActive, noPassivePending } from "./stop.ts";
import { letJobsGoOn } from "./suspend-jobs.ts";
import { volumesThere } from "./volumes.ts";

/**
 * Starts a stopped cluster. A lossless start from volumes uses exactly the members that were stopped, and a different
 * size in the spec waits until they are back. A new template is written while no member runs.
 */
export function start(observation: Observation, ledger: Ledger): Step {
  const saved = ledger.stopped?.lossless && !keepsStateOnMemberVolumes(observation) ? ledger.archive : undefined;
  const readable = ledger.stopped?.lossless ? [saved ? archiveStaysReadable(saved) : stateStaysReadable] : [];
  const line = saved ? versionAccepted(saved, ledger) : lineOfStoppedJobs(ledger);
  const unmet = firstUnmet(observation, [allPodsGone, line, ...readable]);
  if (unmet) return waitOrBlocked(unmet);
  // No member runs, so a template that came with an operator upgrade restarts nothing.
  const { statefulSet, templateHash } = observation;
  if (podSpecChanged(observation) || (statefulSet?.templateHash ?? templateHash) !== templateHash) {
    const next = retemplate(ledger, observation.engine.version);
    return planEffect(
      observation,
      { kind: "WriteTemplate", ledger: next },
      "writing the new pod template while no member runs",
    );
  }
  if (saved) return startFromArchive(observation, ledger, saved);
  const size = ledger.stopped?.lossless ? (ledger.formedSize ?? 1) : desiredReplicas(observation.cluster.spec);
  const missing = ledger.stopped?.lossless ? firstUnmet(observation, [volumesThere(size)]) : undefined;
  if (missing) return waitOrBlocked(missing);
  return planEffect(
    observation,
    { kind: "Scale", from: 0, to: size, ledger: beginStart(ledger, size, timeOf(observation)) },
    `starting ${size} members`,
  );
}

/** Waits until all members form one view, then makes the cluster ACTIVE. Jobs resume automatically only after that. */
export function continueStart(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const { to: size } = operation;
  const apart = firstUnmet(observation, [podsReady, ...whole]);
  const back = whyBackDown(observation, operation, apart !== undefined);
  if (back) {
    const stop = { size, lossless: operation.lossless ?? false, because: "Suspend" } as const;
    const next = halt(ledger, stop, timeOf(observation));
    return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, back);
  }
  // A member that starts while the others are PASSIVE waits for ACTIVE, so waiting for that member would never end.
  const holdsBack = apart && operation.step === "Activating" && !keepsStateOnMemberVolumes(observation);
  const active = holdsBack ? backToActive(observation) : undefined;
  if (active?.kind === "effect") return active;
  if (apart && dividedForGood(observation, operation)) return bringTogether(observation, ledger, size);
  if (apart) return waitOrBlocked(apart);
  if (operation.archive !== undefined && ledger.archive) {
    return continueRestore(observation, ledger, operation, ledger.archive);
  }
  if (operation.lossless && observation.members.some(isByStop)) {
    if (operation.step === "Joining") {
      const next = enterStep(ledger, "Activating", timeOf(observation));
      return planEffect(observation, { kind: "WriteLedger", ledger: next }, `all ${size} members are back in one view`);
    }
    return planEffect(
      observation,
      { kind: "ChangeClusterState", to: "ACTIVE" },
      `all ${size} members are connected: jobs are resumed`,
    );
  }
  // If the ledger was lost, the members may be in the middle of a stop. The cluster then becomes PASSIVE when the jobs'
  // snapshots finish.
  const quiet = operation.lossless ? [jobsKnown, noPassivePending] : [];
  const unmet = firstUnmet(observation, [healthy, ...quiet]);
  if (unmet) return waitOrBlocked(unmet);
  const next = finishOperation(ledger, size, timeOf(observation));
  const end = () =>
    planEffect(observation, { kind: "WriteLedger", ledger: next }, `started: one view of ${size} members`);
  return operation.jobs ? letJobsGoOn(observation, ledger, end) : end();
}

/**
 * Returns why the start should be rolled back, because the user no longer wants it or because it cannot succeed. A
 * rollback is allowed only while no job can have resumed, because all state is then still on the volumes. Stopping
 * again is the only way to apply another template or size.
 */
function whyBackDown(observation: Observation, operation: LedgerOperation, apart: boolean): string | undefined {
  if (operation.archive !== undefined) return whyNotRestored(observation, operation, apart);
  // Whatever step is recorded, no job runs if no member does, and the data stays on the volumes.
  const nobody = keepsStateOnMemberVolumes(observation) && noPodRuns(observation);
  const began = operation.step !== "Joining" || !apart || someoneWorks(observation);
  if (operation.lossless && began && !nobody) return undefined;
  if (isStopRequested(observation)) return "stopping again, as asked";
  if (!apart) return undefined;
  const stuck = nobody || inTrouble(observation);
  if (stuck && podSpecChanged(observation)) return "stopping again, to start with the new pod template";
  const resized = !operation.lossless && desiredReplicas(observation.cluster.spec) !== operation.to;
  return resized ? "stopping again, to start with the new number of members" : undefined;
}

/**
 * Whether a pod cannot run. Kubernetes may report a reason, or it may report nothing, as for an init container that
 * hangs.
 */
function inTrouble(observation: Observation): boolean {
  const { pods, troubles } = observation;
  return pods.some((pod) => pod.trouble !== undefined) || troubles.length > 0 || anyCannotStart(observation);
}

/**
 * Returns why a restore should be rolled back. Until the jobs are resumed, stopping again loses only what the archive
 * still has.
 */
function whyNotRestored(observation: Observation, operation: LedgerOperation, apart: boolean): string | undefined {
  const { step, to, asSnapshots } = operation;
  if (step === "Releasing") return undefined;
  if (isStopRequested(observation)) return "stopping again, as asked";
  const { archive, version = "" } = ledgerOf(observation) ?? {};
  // After a rollback, an earlier operator release has written the ledger without the fields that it does not know, so
  // no restore would succeed.
  if (archive && !asSnapshots && lineOf(version) !== lineOf(archive.version))
    return "stopping again: the archive is of another minor version than the members";
  // Once this start has finished, only the state of the jobs would be left for a downgrade.
  const isTakenBack = asSnapshots && archive && !isOfOtherLine(observation, archive);
  if (isTakenBack) return "stopping again, to start with the version that the archive is of, and its jobs";
  const stuck = (apart && inTrouble(observation)) || (step === "Loading" && hasRestoreFailed(observation));
  if (stuck && podSpecChanged(observation)) return "stopping again, to start with the new pod template";
  if (desiredReplicas(observation.cluster.spec) === to) return undefined;
  return "stopping again, to start with the new number of members";
}

/** While the next attempt runs, only the status remembers that the previous one failed. */
function hasRestoreFailed({ archive, cluster }: Observation): boolean {
  const stalled = cluster.status?.conditions?.find(({ type }) => type === "Stalled");
  return archive?.work?.phase === "Failed" || stalled?.reason === "RestoreFailed";
}

/**
 * Whether any member may already be active. Members that come back from a stop are PASSIVE until the operator makes
 * them ACTIVE, which it has not requested yet.
 */
function someoneWorks(observation: Observation): boolean {
  return observation.pods.some((pod) => {
    const member = memberOfPod(observation, pod);
    return member?.known ? !isJoining(member, observation) && member.clusterState !== "PASSIVE" : pod.ready;
  });
}

/** The time that starting members have to agree on one view, in milliseconds. */
const agreeMillis = 300_000;

/**
 * Resolves a split in which all members are PASSIVE and therefore run no job. Members with volumes have all their state
 * there, so stopping them again loses nothing. Without volumes the state is only in memory, so each side is made
 * ACTIVE.
 */
function bringTogether(observation: Observation, ledger: Ledger, size: number): Step {
  if (!keepsStateOnMemberVolumes(observation)) {
    const says = "the cluster split while PASSIVE: making all sides ACTIVE, so that they merge";
    return planEffect(observation, { kind: "ChangeClusterState", to: "ACTIVE" }, says);
  }
  const next = halt(ledger, { size, lossless: true, because: "Suspend" }, timeOf(observation));
  return planEffect(
    observation,
    { kind: "Scale", from: size, to: 0, ledger: next, provided: "PASSIVE" },
    "the members formed separate clusters, which never merge while PASSIVE: stopping all, to start them again",
  );
}

/** Whether a split is permanent because all sides are PASSIVE. Only ACTIVE clusters merge. */
function dividedForGood(observation: Observation, { lossless, startedAt }: LedgerOperation): boolean {
  const long = observation.now - Date.parse(startedAt) > agreeMillis;
  const passive = observation.members.every((member) => member.known && member.clusterState === "PASSIVE");
  return lossless === true && long && passive && membershipViews(observation).views.length > 1;
}
