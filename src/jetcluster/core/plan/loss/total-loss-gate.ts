import { usesArchive } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { formatCount } from "../../../../lib/format.ts";
import type { Archive } from "../../ledger/archive-schema.ts";
import { nameAndId } from "../../model/jobs/jobs.ts";
import { findLoss } from "../../model/loss/losses.ts";
import { acceptCommand } from "../../model/spec/acceptance.ts";
import type { Gate } from "../checks/gates.ts";

/**
 * Blocks all changes to a cluster that has lost its state with all its members, until the user acknowledges the loss.
 */
export const noTotalLoss: Gate = (context) => {
  const lost = findLoss(context, "Total");
  if (!lost) return undefined;
  const jobs = lost.jobs.length > 0 ? `; jobs that ran: ${lost.jobs.join(", ")}` : "";
  const archive = usesArchive(context) ? context.ledger?.archive : undefined;
  const acknowledgeRemedy = `submit the jobs again; then, to confirm the loss and let the operator continue: ${acceptCommand(context, "acknowledge-loss")}`;
  return {
    check: "StateLost",
    observed:
      lost.deletedAt === undefined
        ? `all members were replaced at once (seen ${lost.at}), so all jobs and data in their memory are lost${jobs}`
        : `the JetCluster that had this name was deleted before its state could be saved (${lost.deletedAt}), so its jobs and data are lost${jobs}`,
    needed: archive
      ? "your decision whether to restore the saved state"
      : "your confirmation, before the operator changes anything",
    remedy: archive
      ? `to stop all members, restore ${describeArchiveContents(archive)}, and lose what was written since the loss: ${acceptCommand(context, "restore-archive")}; or, to continue without it, ${acknowledgeRemedy}`
      : acknowledgeRemedy,
    accepts: archive ? ["restore-archive", "acknowledge-loss"] : ["acknowledge-loss"],
  };
};

/** Limits the job names in a remedy, so that the commands next to them still fit into the status. */
const maxJobNames = 10;

/** Describes the contents of an archive for use in a remedy. */
export function describeArchiveContents({ generation, at, jobs, live }: Archive): string {
  if (live) {
    const some = (live.names ?? []).slice(0, maxJobNames).join(", ");
    const named = some === "" ? "" : ` (${some}${live.jobs > maxJobNames ? " …" : ""})`;
    return `backup ${generation}, copied ${at}, with ${formatCount(live.jobs, "job")}${named}`;
  }
  const names = jobs.slice(0, maxJobNames).map(nameAndId).join(", ");
  const more = jobs.length > maxJobNames ? ` and ${jobs.length - maxJobNames} more` : "";
  return `archive ${generation}, saved ${at}, ${names === "" ? "without jobs" : `with the jobs ${names}${more}`}`;
}
