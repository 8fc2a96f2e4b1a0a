/**
 * Looks for OutOfMemoryErrors while partitions migrate. The heaps are not measured then, and a migration that does not
 * fit in the heap is retried without end.
 */

import type { HeapClient } from "../../../engine/metrics/heap-client.ts";
import type { HeapSample } from "../../../hazelcast/heap-sample.ts";
import { largestUnit } from "../../core/model/memory/largest-migration-unit.ts";
import type { OutOfMemoryReport } from "../../core/model/memory/memory-facts.ts";
import type { MemoryRequest } from "./memory-request.ts";

/** Long enough for the alert on MemorySafe to fire. */
const reportedForMillis = 30 * 60_000;

/** Members that do not respond keep their previous report. */
export async function readOutOfMemoryErrors(
  client: HeapClient,
  members: MemoryRequest["migrating"],
  previous: readonly OutOfMemoryReport[],
  signal: AbortSignal,
): Promise<OutOfMemoryReport[]> {
  const reports = members.map(async ({ name, target }) => {
    const answer = await client.sample(target, signal);
    if (!answer.known || !answer.value) return previous.filter(({ pod }) => pod === name);
    return outOfMemoryReports([{ name, sample: answer.value }]);
  });
  return (await Promise.all(reports)).flat();
}

export function outOfMemoryReports(sampled: readonly { name: string; sample: HeapSample }[]): OutOfMemoryReport[] {
  return sampled.flatMap(
    ({ name, sample: { outOfMemoryAgeMillis = Number.POSITIVE_INFINITY, units = [], maxBytes } }) => {
      if (outOfMemoryAgeMillis > reportedForMillis) return [];
      const unit = largestUnit([units], maxBytes);
      return [{ pod: name, ...(unit && { unit: { kind: unit.kind, name: unit.name } }) }];
    },
  );
}
