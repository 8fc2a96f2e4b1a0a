import { usesArchive } from "../../api/lossless-restart.ts";
import { acceptCommand, acceptedBefore, userAccepted } from "../evidence/accept.ts";
import { isDamaged, nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Ledger } from "../ledger.ts";
import { isBeingChecked } from "./archive-work.ts";
import { ledgerOf } from "./evidence.ts";
import type { Gate } from "./gates.ts";
import { contentOf } from "./state-kept.ts";
import { missingJobs } from "./vanished.ts";

/**
 * A partial loss since the newest archive was saved. More members than there are partition backups were lost at once,
 * while others survived. The cluster keeps its name and ID, but part of its data is gone, so the next archive would be
 * worse than the current one.
 */
export interface PartLoss {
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
export function partLossOf(observation: Observation, ledger: Ledger): PartLoss | undefined {
  const { archive, stateLost, stopped, operation, jobs, partLost } = ledger;
  const over = stopped || operation?.step === "Halting";
  if (over || !usesArchive(observation)) return undefined;
  if (!archive) return partLost?.certain ? partLost : undefined;
  if (stateLost) return undefined;
  const gone = (jobs?.vanished ?? []).filter(({ at }) => Date.parse(at) > Date.parse(archive.at)).map(nameAndId);
  const damaged = unfinishedJobs(observation).filter(isDamaged).map(nameAndId);
  // A backup that began after the loss lacks the same data.
  const lost = archive.live && partLost && Date.parse(partLost.at) < Date.parse(archive.at) ? undefined : partLost;
  const told = [
    ...(gone.length > 0 ? [`jobs that are gone, although they were not cancelled: ${gone.join(", ")}`] : []),
    ...(damaged.length > 0 ? [`jobs whose snapshot is damaged: ${damaged.join(", ")}`] : []),
    ...(lost ? [lost.says] : []),
  ];
  if (told.length === 0) return undefined;
  return { certain: gone.length > 0 || damaged.length > 0 || lost?.certain === true, says: told.join("; ") };
}

/**
 * Like `acceptedBefore`, for the write that records a new loss. If the user has accepted restoring the archive for an
 * earlier loss, that acceptance stays valid for this one. The engine reveals a loss gradually, and the archive is being
 * checked in the meantime.
 */
export function acceptedBeforeNews(observation: Observation, { partLost, jobs }: Ledger) {
  const wasTold = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0 || isBeingChecked(observation);
  return wasTold && userAccepted(observation, "restore-archive") ? {} : acceptedBefore(observation);
}

/**
 * Blocks a save after a partial loss. The new archive would lack the lost data, and it would eventually displace any
 * older archive that still has it.
 */
export const nothingLostSince: Gate = (observation) => {
  const ledger = ledgerOf(observation);
  const loss = ledger && partLossOf(observation, ledger);
  if (!loss) return undefined;
  const { archive } = ledger;
  const back = archive
    ? `to stop all members, restore ${contentOf(archive)}, and lose what they hold now: ${acceptCommand(observation, "restore-archive")}; or, `
    : "";
  return {
    check: "StatePartlyLost",
    observed: `some jobs or data ${loss.certain ? "are" : "may be"} lost: ${loss.says}`,
    needed: `your decision, before ${archive ? `a new archive takes the place of archive ${archive.generation}` : "anything is saved"}`,
    remedy: `${back}to keep what the members hold, cancel damaged jobs, submit missing ones again, then let the operator go on: ${acceptCommand(observation, "acknowledge-loss")}`,
    accepts: archive ? ["restore-archive", "acknowledge-loss"] : ["acknowledge-loss"],
  };
};

/**
 * Reports a partial loss in the status without blocking anything, until the user acknowledges it or all members have
 * been replaced.
 */
export const toldLoss: Gate = (observation) => {
  const ledger = ledgerOf(observation);
  const vanished = (ledger?.jobs?.vanished ?? []).map(nameAndId).join(", ");
  const jobs =
    vanished === ""
      ? undefined
      : { certain: true, says: `these jobs are gone, although they were not cancelled: ${vanished}` };
  const partLost = ledger?.partLost ?? jobs ?? ledger?.earlierLoss;
  if (!partLost) return undefined;
  return {
    check: "StatePartlyLost",
    observed: `some jobs or data ${partLost.certain ? "are" : "may be"} lost: ${partLost.says}`,
    needed: "your check of the jobs; the cluster keeps working meanwhile",
    remedy: `cancel jobs that the condition JobsHealthy calls damaged, submit missing ones again; then, to end this message (the command deletes nothing): ${acceptCommand(observation, "acknowledge-loss")}`,
    accepts: ["acknowledge-loss"],
  };
};

/**
 * Like `noLossSinceArchive`, for use during a stop, when jobs that the engine no longer lists have not been recorded
 * yet.
 */
export const noJobLost: Gate = (observation) => {
  const ledger = ledgerOf(observation);
  const missing = ledger?.archive ? missingJobs(observation, ledger).map(nameAndId) : [];
  if (missing.length === 0) return nothingLostSince(observation);
  return {
    check: "StatePartlyLost",
    observed: `jobs disappeared during the stop, although they were not cancelled: ${missing.join(", ")}`,
    needed: "all jobs that there were when it began",
    remedy: "wait: the cluster goes on, and status then says what you can do",
  };
};
