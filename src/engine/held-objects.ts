import type { readMetricsBlob } from "./metrics-blob.ts";

/** A distributed object, other than a map, that holds state. */
export interface HeldObject {
  /** The engine's service name for this kind of object, such as `hz:impl:queueService`. */
  readonly service: string;
  readonly name: string;
  /** The number of entries, items or tasks, or the value of a counter. Undefined if the engine does not report it. */
  readonly amount: number | undefined;
}

type Measurements = ReturnType<typeof readMetricsBlob>;

interface Figure {
  readonly service: string;
  /**
   * Whether each metric is added to the amount (1), is subtracted from it (-1), or only shows that the object exists
   * (0).
   */
  readonly metrics: Readonly<Record<string, 1 | -1 | 0>>;
  /** True if every member that has the object reports the same value. False if each member reports its own share. */
  readonly same: boolean;
}

const partly = (service: string, metrics: Figure["metrics"]): Figure => ({ service, metrics, same: false });
const wholly = (service: string, metrics: Figure["metrics"]): Figure => ({ service, metrics, same: true });

/**
 * Rules by the prefix of the engine's metrics. Metrics are the only way to discover the structures of the CP subsystem.
 */
const figures: Readonly<Record<string, Figure>> = {
  queue: partly("hz:impl:queueService", { ownedItemCount: 1 }),
  multiMap: partly("hz:impl:multiMapService", { ownedEntryCount: 1 }),
  replicatedMap: partly("hz:impl:replicatedMapService", { ownedEntryCount: 1 }),
  cache: partly("hz:impl:cacheService", { ownedEntryCount: 1 }),
  durableExecutor: partly("hz:impl:durableExecutorService", { pending: 1, started: 1, completed: -1 }),
  pnCounter: wholly("hz:impl:PNCounterService", { value: 1 }),
  "cp.atomiclong": wholly("hz:raft:atomicLongService", { value: 1 }),
  "cp.atomicref": wholly("hz:raft:atomicRefService", { dummy: 0 }),
  "cp.countdownlatch": wholly("hz:raft:countDownLatchService", { remaining: 1 }),
  "cp.lock": wholly("hz:raft:lockService", { lockCount: 1 }),
  "cp.semaphore": wholly("hz:raft:semaphoreService", { available: 1 }),
};

/** The names of all metrics that `measuredObjects` reads. */
export const metricsOfObjects: readonly string[] = Object.values(figures).flatMap(({ metrics }) =>
  Object.keys(metrics),
);

/** @param members the measurements of each member */
export function measuredObjects(members: readonly Measurements[]): HeldObject[] {
  const found = new Map<string, HeldObject>();
  for (const measurements of members) {
    const seen = new Set<string>();
    for (const { prefix, metric, subject, value, tags } of measurements) {
      const figure = figures[prefix];
      const sign = figure?.metrics[metric];
      if (!figure || sign === undefined) continue;
      // For a CP subsystem structure, the subject is the name followed by the group, so prefer the name tag.
      const own = { service: figure.service, name: plainName(tags.get("name") ?? subject) };
      const key = keyOf(own);
      const before = figure.same && !seen.has(key) ? 0 : (found.get(key)?.amount ?? 0);
      seen.add(key);
      found.set(key, { ...own, amount: sign === 0 ? undefined : before + sign * value });
    }
  }
  return [...found.values()];
}

/** Returns the name as clients write it. The engine lists the cache `sessions` as `/hz/sessions`. */
export function plainName(name: string): string {
  return name.replace(/^\/hz\//, "");
}

export function keyOf({ service, name }: Pick<HeldObject, "service" | "name">): string {
  return `${service} ${name}`;
}
