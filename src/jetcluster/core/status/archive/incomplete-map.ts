import { shellQuote } from "../../../../lib/shell-quote.ts";
import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import { isMapIncomplete, loaderOf, type MapRestore } from "../../ledger/map-restore-record.ts";
import { accepting } from "../../messages/common-remedies.ts";
import { currentMapRestores, mayAcknowledgeMaps } from "../../model/archive/current-map-restores.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import type { Blocker } from "../../plan/step/step.ts";

/** Describes the newest restore that has left its map incomplete, because its Job may keep the others from being repeated. */
export function describeIncompleteMap(
  context: ClusterContext,
): (Omit<Blocker, "check"> & { readonly map: string }) | undefined {
  const records = currentMapRestores(context).filter(isMapIncomplete);
  const newest = records.at(-1);
  if (!newest) return undefined;
  const { name, namespace } = context.cluster.metadata;
  const { target, source } = newest;
  const { cause, accept } = causeAndAcceptance(context, newest);
  const others = [...new Set(records.map((record) => record.target))].filter((map) => map !== target);
  const also = others.length > 0 ? `; the same holds for ${others.map((map) => `"${map}"`).join(", ")}` : "";
  const flags = [`--map=${source.name}`, ...(target === source.name ? [] : [`--as=${target}`]), "--replace"];
  const repeat = `kubectl jet backup restore ${name} -n ${namespace} ${[source.id, ...flags].map(shellQuote).join(" ")}`;
  const loader = loaderOf(newest);
  return {
    map: target,
    observed: `The map "${target}" may be incomplete, also in new backups, because its restore failed: ${cause}${also}`,
    needed: "a complete map",
    remedies: [
      loader
        ? { action: `let the JetJob ${loader.name} finish its load, with the map in spec.startFrom.copy.maps` }
        : { action: "repeat the restore, with any --bucket-of that you used", command: repeat },
      ...(accept ? [accept] : []),
    ],
    ...(loader && { note: "only that JetJob waits for the map, so other jobs and clients can read it as it is" }),
  };
}

function causeAndAcceptance(context: ClusterContext, { state, since }: MapRestore) {
  const action = "accept the map as it is";
  const job = context.archive?.partialRestore;
  if (state === "Failed" && job) {
    const accept = { action, command: `kubectl delete job -n ${context.cluster.metadata.namespace} ${job.name}` };
    return { cause: truncateText((job.pod && job.problem) || "its pod is gone", 200), accept };
  }
  const accept = mayAcknowledgeMaps(context.ledger) ? accepting(context, "acknowledge-loss", action) : undefined;
  return { cause: `it began at ${since} and was interrupted`, accept };
}
