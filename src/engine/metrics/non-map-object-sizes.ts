/** Derives the sizes of queues, caches, counters and the other non-map objects from the members' metrics. */

import type { readMetricsBlob } from "./decode-metrics-blob.ts";

/** A distributed object, other than a map, that holds state. */
export interface StatefulObject {
  /** The engine's service name for this kind of object, such as `hz:impl:queueService`. */
  readonly service: string;
  readonly name: string;
  /** The number of entries, items or tasks, or the value of a counter. Undefined if the engine does not report it. */
  readonly amount: number | undefined;
}

type Measurements = ReturnType<typeof readMetricsBlob>;

interface AmountRule {
  readonly service: string;
  /**
   * Whether each metric is added to the amount (1), is subtracted from it (-1), or only shows that the object exists
   * (0).
   */
  readonly metrics: Readonly<Record<string, 1 | -1 | 0>>;
  /** True if every member that has the object reports the same value. False if each member reports its own share. */
  readonly isSameOnAllMembers: boolean;
}

const summedAcrossMembers = (service: string, metrics: AmountRule["metrics"]): AmountRule => ({
  service,
  metrics,
  isSameOnAllMembers: false,
});
const sameOnAllMembers = (service: string, metrics: AmountRule["metrics"]): AmountRule => ({
  service,
  metrics,
  isSameOnAllMembers: true,
});

/**
 * How to compute an object's amount, keyed by the prefix that the engine's metrics have for that kind of object.
 * Metrics are the only way to discover the structures of the CP subsystem.
 */
const amountRules: Readonly<Record<string, AmountRule>> = {
  queue: summedAcrossMembers("hz:impl:queueService", { ownedItemCount: 1 }),
  multiMap: summedAcrossMembers("hz:impl:multiMapService", { ownedEntryCount: 1 }),
  replicatedMap: summedAcrossMembers("hz:impl:replicatedMapService", { ownedEntryCount: 1 }),
  cache: summedAcrossMembers("hz:impl:cacheService", { ownedEntryCount: 1 }),
  durableExecutor: summedAcrossMembers("hz:impl:durableExecutorService", { pending: 1, started: 1, completed: -1 }),
  pnCounter: sameOnAllMembers("hz:impl:PNCounterService", { value: 1 }),
  "cp.atomiclong": sameOnAllMembers("hz:raft:atomicLongService", { value: 1 }),
  "cp.atomicref": sameOnAllMembers("hz:raft:atomicRefService", { dummy: 0 }),
  "cp.countdownlatch": sameOnAllMembers("hz:raft:countDownLatchService", { remaining: 1 }),
  "cp.lock": sameOnAllMembers("hz:raft:lockService", { lockCount: 1 }),
  "cp.semaphore": sameOnAllMembers("hz:raft:semaphoreService", { available: 1 }),
};

/** The names of all metrics that `measuredObjects` reads. */
export const objectMetricNames: readonly string[] = Object.values(amountRules).flatMap(({ metrics }) =>
  Object.keys(metrics),
);

/** @param members the measurements of each member */
export function measuredObjects(members: readonly Measurements[]): StatefulObject[] {
  const found = new Map<string, StatefulObject>();
  for (const measurements of members) {
    const seen = new Set<string>();
    for (const { prefix, metric, subject, value, tags } of measurements) {
      const rule = amountRules[prefix];
      const sign = rule?.metrics[metric];
      if (!rule || sign === undefined) continue;
      // For a CP subsystem structure, the subject is the name followed by the group, so prefer the name tag.
      const own = { service: rule.service, name: clientFacingName(tags.get("name") ?? subject) };
      const key = objectKey(own);
      const before = rule.isSameOnAllMembers && !seen.has(key) ? 0 : (found.get(key)?.amount ?? 0);
      seen.add(key);
      found.set(key, { ...own, amount: sign === 0 ? undefined : before + sign * value });
    }
  }
  return [...found.values()];
}

/** Returns the name as clients write it. The engine lists the cache `sessions` as `/hz/sessions`. */
export function clientFacingName(name: string): string {
  return name.replace(/^\/hz\//, "");
}

export function objectKey({ service, name }: Pick<StatefulObject, "service" | "name">): string {
  return `${service} ${name}`;
}
