import { connectedMemberCount, majorityAlone } from "../cluster-health.ts";
import { fitsAfterRestore } from "../data-fits-in-memory.ts";
import type { Gate } from "../gates.ts";
import { passes } from "../gates.ts";
import { desiredProtectionMet } from "../split-brain-minimum-size.ts";
import { highestQuorum } from "./enough-members-for-archived-jobs.ts";

/**
 * Returns a gate that passes if `complete` does, or if the archive can be restored without the pods that cannot start.
 * Those join later as new members.
 */
export function orRestorableMajority(complete: Gate): Gate {
  return (context) => {
    const blocker = complete(context);
    const { operation, archive, quorumBase } = context.ledger ?? {};
    if (!blocker || !archive || operation?.kind !== "Start" || operation.archive === undefined) return blocker;
    // The end of a start at a smaller size lowers the quorum base, which only a complete view may do.
    if (quorumBase !== operation.to || !passes(context, majorityAlone)) return blocker;
    const present = connectedMemberCount(context);
    const quorum = operation.asSnapshots ? 0 : Math.min(highestQuorum(archive), operation.mostQuorum ?? operation.to);
    const shortage =
      quorum > present
        ? `a job needs ${quorum} members`
        : (desiredProtectionMet(present)(context) ?? fitsAfterRestore(context, archive, present))?.observed;
    return shortage === undefined
      ? undefined
      : { ...blocker, needed: `more than ${present} members, because ${shortage}` };
  };
}
