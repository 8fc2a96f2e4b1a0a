/** Guards the few reads that the client protocol cannot split, because a member that runs out of heap loses its data. */

import type { HeapSample } from "../../../hazelcast/heap-sample.ts";
import { formatShortSize } from "../../../lib/format-numbers.ts";
import type { MemberAddress } from "../../allowed-address-policy.ts";
import type { MemberTarget } from "../../jobs/client.ts";
import type { HeapClient } from "../../metrics/heap-client.ts";
import { NoAnswerError } from "../../protocol/errors.ts";

/** The request was not sent, because its response might not fit in the member's heap. */
export class ReadTooLargeError extends Error {}

/** The heap that a member needs for one response. */
export interface HeapNeed {
  readonly bytes: number;
  /**
   * True if `bytes` is a pessimistic guess at the size of objects that the member holds. Their copy is then taken to be
   * no larger than all that it holds outside of maps.
   */
  readonly isGuess?: boolean;
}

/** @throws ReadTooLargeError, NoAnswerError */
export type HeapCheck = (address: MemberAddress, need: HeapNeed) => Promise<void>;

/** A few ordinary batches need as much. */
export const negligibleBytes = 4 * 1024 * 1024;
/** The garbage collector needs the rest. */
const usableHeapFraction = 0.9;

export const refuseLargeReads: HeapCheck = async (_, { bytes }) => {
  if (bytes > negligibleBytes) throw new ReadTooLargeError("it cannot be read in batches");
};

/** A member that does not publish its metrics cannot be checked, and is read anyway. */
export function createHeapCheck(
  heaps: Omit<HeapClient, "collectionSizes">,
  clusterName: string,
  signal: AbortSignal,
): HeapCheck {
  const measure = async (method: keyof typeof heaps, member: MemberTarget) => {
    const answer = await heaps[method](member, signal);
    if (answer.known) return answer.value;
    if (answer.why === "Refused") return undefined;
    throw new NoAnswerError(`the heap of member ${member.address.host} cannot be measured: ${answer.reason}`);
  };
  return async (address, need) => {
    if (need.bytes <= negligibleBytes) return;
    const member = { address, clusterName };
    const withGarbage = await measure("sample", member);
    if (!withGarbage) return;
    // This sample is some seconds old, so it decides only if there is ample room.
    if (4 * need.bytes <= freeBytes(withGarbage)) return;
    const heap = (await measure("sampleWithoutGarbage", member)) ?? withGarbage;
    if (neededBytes(heap, need) <= freeBytes(heap)) return;
    const size = (bytes: number) => formatShortSize(Math.round(bytes));
    throw new ReadTooLargeError(
      `reading it may take ${size(neededBytes(heap, need))} on member ${address.host}, ` +
        `which can spare ${size(freeBytes(heap))} of its ${size(heap.maxBytes)} heap`,
    );
  };
}

function freeBytes({ maxBytes, usedBytes }: HeapSample): number {
  return Math.max(0, maxBytes * usableHeapFraction - usedBytes);
}

function neededBytes({ usedBytes, maps }: HeapSample, { bytes, isGuess }: HeapNeed): number {
  const mapBytes = maps.reduce((sum, map) => sum + map.bytes, 0);
  return isGuess ? Math.min(bytes, usedBytes - mapBytes) : bytes;
}
