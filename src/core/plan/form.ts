import { keepsStateOnMemberVolumes, usesArchive } from "../../api/lossless-restart.ts";
import { acceptCommand, acceptedBefore, userAccepted } from "../evidence/accept.ts";
import { countText } from "../evidence/amounts.ts";
import { isOfThisCluster, type Memory, memoryOf } from "../evidence/memory.ts";
import type { Observation } from "../evidence/observation.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { podSpecChanged } from "../evidence/wishes.ts";
import { expectedReplicas, type Ledger, type LedgerOperation } from "../ledger.ts";
import { retemplate } from "../ledger-stop-transitions.ts";
import {
  finishOperation,
  identified,
  openLedger,
  type Reopening,
  reform,
  reopenLedger,
  reopenLost,
  reopenStopped,
  restoreStopped,
} from "../ledger-transitions.ts";
import { lineOf } from "./archive-restore.ts";
import { archiveVolumeThere, ownArchive } from "./archive-volume.ts";
import { beginFromBackup, startsWithoutBackup } from "./begin-from-backup.ts";
import { planEffect, timeOf } from "./evidence.ts";
import { firstUnmet, healthy, jobsKnown } from "./gates.ts";
import { identityNow } from "./members.ts";
import { outdatedPods } from "./outdated.ts";
import { minorVersionChanged } from "./restart.ts";
import { blocked, type Step, type Unmet, waitOrBlocked } from "./step.ts";
import { volumesThere } from "./volumes.ts";

/** Creates the first StatefulSet, or recreates a deleted one at its former size. */
export function form(observation: Observation): Step {
  const foreign = foreignVolumes(observation);
  if (foreign) return blocked(foreign);
  const start = { uid: observation.cluster.metadata.uid, at: timeOf(observation), ...acceptedBefore(observation) };
  const remembered = memoryOf(observation);
  if (remembered && keepsStateOnMemberVolumes(observation)) return comeBack(observation, remembered, start);
  const passedOver = ownArchive(observation);
  if (passedOver) return blocked(passedOver);
  const isNew = !remembered || remembered.ofPredecessor;
  const restored = isNew ? beginFromBackup(observation, remembered?.archive, start) : undefined;
  if (restored) return restored;
  if (remembered?.stopped) return comeBackStopped(observation, remembered, start);
  const ledger = remembered
    ? reopen(observation, remembered, start)
    : openLedger({ ...start, version: observation.engine.version, size: desiredReplicas(observation.cluster.spec) });
  const replicas = expectedReplicas(ledger) ?? 1;
  const because = startsWithoutBackup(observation) ? ", empty because the bucket has no backup yet" : "";
  const says =
    remembered && !remembered.ofPredecessor
      ? `the StatefulSet was deleted: creating it again with the ${replicas} members it had`
      : `forming a cluster of ${countText(replicas, "member")}${because}`;
  return planEffect(observation, { kind: "CreateStatefulSet", replicas, ledger }, says);
}

/**
 * Rebuilds the ledger of a deleted StatefulSet. If it was deleted in the middle of a stop with an archive, the members
 * may be PASSIVE and the jobs suspended by the operator. Both are undone as at the end of a start. The cluster ID will
 * show whether the next members still have the state that is newer than the archive. If no ID is known, that state was
 * lost earlier, or its fate cannot be determined.
 */
function reopen(observation: Observation, remembered: Memory, start: Reopening): Ledger {
  const alive = observation.pods.some((pod) => !pod.terminating);
  // If all members are new, they run the version in the current spec. An archive may have another version.
  const known = alive ? remembered : { ...remembered, version: observation.engine.version };
  const lost = remembered.archive && remembered.clusterId === undefined && usesArchive(observation);
  // Terminating members hand their data over to the new members, including suspended jobs.
  const handsOver = !lost && observation.pods.length + observation.earlierPods.length > 0;
  const goesOn = remembered.suspended.length > 0 && (alive || handsOver);
  if (goesOn) return restoreStopped(known, { ...start, alive: true });
  return lost ? reopenLost(known, start) : reopenLedger(known, start);
}

/**
 * Recreates a cluster whose state is on the members' volumes. Exactly the same members must come back, each with its
 * volume, and they resume together.
 */
function comeBack(observation: Observation, remembered: Memory, start: Reopening): Step {
  const missing = firstUnmet(observation, [volumesThere(remembered.size)]);
  if (missing) return waitOrBlocked(missing);
  const alive = observation.pods.length > 0;
  const otherLine = alive ? undefined : lineOfVolumes(observation, remembered);
  if (otherLine && !userAccepted(observation, "lose-data")) return blocked(otherLine);
  const ledger = restoreStopped(remembered, { ...start, alive });
  return planEffect(
    observation,
    { kind: "CreateStatefulSet", replicas: remembered.size, ledger },
    `starting the ${remembered.size} members whose volumes are there`,
  );
}

/** There is no record of which jobs the volumes hold, and another minor version would lose them silently. */
function lineOfVolumes(observation: Observation, { version }: Memory): Unmet | undefined {
  if (lineOf(observation.engine.version) === lineOf(version)) return undefined;
  return {
    ...minorVersionChanged(observation, version),
    observed: `the members' volumes are of ${version}; the spec asks for ${observation.engine.version}`,
    remedy: `set spec.version to ${version}; or, if no job is to go on, accept that once: ${acceptCommand(observation, "lose-data")}`,
    accepts: ["lose-data"],
  };
}

/**
 * Recreates a cluster that was stopped with an archive. It becomes a stopped cluster again and is started like any
 * other.
 */
function comeBackStopped(observation: Observation, remembered: Memory, start: Reopening): Step {
  const missing = firstUnmet(observation, [archiveVolumeThere]);
  if (missing) return waitOrBlocked(missing);
  const ledger = reopenStopped(remembered, true, start);
  const says = "the cluster was stopped with an archive: its StatefulSet is made again, to be started from it";
  return planEffect(observation, { kind: "CreateStatefulSet", replicas: 0, ledger }, says);
}

/**
 * Waits for the first view that contains all members. Clients are blocked until then, so the size can still change in
 * both directions. Once that view exists, it is recorded first, whatever the spec says by now. From then on, members
 * leave one at a time.
 */
export function continueForm(observation: Observation, ledger: Ledger, operation: LedgerOperation): Step {
  const unmet = healthy(observation);
  const neverFormed = ledger.formedSize === undefined;
  const other = neverFormed ? formOfOtherPods(observation, ledger, unmet) : undefined;
  if (other) return other;
  if (!unmet) return finishForm(observation, ledger, operation);
  const wanted = desiredReplicas(observation.cluster.spec);
  const replicas = observation.statefulSet?.replicas ?? 0;
  if (neverFormed && wanted > 0 && wanted !== operation.to) {
    const next = reform(ledger, wanted, timeOf(observation));
    return planEffect(
      observation,
      { kind: "Scale", from: replicas, to: wanted, ledger: next },
      `forming ${wanted} members instead of ${operation.to}`,
    );
  }
  return waitOrBlocked(unmet);
}

/**
 * For a cluster without history, the identity is recorded in the same write, because there is nothing to compare it
 * with.
 */
function finishForm(observation: Observation, ledger: Ledger, { to }: LedgerOperation): Step {
  const { jobs } = observation;
  const hasPast = [ledger.formedSize, ledger.clusterId, ledger.members, ledger.unsaved, ledger.stateLost].some(
    (fact) => fact !== undefined,
  );
  // The cluster ID arrives with the second read of the job list, about a second later. If the jobs cannot be read at
  // all, do not wait for them.
  const unheard = !hasPast && jobs?.known === false && jobs.unconfirmed && firstUnmet(observation, [jobsKnown]);
  if (unheard) return waitOrBlocked(unheard);
  const formed = finishOperation(ledger, to, timeOf(observation));
  const next = hasPast ? formed : identified(formed, identityNow(observation));
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, `formed: one view of ${to} members`);
}

/**
 * Applies a changed template during the bootstrap. The first template may be unusable, for example because of a wrong
 * image or more memory than any node has. No cluster has formed yet, so pods can be replaced in any order and without a
 * complete view. Every pod must have the new template before the bootstrap can finish.
 */
function formOfOtherPods(observation: Observation, ledger: Ledger, unmet: Unmet | undefined): Step | undefined {
  const outdated = outdatedPods(observation)[0];
  if (podSpecChanged(observation) && (unmet || outdated)) {
    const next = retemplate(ledger, observation.engine.version);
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
function foreignVolumes(observation: Observation): Unmet | undefined {
  const foreign = observation.claims.filter((c) => !isOfThisCluster(c, observation) && c.stamp !== undefined);
  if (foreign.length === 0) return undefined;
  const whose = `clusterName ${foreign[0]?.stamp?.clusterName} and mode HotRestart`;
  return {
    check: "ForeignVolumes",
    observed: `${foreign.map((c) => c.name).join(", ")} hold data of another JetCluster with ${whose}`,
    needed: "claims of this cluster, or none",
    remedy: `delete these claims, if their data are not needed any more; to go on from them, create this JetCluster again with ${whose}; to keep both, choose another name for this JetCluster`,
  };
}
