import { usesArchive } from "../../api/lossless-restart.ts";
import { acceptCommand } from "../evidence/accept.ts";
import { countText } from "../evidence/amounts.ts";
import { nameAndId } from "../evidence/jobs.ts";
import type { Archive } from "../ledger.ts";
import { ledgerOf } from "./evidence.ts";
import type { Gate } from "./gates.ts";

/**
 * Blocks all changes to a cluster that has lost its state with all its members, until the user acknowledges the loss.
 */
export const stateKept: Gate = (observation) => {
  const ledger = ledgerOf(observation);
  const lost = ledger?.stateLost;
  if (!lost) return undefined;
  const jobs = lost.jobs.length > 0 ? `; jobs that ran: ${lost.jobs.join(", ")}` : "";
  const archive = usesArchive(observation) ? ledger.archive : undefined;
  const without = `submit the jobs again; then, to confirm the loss and let the operator go on: ${acceptCommand(observation, "acknowledge-loss")}`;
  return {
    check: "StateLost",
    observed:
      lost.deletedAt === undefined
        ? `all members were replaced at once (seen ${lost.at}), so all jobs and data in their memory are lost${jobs}`
        : `the JetCluster that had this name was deleted before its state could be saved (${lost.deletedAt}), so its jobs and data are lost${jobs}`,
    needed: archive
      ? "your decision what the cluster goes on with"
      : "your confirmation, before the operator changes anything",
    remedy: archive
      ? `to stop all members, restore ${contentOf(archive)}, and lose what was written since the loss: ${acceptCommand(observation, "restore-archive")}; or, to do without it, ${without}`
      : without,
    accepts: archive ? ["restore-archive", "acknowledge-loss"] : ["acknowledge-loss"],
  };
};

/** Limits the job names in a remedy, so that the commands next to them still fit into the status. */
const namedAtMost = 10;

/** Describes the contents of an archive for use in a remedy. */
export function contentOf({ generation, at, jobs, live }: Archive): string {
  if (live) {
    const some = (live.names ?? []).slice(0, namedAtMost).join(", ");
    const named = some === "" ? "" : ` (${some}${live.jobs > namedAtMost ? " …" : ""})`;
    return `backup ${generation}, copied ${at}, with ${countText(live.jobs, "job")}${named}`;
  }
  const names = jobs.slice(0, namedAtMost).map(nameAndId).join(", ");
  const more = jobs.length > namedAtMost ? ` and ${jobs.length - namedAtMost} more` : "";
  return `archive ${generation}, saved ${at}, ${names === "" ? "without jobs" : `with the jobs ${names}${more}`}`;
}
