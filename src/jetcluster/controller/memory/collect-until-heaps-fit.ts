import type { CollectionKind, HeapClient } from "../../../engine/metrics/heap-client.ts";
import type { HeapSample } from "../../../hazelcast/heap-sample.ts";
import { unexplainedBytes } from "../../core/model/memory/estimate-memory-usage.ts";
import type { MemoryRequest } from "./memory-request.ts";

export interface Sampled {
  readonly name: string;
  readonly sample: HeapSample;
  /** Set if the whole used heap counts as data. Otherwise it is only an upper bound. */
  readonly isAllData?: boolean;
}

interface Heaps {
  readonly sampled: readonly Sampled[];
  /** Whether there is room even if all that these heaps contain is data. */
  readonly fits: (heaps: readonly Sampled[]) => boolean;
}

/**
 * Collects garbage only until the heaps fit. Collections with short pauses come first. Full ones follow on one member at
 * a time, beginning with the member that may have the most garbage.
 */
export async function collectUntilHeapsFit(
  client: HeapClient,
  { members, change }: MemoryRequest,
  { sampled, fits }: Heaps,
  signal: AbortSignal,
): Promise<readonly Sampled[]> {
  const collect = async (heap: Sampled, kind: CollectionKind): Promise<Sampled> => {
    const member = members.find(({ name }) => name === heap.name);
    const answer = member && (await client.sampleWithoutGarbage(member.target, signal, kind));
    if (answer?.known) return answer.value ? { ...heap, sample: answer.value, isAllData: kind === "full" } : heap;
    // A collection that does not finish suggests a full heap, so a change then has to fit together with the garbage.
    return { ...heap, isAllData: kind === "full" && answer?.why === "NoAnswer" && change !== undefined };
  };
  let heaps = sampled;
  for (const kind of ["young", "concurrent"] as const) {
    heaps = await Promise.all(heaps.map((heap) => collect(heap, kind)));
    if (fits(heaps)) return heaps;
  }
  for (const heap of heaps.toSorted((a, b) => unexplainedBytes(b.sample) - unexplainedBytes(a.sample))) {
    heaps = heaps.with(heaps.indexOf(heap), await collect(heap, "full"));
    if (fits(heaps)) break;
  }
  return heaps;
}
