import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Ledger, LedgerOperation } from "../../ledger/ledger.ts";
import { beginStart, enterHalting, recordTemplateVersion } from "../../ledger/stop-transitions.ts";
import { enterStep, finishOperation } from "../../ledger/transitions.ts";
import { isInStopState } from "../../model/membership/cluster-state.ts";
import { memberOfPod } from "../../model/membership/member-of-pod.ts";
import { isJoining, membershipViews } from "../../model/membership/views.ts";
import type { Observation } from "../../model/observation.ts";
import { anyCannotStart, noPodRuns } from "../../model/pods/pod-slots.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { isStopRequested, podSpecChanged } from "../../model/spec/spec-diff.ts";
import {
  continueRestore,
  isOtherMinorVersion,
  minorVersion,
  startFromArchive,
  versionAccepted,
} from "../archive/archive-restore.ts";
import { firstBlocker, healthy, jobsKnown, membershipCompleteGates, podsReady } from "../checks/gates.ts";
import { memberVolumesExist } from "../checks/volumes.ts";
import { resumeJobs } from "../jobs/suspend-jobs.ts";
import { observationTime, observedLedger, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { archiveStaysReadable, stateStaysReadable, stoppedJobsVersionMatches } from "./restart.ts";
import { allPodsGone, ensureActive, noPassivePending } from "./stop.ts";

/**
 * Starts a stopped cluster. A lossless start from volumes uses exactly the members that were stopped, and a different
 * size in the spec waits until they are back. A new template is written while no member runs.
 */
export function start(observation: Observation, ledger: Ledger): Step {
  const saved = ledger.stopped?.lossless && !keepsStateOnMemberVolumes(observation) ? ledger.archive : undefined;
  const readable = ledger.stopped?.lossless ? [saved ? archiveStaysReadable(saved) : stateStaysReadable] : [];
  const versionGate = saved ? versionAccepted(saved, ledger) : stoppedJobsVersionMatches(ledger);
  const blocker = firstBlocker(observation, [allPodsGone, versionGate, ...readable]);
  if (blocker) return waitOrBlocked(blocker);
  // No member runs, so a template that came with an operator upgrade restarts nothing.
  const { statefulSet, templateHash } = observation;
  if (podSpecChanged(observation) || (statefulSet?.templateHash ?? templateHash) !== templateHash) {
    const next = recordTemplateVersion(ledger, observation.engine.version);
    return planEffect(
      observation,
      { kind: "WriteTemplate", ledger: next },
      "writing the new pod template while no member runs",
    );
  }
  if (saved) return startFromArchive(observation, ledger, saved);
  const size = ledger.stopped?.lossless ? (ledger.formedSize ?? 1) : desiredReplicas(observation.cluster.spec);
  const missing = ledger.stopped?.lossless ? firstBlocker(observation, [memberVolumesExist(size)]) : undefined;
  if (missing) return waitOrBlocked(missing);
  return planEffect(
    observation,
    { kind: "Scale", from: 0, to: size, ledger: beginStart(ledger, size, observationTime(observation)) },
    `starting ${size} members`,
  );
}

/** Waits until all members form one view, then makes the cluster ACTIVE. Jobs resume automatically only after that. */
export function continueStart(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const { to: size } = operation;
  const incomplete = firstBlocker(observation, [podsReady, ...membershipCompleteGates]);
  const rollbackReason = startRollbackReason(observation, operation, incomplete !== undefined);
  if (rollbackReason) {
    const stop = { size, lossless: operation.lossless ?? false, because: "Suspend" } as const;
    const next = enterHalting(ledger, stop, observationTime(observation));
    return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, rollbackReason);
  }
  // A member that starts while the others are PASSIVE waits for ACTIVE, so waiting for that member would never end.
  const blocksJoining = incomplete && operation.step === "Activating" && !keepsStateOnMemberVolumes(observation);
  const active = blocksJoining ? ensureActive(observation) : undefined;
  if (active?.kind === "effect") return active;
  if (incomplete && isPermanentlySplit(observation, operation)) return resolvePassiveSplit(observation, ledger, size);
  if (incomplete) return waitOrBlocked(incomplete);
  if (operation.archive !== undefined && ledger.archive) {
    return continueRestore(observation, ledger, operation, ledger.archive);
  }
  if (operation.lossless && observation.members.some(isInStopState)) {
    if (operation.step === "Joining") {
      const next = enterStep(ledger, "Activating", observationTime(observation));
      return planEffect(
        observation,
        { kind: "WriteLedger", ledger: next },
        `all ${size} members have rejoined the cluster`,
      );
    }
    return planEffect(
      observation,
      { kind: "ChangeClusterState", to: "ACTIVE" },
      `all ${size} members are connected: jobs are resumed`,
    );
  }
  // If the ledger was lost, the members may be in the middle of a stop. The cluster then becomes PASSIVE when the jobs'
  // snapshots finish.
  const losslessGates = operation.lossless ? [jobsKnown, noPassivePending] : [];
  const blocker = firstBlocker(observation, [healthy, ...losslessGates]);
  if (blocker) return waitOrBlocked(blocker);
  const next = finishOperation(ledger, size, observationTime(observation));
  const end = () =>
    planEffect(observation, { kind: "WriteLedger", ledger: next }, `started: ${size} members are connected`);
  return operation.jobs ? resumeJobs(observation, ledger, end) : end();
}

/**
 * Returns why the start should be rolled back, because the user no longer wants it or because it cannot succeed. A
 * rollback is allowed only while no job can have resumed, because all state is then still on the volumes. Stopping
 * again is the only way to apply another template or size.
 */
function startRollbackReason(
  observation: Observation,
  operation: LedgerOperation,
  incomplete: boolean,
): string | undefined {
  if (operation.archive !== undefined) return restoreRollbackReason(observation, operation, incomplete);
  // Whatever step is recorded, no job runs if no member does, and the data stays on the volumes.
  const noMemberRuns = keepsStateOnMemberVolumes(observation) && noPodRuns(observation);
  const began = operation.step !== "Joining" || !incomplete || mayAnyMemberBeActive(observation);
  if (operation.lossless && began && !noMemberRuns) return undefined;
  if (isStopRequested(observation)) return "stopping again, as requested";
  if (!incomplete) return undefined;
  const stuck = noMemberRuns || hasFailingPod(observation);
  if (stuck && podSpecChanged(observation)) return "stopping again, to start with the new pod template";
  const resized = !operation.lossless && desiredReplicas(observation.cluster.spec) !== operation.to;
  return resized ? "stopping again, to start with the new number of members" : undefined;
}

/**
 * Whether a pod cannot run. Kubernetes may report a reason, or it may report nothing, as for an init container that
 * hangs.
 */
function hasFailingPod(observation: Observation): boolean {
  const { pods, troubles } = observation;
  return pods.some((pod) => pod.trouble !== undefined) || troubles.length > 0 || anyCannotStart(observation);
}

/**
 * Returns why a restore should be rolled back. Until the jobs are resumed, stopping again loses only what the archive
 * still has.
 */
function restoreRollbackReason(
  observation: Observation,
  operation: LedgerOperation,
  incomplete: boolean,
): string | undefined {
  const { step, to, asSnapshots } = operation;
  if (step === "Releasing") return undefined;
  if (isStopRequested(observation)) return "stopping again, as requested";
  const { archive, version = "" } = observedLedger(observation) ?? {};
  // After a rollback, an earlier operator release has written the ledger without the fields that it does not know, so
  // no restore would succeed.
  if (archive && !asSnapshots && minorVersion(version) !== minorVersion(archive.version))
    return "stopping again: the archive was written by another minor version than the members run";
  // Once this start has finished, only the state of the jobs would be left for a downgrade.
  const isUpgradeReverted = asSnapshots && archive && !isOtherMinorVersion(observation, archive);
  if (isUpgradeReverted) return "stopping again, to start with the archive's version and restore its jobs";
  const stuck = (incomplete && hasFailingPod(observation)) || (step === "Loading" && hasRestoreFailed(observation));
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
function mayAnyMemberBeActive(observation: Observation): boolean {
  return observation.pods.some((pod) => {
    const member = memberOfPod(observation, pod);
    return member?.known ? !isJoining(member, observation) && member.clusterState !== "PASSIVE" : pod.ready;
  });
}

/** The time that starting members have to agree on one view, in milliseconds. */
const viewAgreementMillis = 300_000;

/**
 * Resolves a split in which all members are PASSIVE and therefore run no job. Members with volumes have all their state
 * there, so stopping them again loses nothing. Without volumes the state is only in memory, so each side is made
 * ACTIVE.
 */
function resolvePassiveSplit(observation: Observation, ledger: Ledger, size: number): Step {
  if (!keepsStateOnMemberVolumes(observation)) {
    const message = "the cluster split while PASSIVE: making all sides ACTIVE, so that they merge";
    return planEffect(observation, { kind: "ChangeClusterState", to: "ACTIVE" }, message);
  }
  const next = enterHalting(ledger, { size, lossless: true, because: "Suspend" }, observationTime(observation));
  return planEffect(
    observation,
    { kind: "Scale", from: size, to: 0, ledger: next, provided: "PASSIVE" },
    "the members formed separate clusters, which never merge while PASSIVE: stopping all, to start them again",
  );
}

/** Whether a split is permanent because all sides are PASSIVE. Only ACTIVE clusters merge. */
function isPermanentlySplit(observation: Observation, { lossless, startedAt }: LedgerOperation): boolean {
  const long = observation.now - Date.parse(startedAt) > viewAgreementMillis;
  const passive = observation.members.every((member) => member.known && member.clusterState === "PASSIVE");
  return lossless === true && long && passive && membershipViews(observation).views.length > 1;
}
