import { lastGoodCopy } from "../../ledger/loss-record.ts";
import { lastPartialRollback } from "../../model/archive/last-partial-rollback.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";

/** Describes the last rollback of a map or a JetJob, if the copy that the volume or the bucket would return is older. */
export function describeUndoneRollback(context: ClusterContext): string | undefined {
  const { ledger, cluster } = context;
  const rollback = lastPartialRollback(context);
  if (!rollback) return undefined;
  const { part, name, at } = rollback;
  // A restore of the whole cluster has replaced that state again.
  if (Date.parse(ledger?.restored?.at ?? "") > Date.parse(at)) return undefined;
  const copies = [lastGoodCopy(ledger), cluster.spec.backup?.to && ledger?.inBucket];
  if (!copies.some((copy) => copy && Date.parse(copy.at) < Date.parse(at))) return undefined;
  const what = part === "map" ? `the restore of the map "${name}"` : `the start of JetJob ${name} from spec.startFrom`;
  return `The copy for a recovery is older than ${what} at ${at}, and can undo it.`;
}
