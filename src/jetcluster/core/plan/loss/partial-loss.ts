import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { nameAndId } from "../../model/jobs/jobs.ts";
import { findLoss, hasLoss } from "../../model/loss/losses.ts";
import { acceptCommand, consumeExistingAcceptance, userAccepted } from "../../model/spec/acceptance.ts";
import { isArchiveBeingChecked } from "../archive/archive-job.ts";
import type { Gate } from "../checks/gates.ts";
import { missingJobs } from "./lost-jobs.ts";
import { describeArchiveContents } from "./total-loss-gate.ts";

/**
 * A partial loss since the newest archive was saved. More members than there are partition backups were lost at once,
 * while others survived. The cluster keeps its name and ID, but part of its data is gone, so the next archive would be
 * worse than the current one.
 */
export interface PartialLoss {
  /**
   * True if the engine itself is missing something. False if only members were missing, which loses nothing if they
   * shut down gracefully.
   */
  readonly certain: boolean;
  readonly says: string;
}

/**
 * Returns the partial loss that blocks a save. If there is no archive that a worse one could replace, only a certain
 * loss counts: data that a copy lacked twice, or a member that restarted while the cluster was PASSIVE.
 */
export function partialLossSinceArchive(context: ClusterContext): PartialLoss | undefined {
  if (!context.ledger) return undefined;
  const { archive, stopped, operation } = context.ledger;
  const isStopped = stopped || operation?.step === "Halting";
  if (isStopped || !usesArchive(context)) return undefined;
  const partLost = findLoss(context, "Partial");
  if (!archive) return partLost?.certain ? partLost : undefined;
  if (hasLoss(context, "Total")) return undefined;
  const vanished = findLoss(context, "VanishedJobs")?.jobs ?? [];
  const gone = vanished.filter(({ at }) => Date.parse(at) > Date.parse(archive.at)).map(nameAndId);
  const damaged = findLoss(context, "DamagedSnapshots")?.jobs.map(nameAndId) ?? [];
  // A backup that began after the loss lacks the same data.
  const lost = archive.live && partLost && Date.parse(partLost.at) < Date.parse(archive.at) ? undefined : partLost;
  const findings = [
    ...(gone.length > 0 ? [`jobs that are gone, although they were not cancelled: ${gone.join(", ")}`] : []),
    ...(damaged.length > 0 ? [`jobs whose snapshot is damaged: ${damaged.join(", ")}`] : []),
    ...(lost ? [lost.says] : []),
  ];
  if (findings.length === 0) return undefined;
  return { certain: gone.length > 0 || damaged.length > 0 || lost?.certain === true, says: findings.join("; ") };
}

/**
 * Like `consumeExistingAcceptance`, for the write that records a new loss. If the user has accepted restoring the archive for an
 * earlier loss, that acceptance stays valid for this one. The engine reveals a loss gradually, and the archive is being
 * checked in the meantime.
 */
export function consumeEarlierAcceptance(context: LedgerContext) {
  const wasReported = hasLoss(context, "Partial", "VanishedJobs") || isArchiveBeingChecked(context);
  return wasReported && userAccepted(context, "restore-archive") ? {} : consumeExistingAcceptance(context);
}

/**
 * Blocks a save after a partial loss. The new archive would lack the lost data, and it would eventually displace any
 * older archive that still has it.
 */
export const noLossSinceArchive: Gate = (context) => {
  const loss = partialLossSinceArchive(context);
  if (!loss) return undefined;
  const archive = context.ledger?.archive;
  const restoreRemedy = archive
    ? `to stop all members, restore ${describeArchiveContents(archive)}, and lose what they hold now: ${acceptCommand(context, "restore-archive")}; or, `
    : "";
  return {
    check: "StatePartlyLost",
    observed: `some jobs or data ${loss.certain ? "are" : "may be"} lost: ${loss.says}`,
    needed: `your decision, before ${archive ? `a new archive replaces archive ${archive.generation}` : "anything is saved"}`,
    remedy: `${restoreRemedy}to keep the members' current data, cancel damaged jobs, submit missing ones again, then let the operator continue: ${acceptCommand(context, "acknowledge-loss")}`,
    accepts: archive ? ["restore-archive", "acknowledge-loss"] : ["acknowledge-loss"],
  };
};

/**
 * Reports a partial loss in the status without blocking anything, until the user acknowledges it or all members have
 * been replaced.
 */
export const unacknowledgedPartialLoss: Gate = (context) => {
  const loss = findLoss(context, "Partial", "VanishedJobs", "BeforeStop");
  if (!loss) return undefined;
  const partLost =
    loss.kind === "VanishedJobs"
      ? {
          certain: true,
          says: `these jobs are gone, although they were not cancelled: ${loss.jobs.map(nameAndId).join(", ")}`,
        }
      : loss;
  return {
    check: "StatePartlyLost",
    observed: `some jobs or data ${partLost.certain ? "are" : "may be"} lost: ${partLost.says}`,
    needed: "your check of the jobs; the cluster keeps working meanwhile",
    remedy: `cancel jobs that the JobsHealthy condition reports as damaged, submit missing ones again; then, to clear this message (the command deletes nothing): ${acceptCommand(context, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  };
};

/**
 * Like `noLossSinceArchive`, for use during a stop, when jobs that the engine no longer lists have not been recorded
 * yet.
 */
export const noJobLost: Gate = (context) => {
  const missing = context.ledger?.archive ? missingJobs(context).map(nameAndId) : [];
  if (missing.length === 0) return noLossSinceArchive(context);
  return {
    check: "StatePartlyLost",
    observed: `jobs disappeared during the stop, although they were not cancelled: ${missing.join(", ")}`,
    needed: "all jobs that existed when the stop began",
    remedy: "wait: the cluster keeps running, and the status then shows your options",
  };
};
