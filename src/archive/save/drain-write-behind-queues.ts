/**
 * Makes sure that write-behind MapStores have written their queues before the members stop. Such maps are not archived,
 * and Hazelcast discards a queue that it cannot write during shutdown.
 */
import { setTimeout as pause } from "node:timers/promises";
import { type ClusterMaps, mapService } from "../../engine/maps/client.ts";
import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";

/** A stop waits this long beyond the write delay for a queue that does not get shorter. */
export const defaultDrainTimeoutMillis = 30_000;
/** Jobs and clients would be paused for too long if the stop waited for a longer write delay. */
const maxAwaitedDelayMillis = 60_000;
const pollMillis = 500;

export interface WriteBehindOptions {
  readonly timeoutMillis: number;
  /**
   * Whether to keep waiting for as long as a queue gets shorter. The deletion of a JetCluster must not spend its
   * timeout on a slow store.
   */
  readonly awaitsProgress: boolean;
  readonly signal: AbortSignal;
}

/**
 * The number of unwritten entries by map name. It is 0 where Hazelcast does not report the number, and `Unknown` where
 * the only measurement may predate the last write.
 */
export type Unwritten = ReadonlyMap<string, number | "Unknown">;

interface WriteBehindMap {
  readonly name: string;
  readonly delayMillis: number;
  /** Whether the stop can wait until the map's statistics show an empty queue. */
  readonly isAwaited: boolean;
}

async function writeBehindMaps(maps: ClusterMaps): Promise<WriteBehindMap[]> {
  const findConfig = createConfigLookup(await maps.configs());
  const found = (await maps.objects()).flatMap(({ service, name }) => {
    const { settings = {} } = (service === mapService && findConfig("map", name)) || {};
    const delayMillis = 1_000 * Number(settings["map-store/write-delay-seconds"] ?? 0);
    const isAwaited = delayMillis <= maxAwaitedDelayMillis && settings["statistics-enabled"] === "true";
    return delayMillis > 0 ? [{ name, delayMillis, isAwaited }] : [];
  });
  const lacksMetrics = found.length > 0 && (await maps.dirtyEntries()).collectedAt.includes(undefined);
  return lacksMetrics ? found.map((map) => ({ ...map, isAwaited: false })) : found;
}

/**
 * Flushes the maps whose queues the stop cannot wait for, because their write delay is too long or their queue length
 * is not reported. This must happen early, because a PASSIVE cluster rejects a flush. A successful flush shows that the
 * store works. Hazelcast writes the entries that arrive after the flush when the members shut down.
 */
export async function flushSlowMaps(maps: ClusterMaps, options: WriteBehindOptions): Promise<Unwritten> {
  const slow = (await writeBehindMaps(maps)).filter(({ isAwaited }) => !isAwaited);
  return await flush(maps, slow, options);
}

/** Waits for the queues of a quiesced cluster to drain. Returns the maps whose queues stopped getting shorter. */
export async function drainQueues(maps: ClusterMaps, options: WriteBehindOptions): Promise<Unwritten> {
  const all = await writeBehindMaps(maps);
  if (all.length === 0) return new Map();
  if ((await maps.state()) !== "PASSIVE") return await flush(maps, all, options);
  const awaited = all.filter(({ isAwaited }) => isAwaited);
  return awaited.length === 0 ? new Map() : await awaitEmptyQueues(maps, awaited, options);
}

async function flush(maps: ClusterMaps, chosen: readonly WriteBehindMap[], options: WriteBehindOptions) {
  const unwritten = new Map<string, number>();
  const queued = async (name: string) => (await maps.dirtyEntries()).entries.get(name) ?? 0;
  const timeoutMillis = options.awaitsProgress
    ? options.timeoutMillis
    : Math.ceil(options.timeoutMillis / chosen.length);
  for (const { name } of chosen) {
    let before = await queued(name);
    while (!(await maps.flush(name, timeoutMillis))) {
      const now = await queued(name);
      if (now >= before || !options.awaitsProgress) {
        unwritten.set(name, now);
        break;
      }
      before = now;
    }
  }
  return unwritten;
}

async function awaitEmptyQueues(maps: ClusterMaps, awaited: readonly WriteBehindMap[], options: WriteBehindOptions) {
  const limitMillis = Math.max(...awaited.map(({ delayMillis }) => delayMillis)) + options.timeoutMillis;
  // Members collect their metrics every few seconds, so the first ones may predate the last write.
  const { collectedAt: stale } = await maps.dirtyEntries();
  let shortest = Number.POSITIVE_INFINITY;
  let deadline = performance.now() + limitMillis;
  for (;;) {
    const { entries, collectedAt } = await maps.dirtyEntries();
    const unwritten = new Map(
      awaited.map(({ name }) => [name, entries.get(name) ?? 0] as const).filter(([, n]) => n > 0),
    );
    const total = [...unwritten.values()].reduce((sum, count) => sum + count, 0);
    const isFresh = collectedAt.every((at, member) => at !== undefined && at !== stale[member]);
    if (isFresh && total === 0) return unwritten;
    if (options.awaitsProgress && isFresh && total < shortest) {
      shortest = total;
      deadline = performance.now() + limitMillis;
    }
    if (performance.now() > deadline) {
      return isFresh
        ? unwritten
        : new Map(awaited.map(({ name }) => [name, unwritten.get(name) ?? "Unknown"] as const));
    }
    await pause(pollMillis, undefined, { signal: options.signal });
  }
}

/** @throws ArchiveRefusedError if any map has unwritten entries. */
export function requireAllWritten(unwritten: Unwritten): void {
  if (unwritten.size === 0) return;
  const maps = [...unwritten].map(([name, count]) =>
    count === "Unknown" ? `map ${name} may have entries` : `map ${name} has ${count === 0 ? "" : `${count} `}entries`,
  );
  const observed = `${maps.join(" and ")} that the write-behind MapStore has not written`;
  const remedy = [...unwritten.values()].includes("Unknown")
    ? "the members collected no new metrics in time; set metrics.collection-frequency-seconds in spec.config.hazelcast to 20 or less"
    : "check the store and the members' logs";
  throw new ArchiveRefusedError("UnwrittenEntries", observed, remedy);
}
