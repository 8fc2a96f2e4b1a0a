import { uncheckedKinds } from "../../api/jetcluster/unchecked-kinds.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { isInternal } from "../../hazelcast/data-structure-config.ts";
import type { OmittedItem } from "../cluster/select-archive-contents.ts";
import { awaitStopReport, slowMaps } from "./drain-write-behind-queues.ts";

export const interceptorsKind = "interceptors";

/** A save may have a deadline, and the agents have had the time of the whole copy. */
const reportTimeoutMillis = 1_000;

/** Lists the locks, interceptors, tasks and queued writes of a PASSIVE cluster. Call it after the copy, during which they can finish. */
export async function listUnfinishedWork(maps: ClusterMaps, signal: AbortSignal): Promise<OmittedItem[]> {
  const report = await awaitStopReport(maps, { timeoutMillis: reportTimeoutMillis, signal });
  const queued = report ? [...report.queued.keys()] : (await slowMaps(maps)).map(({ name }) => name);
  const items = (kind: string, names: readonly string[], reason: string) =>
    names.filter((name) => !isInternal(name)).map((name) => ({ kind, name, reason }));
  return [
    ...items(uncheckedKinds.writes, queued, "its write-behind queue is left to the shutdown of the members"),
    ...items("locks", report?.locked ?? [], "locks end with the members"),
    ...items(interceptorsKind, report?.intercepted ?? [], "interceptors end with the members, so add them again"),
    ...items("executor tasks", report?.executing ?? [], "unfinished tasks end with the members"),
  ];
}
