import { lastGoodCopy } from "../../ledger/loss-record.ts";
import { lastPartialRollback } from "../../model/archive/last-partial-rollback.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";

/** Describes the last rollback of a map or a JetJob, if the copy that the volume or the bucket would return is older. */
export function describeUndoneRollback(context: ClusterContext): string | undefined {
  const { ledger, cluster } = context;
  const rollback = lastPartialRollback(context);
  if (!rollback) return undefined;
  const { part, name, at } = rollback;
  const restored = Date.parse(ledger?.restored?.at ?? "") > Date.parse(at) ? ledger?.restored : undefined;
  // The user has chosen another state for the whole cluster since.
  if (restored && !restored.automatic) return undefined;
  const copies = [lastGoodCopy(ledger), cluster.spec.backup?.to && ledger?.inBucket];
  if (!copies.some((copy) => copy && Date.parse(copy.at) < Date.parse(at))) return undefined;
  const what = part === "map" ? `the restore of the map "${name}"` : `the start of JetJob ${name} from spec.startFrom`;
  if (restored && Date.parse(restored.stateAt) < Date.parse(at))
    return `The cluster was restored to a state from before ${what} at ${at}, so repeat that if you still need it.`;
  return `The copy for a recovery is older than ${what} at ${at}, and can undo it.`;
}
