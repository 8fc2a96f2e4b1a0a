import { keepsStateOnMemberVolumes, usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format.ts";
import { expectedReplicas, type Ledger, type LedgerOperation } from "../../ledger/ledger.ts";
import { recordTemplateVersion } from "../../ledger/stop-transitions.ts";
import {
  finishOperation,
  openLedger,
  type ReopenOptions,
  reopenFromVolumes,
  reopenLedger,
  reopenLost,
  reopenStopped,
  resizeBootstrap,
  withIdentity,
} from "../../ledger/transitions.ts";
import { isStampedByThisCluster, type RecoveredState, recoverState } from "../../model/membership/recovered-state.ts";
import type { Observation } from "../../model/observation.ts";
import { acceptCommand, consumeExistingAcceptance, userAccepted } from "../../model/spec/acceptance.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { podSpecChanged } from "../../model/spec/spec-diff.ts";
import { minorVersion } from "../archive/archive-restore.ts";
import { bootstrapFromBackup, startsWithoutBackup } from "../archive/bootstrap-from-backup.ts";
import { archiveVolumeExists, noForeignArchive } from "../checks/archive-volume.ts";
import { firstBlocker, healthy, jobsKnown } from "../checks/gates.ts";
import { outdatedPods } from "../checks/outdated-pods.ts";
import { memberVolumesExist } from "../checks/volumes.ts";
import { currentIdentity } from "../loss/total-loss.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Blocker, blocked, type Step, waitOrBlocked } from "../step/step.ts";
import { minorVersionChanged } from "./restart.ts";

/** Creates the first StatefulSet, or recreates a deleted one at its former size. */
export function bootstrap(observation: Observation): Step {
  const foreign = checkForeignVolumes(observation);
  if (foreign) return blocked(foreign);
  const start = {
    uid: observation.cluster.metadata.uid,
    at: observationTime(observation),
    ...consumeExistingAcceptance(observation),
  };
  const recovered = recoverState(observation);
  if (recovered && keepsStateOnMemberVolumes(observation)) return recreateFromVolumes(observation, recovered, start);
  const foreignArchive = noForeignArchive(observation);
  if (foreignArchive) return blocked(foreignArchive);
  const isNew = !recovered || recovered.ofPredecessor;
  const restored = isNew ? bootstrapFromBackup(observation, recovered?.archive, start) : undefined;
  if (restored) return restored;
  if (recovered?.stopped) return recreateStopped(observation, recovered, start);
  const ledger = recovered
    ? rebuildLedger(observation, recovered, start)
    : openLedger({ ...start, version: observation.engine.version, size: desiredReplicas(observation.cluster.spec) });
  const replicas = expectedReplicas(ledger) ?? 1;
  const because = startsWithoutBackup(observation) ? ", empty because the bucket has no backup yet" : "";
  const message =
    recovered && !recovered.ofPredecessor
      ? `the StatefulSet was deleted: creating it again with the ${replicas} members it had`
      : `forming a cluster of ${formatCount(replicas, "member")}${because}`;
  return planEffect(observation, { kind: "CreateStatefulSet", replicas, ledger }, message);
}

/**
 * Rebuilds the ledger of a deleted StatefulSet. If it was deleted in the middle of a stop with an archive, the members
 * may be PASSIVE and the jobs suspended by the operator. Both are undone as at the end of a start. The cluster ID will
 * show whether the next members still have the state that is newer than the archive. If no ID is known, that state was
 * lost earlier, or its fate cannot be determined.
 */
function rebuildLedger(observation: Observation, recovered: RecoveredState, start: ReopenOptions): Ledger {
  const alive = observation.pods.some((pod) => !pod.terminating);
  // If all members are new, they run the version in the current spec. An archive may have another version.
  const known = alive ? recovered : { ...recovered, version: observation.engine.version };
  const lost = recovered.archive && recovered.clusterId === undefined && usesArchive(observation);
  // Terminating members hand their data over to the new members, including suspended jobs.
  const handsOver = !lost && observation.pods.length + observation.earlierPods.length > 0;
  const resumesJobs = recovered.suspended.length > 0 && (alive || handsOver);
  if (resumesJobs) return reopenFromVolumes(known, { ...start, alive: true });
  return lost ? reopenLost(known, start) : reopenLedger(known, start);
}

/**
 * Recreates a cluster whose state is on the members' volumes. Exactly the same members must come back, each with its
 * volume, and they resume together.
 */
function recreateFromVolumes(observation: Observation, recovered: RecoveredState, start: ReopenOptions): Step {
  const missing = firstBlocker(observation, [memberVolumesExist(recovered.size)]);
  if (missing) return waitOrBlocked(missing);
  const alive = observation.pods.length > 0;
  const versionMismatch = alive ? undefined : checkVolumesVersion(observation, recovered);
  if (versionMismatch && !userAccepted(observation, "lose-data")) return blocked(versionMismatch);
  const ledger = reopenFromVolumes(recovered, { ...start, alive });
  return planEffect(
    observation,
    { kind: "CreateStatefulSet", replicas: recovered.size, ledger },
    `starting the ${recovered.size} members whose volumes exist`,
  );
}

/** There is no record of which jobs the volumes hold, and another minor version would lose them silently. */
function checkVolumesVersion(observation: Observation, { version }: RecoveredState): Blocker | undefined {
  if (minorVersion(observation.engine.version) === minorVersion(version)) return undefined;
  return {
    ...minorVersionChanged(observation, version),
    observed: `the members' volumes were written by ${version}; the spec requests ${observation.engine.version}`,
    remedy: `set spec.version to ${version}; or, to proceed this once without resuming any job: ${acceptCommand(observation, "lose-data")}`,
    accepts: ["lose-data"],
  };
}

/**
 * Recreates a cluster that was stopped with an archive. It becomes a stopped cluster again and is started like any
 * other.
 */
function recreateStopped(observation: Observation, recovered: RecoveredState, start: ReopenOptions): Step {
  const missing = firstBlocker(observation, [archiveVolumeExists]);
  if (missing) return waitOrBlocked(missing);
  const ledger = reopenStopped(recovered, true, start);
  const message = "the cluster was stopped with an archive: recreating its StatefulSet to start from that archive";
  return planEffect(observation, { kind: "CreateStatefulSet", replicas: 0, ledger }, message);
}

/**
 * Waits for the first view that contains all members. Clients are blocked until then, so the size can still change in
 * both directions. Once that view exists, it is recorded first, whatever the spec says by now. From then on, members
 * leave one at a time.
 */
export function continueBootstrap(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const blocker = healthy(observation);
  const neverFormed = ledger.formedSize === undefined;
  const other = neverFormed ? updateBootstrapTemplate(observation, ledger, blocker) : undefined;
  if (other) return other;
  if (!blocker) return finishBootstrap(observation, ledger, operation);
  const wanted = desiredReplicas(observation.cluster.spec);
  const replicas = observation.statefulSet?.replicas ?? 0;
  if (neverFormed && wanted > 0 && wanted !== operation.to) {
    const next = resizeBootstrap(ledger, wanted, observationTime(observation));
    return planEffect(
      observation,
      { kind: "Scale", from: replicas, to: wanted, ledger: next },
      `forming ${wanted} members instead of ${operation.to}`,
    );
  }
  return waitOrBlocked(blocker);
}

/**
 * For a cluster without history, the identity is recorded in the same write, because there is nothing to compare it
 * with.
 */
function finishBootstrap(observation: Observation, ledger: Ledger, { to }: LedgerOperation): Step {
  const { jobs } = observation;
  const hasHistory = [ledger.formedSize, ledger.clusterId, ledger.members, ledger.unsaved, ledger.stateLost].some(
    (fact) => fact !== undefined,
  );
  // The cluster ID arrives with the second read of the job list, about a second later. If the jobs cannot be read at
  // all, do not wait for them.
  const unconfirmedJobs =
    !hasHistory && jobs?.known === false && jobs.unconfirmed && firstBlocker(observation, [jobsKnown]);
  if (unconfirmedJobs) return waitOrBlocked(unconfirmedJobs);
  const formed = finishOperation(ledger, to, observationTime(observation));
  const next = hasHistory ? formed : withIdentity(formed, currentIdentity(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, `formed: ${to} members are connected`);
}

/**
 * Applies a changed template during the bootstrap. The first template may be unusable, for example because of a wrong
 * image or more memory than any node has. No cluster has formed yet, so pods can be replaced in any order and without a
 * complete view. Every pod must have the new template before the bootstrap can finish.
 */
function updateBootstrapTemplate(
  observation: Observation,
  ledger: Ledger,
  blocker: Blocker | undefined,
): Step | undefined {
  const outdated = outdatedPods(observation)[0];
  if (podSpecChanged(observation) && (blocker || outdated)) {
    const next = recordTemplateVersion(ledger, observation.engine.version);
    return planEffect(
      observation,
      { kind: "WriteTemplate", ledger: next },
      "no cluster has formed yet: writing the new pod template",
    );
  }
  if (!outdated) return undefined;
  const { name, uid } = outdated;
  return planEffect(observation, { kind: "DeletePod", name, uid }, `replacing ${name}: no cluster has formed yet`);
}

/**
 * A PVC that carries the record of another cluster holds that cluster's data. It must be neither mounted on a guess nor
 * silently ignored.
 */
function checkForeignVolumes(observation: Observation): Blocker | undefined {
  const foreign = observation.claims.filter((c) => !isStampedByThisCluster(c, observation) && c.stamp !== undefined);
  if (foreign.length === 0) return undefined;
  const whose = `clusterName ${foreign[0]?.stamp?.clusterName} and mode HotRestart`;
  return {
    check: "ForeignVolumes",
    observed: `${foreign.map((c) => c.name).join(", ")} hold data of another JetCluster with ${whose}`,
    needed: "PVCs that belong to this cluster, or no PVCs",
    remedy: `delete these PVCs if their data is no longer needed; to start from them, create this JetCluster again with ${whose}; to keep both, choose another name for this JetCluster`,
  };
}
