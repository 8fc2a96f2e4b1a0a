import { roundUpToOdd } from "../../../../../hazelcast/majority-arithmetic.ts";
import type { Archive } from "../../../ledger/archive-record-schema.ts";
import type { LedgerContext } from "../../../model/cluster-context.ts";
import { isOtherMinorVersion } from "../../../model/spec/compare-minor-versions.ts";
import type { Blocker } from "../../step/step.ts";
import { fitsAfterRestore } from "../data-fits-in-memory.ts";
import type { Gate } from "../gates.ts";
import { desiredProtectionMet } from "../split-brain-minimum-size.ts";
import { archiveStaysReadable } from "../upgrade/config-keeps-state-readable.ts";
import { versionAccepted } from "../upgrade/minor-version-compatible.ts";
import { enoughMembersForArchive, highestQuorum, sizeForRestore } from "./enough-members-for-archived-jobs.ts";

/**
 * Decides whether a copy can be restored into the cluster that the spec describes. Every start from a copy must pass this,
 * and a restore that replaces running members must pass it before they are stopped.
 * @returns the blocker, and the edit of the spec that resolves it
 */
export function whyCopyDoesNotFit(
  context: LedgerContext,
  archive: Archive,
  size = sizeForRestore(context, archive) || context.replicas,
): { blocker: Blocker; edit: string } | undefined {
  const checks: [Gate<LedgerContext> | false, string][] = [
    [versionAccepted(archive), "choose a copy of this version"],
    [archiveStaysReadable(archive), "return to the serialization settings of the copy"],
    // Another minor version restores no job, so no quorum applies.
    [
      !isOtherMinorVersion(context, archive) && enoughMembersForArchive(archive, size),
      `set spec.replicas to ${roundUpToOdd(highestQuorum(archive))} or more`,
    ],
    [() => fitsAfterRestore(context, archive, size), "raise spec.resources.limits.memory or spec.replicas"],
    // A cluster that has run at this size uses no data structure that needs more members.
    [size !== context.ledger.formedSize && desiredProtectionMet(size), "raise spec.replicas"],
  ];
  for (const [gate, edit] of checks) {
    const blocker = gate === false ? undefined : gate(context);
    if (blocker) return { blocker, edit };
  }
  return undefined;
}
