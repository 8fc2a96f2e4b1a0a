import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatAllMembers } from "../../../../lib/format-numbers.ts";
import { returnToArchive } from "../../ledger/stop-transitions.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { hasLoss } from "../../model/loss/list-unresolved-losses.ts";
import { observationTime } from "../../model/observation.ts";
import { stopPolicy } from "../../model/spec/deletion-waivers.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { archiveVolumeExists, volumeFree } from "../checks/archive/archive-volume-usable.ts";
import { enoughMembersForArchive, loweredQuorum } from "../checks/archive/enough-members-for-archived-jobs.ts";
import { healthy } from "../checks/cluster-health.ts";
import { firstBlocker } from "../checks/gates.ts";
import { jobsKnown, noJobs } from "../checks/job-status-and-quorum.ts";
import { archiveVersionMatches } from "../checks/upgrade/minor-version-compatible.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import { deleteArchiveJob } from "./manage-archive-job.ts";

/**
 * Restores the newest archive after all members have lost their state. Jobs then repeat the work that they have done
 * since it was saved, so the user must accept the restore. If the desired size is too small for the archived jobs, the
 * user accepts a lower quorum instead, which implies the restore.
 * The archive is never restored into running members. Clients may be connected to them, and some network plugins keep
 * open connections when access is blocked. All members are stopped, which closes every connection, and a normal start
 * follows.
 * @returns undefined if the user has not accepted the restore
 */
export function restoreAfterTotalLoss(context: LedgerContext): Step | undefined {
  const { archive } = context.ledger;
  if (!hasLoss(context, "Total") || !archive || !usesArchive(context) || !stopPolicy(context).allowsRestore)
    return undefined;
  const size = context.replicas;
  const desiredSize = desiredReplicas(context.cluster.spec) || size;
  const lowered = loweredQuorum(context, archive, desiredSize);
  if (!lowered && !userAccepted(context, "restore-archive")) return undefined;
  const jobDeletion = deleteArchiveJob(context, "releasing the archive's volume");
  if (jobDeletion) return jobDeletion;
  const readinessGates = [healthy, jobsKnown, archiveVolumeExists, volumeFree];
  const compatibilityGates = [archiveVersionMatches(archive), enoughMembersForArchive(archive, desiredSize), noJobs];
  const blocker = firstBlocker(context, [...readinessGates, ...compatibilityGates]);
  if (blocker) return waitOrBlocked(blocker);
  // The acceptance of a lower quorum is consumed by the start.
  const accepted = lowered ? undefined : requiredAcceptValue(context, "restore-archive");
  const next = returnToArchive(context.ledger, { size, accepted }, observationTime(context));
  const message = `stopping ${formatAllMembers(size)}, to restore archive ${archive.generation}, as accepted`;
  return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}
