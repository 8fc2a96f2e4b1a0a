import type { JetClusterStatus } from "../api/jetcluster/jet-cluster.ts";
import { formatShortSize } from "../lib/format-numbers.ts";

/** Describes a member's heap use, such as `42% of 365 MB`. Returns undefined if it has not been measured. */
export function describeMemberHeap(memory: JetClusterStatus["memory"], pod: string): string | undefined {
  const heap = memory?.members.find(({ name }) => name === pod);
  return heap && `${Math.round((100 * heap.usedBytes) / heap.heapBytes)}% of ${formatShortSize(heap.heapBytes)}`;
}
