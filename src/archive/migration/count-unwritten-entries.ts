import { setTimeout as pause } from "node:timers/promises";
import { uncheckedKinds } from "../../api/jetcluster/unchecked-kinds.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import type { OmittedItem } from "../cluster/select-archive-contents.ts";
import { writeBehindMaps } from "../save/drain-write-behind-queues.ts";

/** Members collect their metrics every five seconds by default. */
const timeoutMillis = 15_000;
const pollMillis = 500;

/**
 * Lists the write-behind queues of a source, without flushing them. Included maps count too, because the copy lacks
 * their queued deletions.
 */
export async function countUnwrittenEntries(cluster: OpenCluster): Promise<OmittedItem[]> {
  const found = await writeBehindMaps(cluster.maps);
  const isMeasured = found.some(({ hasStatistics }) => hasStatistics);
  const counts = isMeasured ? await nextCounts(cluster).catch(() => undefined) : undefined;
  return found.flatMap(({ name, hasStatistics }): OmittedItem[] => {
    if (!counts || !hasStatistics)
      return [{ kind: uncheckedKinds.writes, name, reason: "the source has no current metrics of its queue" }];
    const count = counts.get(name) ?? 0;
    const reason = "the source's MapStore has not written them yet";
    return count > 0 ? [{ kind: "unwritten entries", name: `${name} (${count})`, reason }] : [];
  });
}

/** The present metrics may predate the last write. */
async function nextCounts({ maps, signal }: OpenCluster): Promise<ReadonlyMap<string, number> | undefined> {
  const { collectedAt: stale } = await maps.dirtyEntries();
  const deadline = performance.now() + timeoutMillis;
  while (!stale.includes(undefined) && performance.now() < deadline) {
    await pause(pollMillis, undefined, { signal });
    const { entries, collectedAt } = await maps.dirtyEntries();
    if (collectedAt.every((at, member) => at !== undefined && at !== stale[member])) return entries;
  }
  return undefined;
}
