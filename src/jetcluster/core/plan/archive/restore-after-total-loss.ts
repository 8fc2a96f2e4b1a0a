import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatAllMembers } from "../../../../lib/format.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { returnToArchive } from "../../ledger/stop-transitions.ts";
import type { Observation } from "../../model/observation.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/acceptance.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { enoughMembersForArchive, loweredQuorum } from "../checks/archive-quorum.ts";
import { archiveVolumeExists } from "../checks/archive-volume.ts";
import { firstBlocker, healthy, jobsKnown } from "../checks/gates.ts";
import { observationTime, planEffect } from "../step/effect.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { deleteArchiveJob, volumeFree } from "./archive-job.ts";
import { archiveVersionMatches, noJobs } from "./archive-restore.ts";

/**
 * Restores the newest archive after all members have lost their state. Jobs then repeat the work that they have done
 * since it was saved, so the user must accept the restore. If the desired size is too small for the archived jobs, the
 * user accepts a lower quorum instead, which implies the restore.
 * The archive is never restored into running members. Clients may be connected to them, and some network plugins keep
 * open connections when access is blocked. All members are stopped, which closes every connection, and a normal start
 * follows.
 * @returns undefined if the user has not accepted the restore
 */
export function restoreAfterTotalLoss(observation: Observation, ledger: Ledger): Step | undefined {
  const { archive, stateLost } = ledger;
  if (!stateLost || !archive || !usesArchive(observation)) return undefined;
  const size = observation.statefulSet?.replicas ?? 0;
  const desiredSize = desiredReplicas(observation.cluster.spec) || size;
  const lowered = loweredQuorum(observation, archive, desiredSize);
  if (!lowered && !userAccepted(observation, "restore-archive")) return undefined;
  const jobDeletion = deleteArchiveJob(observation, "releasing the archive's volume");
  if (jobDeletion) return jobDeletion;
  const readinessGates = [healthy, jobsKnown, archiveVolumeExists, volumeFree];
  const compatibilityGates = [archiveVersionMatches(archive), enoughMembersForArchive(archive, desiredSize), noJobs];
  const blocker = firstBlocker(observation, [...readinessGates, ...compatibilityGates]);
  if (blocker) return waitOrBlocked(blocker);
  // The acceptance of a lower quorum is consumed by the start.
  const accepted = lowered ? undefined : requiredAcceptValue(observation, "restore-archive");
  const next = returnToArchive(ledger, { size, accepted }, observationTime(observation));
  const message = `stopping ${formatAllMembers(size)}, to restore archive ${archive.generation}, as accepted`;
  return planEffect(observation, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}
