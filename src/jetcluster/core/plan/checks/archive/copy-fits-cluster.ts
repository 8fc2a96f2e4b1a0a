import { roundUpToOdd } from "../../../../../hazelcast/majority-arithmetic.ts";
import type { Archive } from "../../../ledger/archive-record-schema.ts";
import type { LedgerContext } from "../../../model/cluster-context.ts";
import { isOtherMinorVersion } from "../../../model/spec/compare-minor-versions.ts";
import type { Blocker } from "../../step/step.ts";
import { fitsAfterRestore } from "../data-fits-in-memory.ts";
import { enoughMembersForArchive, highestQuorum, sizeForRestore } from "./enough-members-for-archived-jobs.ts";

/**
 * Applies the quorum and memory checks of a start ahead of time, so that no member with data is stopped for a restore
 * that could not finish.
 * @returns the blocker, and the edit of the spec that resolves it
 */
export function whyCopyDoesNotFit(
  context: LedgerContext,
  archive: Archive,
): { blocker: Blocker; edit: string } | undefined {
  const size = sizeForRestore(context, archive) || context.replicas;
  // Another minor version restores no job, so no quorum applies.
  const tooFew = !isOtherMinorVersion(context, archive) && enoughMembersForArchive(archive, size)(context);
  if (tooFew) return { blocker: tooFew, edit: `set spec.replicas to ${roundUpToOdd(highestQuorum(archive))} or more` };
  const tooFull = fitsAfterRestore(context, archive, size);
  return tooFull && { blocker: tooFull, edit: "raise spec.resources.limits.memory or spec.replicas" };
}
