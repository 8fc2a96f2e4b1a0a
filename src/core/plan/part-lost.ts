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
 * More members than there are backups went at once while others lived on: the cluster keeps its name and id, and a part of
 * what it held is gone. What is known of that since the newest archive was saved: the next one would be a worse one.
 */
export interface PartLoss {
  /** The engine itself misses something. Else only members were missing: those that shut down first took nothing along. */
  readonly certain: boolean;
  readonly says: string;
}

/**
 * What holds up a save. Where there is no archive that a worse one could replace, only what is certain does: what a copy lacked
 * twice, and a member that came back while PASSIVE.
 */
export function partLossOf(observation: Observation, ledger: Ledger): PartLoss | undefined {
  const { archive, stateLost, stopped, operation, jobs, partLost } = ledger;
  const over = stopped || operation?.step === "Halting";
  if (over || !usesArchive(observation)) return undefined;
  if (!archive) return partLost?.certain ? partLost : undefined;
  if (stateLost) return undefined;
  const gone = (jobs?.vanished ?? []).filter(({ at }) => Date.parse(at) > Date.parse(archive.at)).map(nameAndId);
  const damaged = unfinishedJobs(observation).filter(isDamaged).map(nameAndId);
  // A backup that was begun after it lacks the same.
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
 * As `acceptedBefore`, for news of a loss. Who has accepted to go back to the archive for what was missed until then goes back from
 * this, too: the archive is being read meanwhile, and the engine tells of a loss little by little.
 */
export function acceptedBeforeNews(observation: Observation, { partLost, jobs }: Ledger) {
  const wasTold = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0 || isBeingChecked(observation);
  return wasTold && userAccepted(observation, "restore-archive") ? {} : acceptedBefore(observation);
}

/** What would be saved now lacks what was lost, and in time pushes the archive out that still has it, where there is one. */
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

/** Holds up nothing: told in status until somebody has taken note, or all members are others. */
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

/** As `nothingLostSince`, in the middle of a stop: nobody has noted yet which jobs the engine lists no more. */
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
