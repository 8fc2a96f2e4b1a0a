/** Finds the data that is hardest to migrate, because the engine serializes all of it into one buffer. */

import { statusLimit } from "../../../../api/common/validation-limits.ts";
import type { MemoryUsage } from "../../../../api/jetcluster/memory-status.ts";
import { bufferReserveShare } from "../../../../hazelcast/heap-capacity.ts";
import {
  type CollectionSize,
  type HeapSample,
  type MigrationUnit,
  maxUnsizedItemBytes,
} from "../../../../hazelcast/heap-sample.ts";
import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";

/** The buffer grows by doubling, to at most twice the data, and is then copied once more. */
const buffersPerUnit = 3;

const collectionKinds = ["queue", "list", "set", "ringbuffer"];

/** Whether a structure of this kind lies in a single partition. */
export const isCollection = ({ kind }: Pick<MigrationUnit, "kind">) => collectionKinds.includes(kind);

/** @returns undefined if the buffers fit in the part of the heap that every change leaves free */
export function largestUnit(
  unitsByMember: readonly (readonly MigrationUnit[])[],
  heapBytes: number,
): MemoryUsage["largestUnit"] {
  const [worst] = unitsByMember.flatMap(withBuffers).sort((a, b) => b.bufferBytes - a.bufferBytes);
  return worst && worst.bufferBytes > heapBytes * bufferReserveShare ? worst : undefined;
}

/** A member sends several partitions at once, so a copy of each of its other collections can be in transit too. */
function withBuffers(units: readonly MigrationUnit[]): NonNullable<MemoryUsage["largestUnit"]>[] {
  const [largest, ...others] = units.toSorted((a, b) => b.bytes - a.bytes);
  if (!largest) return [];
  const inTransit = others.filter(isCollection).reduce((total, { bytes }) => total + bytes, 0);
  return [
    {
      kind: truncateText(largest.kind, statusLimit.name),
      name: truncateText(largest.name, statusLimit.name),
      bytes: Math.round(largest.bytes),
      bufferBytes: Math.round(buffersPerUnit * largest.bytes + inTransit),
    },
  ];
}

/**
 * A collection of unknown size is taken to be what one member holds beyond the others.
 * @param uncounted the live data without statistics, of each member
 */
export function inferCollections(
  collections: readonly CollectionSize[],
  uncounted: readonly number[],
): MigrationUnit[] {
  const common = uncounted.length > 2 ? Math.min(...uncounted) : 0;
  const excess = Math.max(...uncounted) - common - Math.max(0, ...collections.map(({ bytes = 0 }) => bytes));
  return collections.map(({ kind, name, items, bytes }) => ({
    kind,
    name,
    bytes: bytes ?? Math.max(0, Math.min(excess, items * maxUnsizedItemBytes)),
  }));
}

/** Hazelcast 5 sends a map's partition in chunks of this size by default. */
const chunkBytes = 250 * 1024 * 1024;

/** A member that owns several times as much of a map as any other has a hot partition. Zones explain up to twice as much. */
export function inferHotPartitions(samples: readonly HeapSample[]): MigrationUnit[] {
  // Members report a snapshot at different stages of its progress.
  const owned = samples.flatMap(({ maps }) =>
    maps.filter(({ role, name }) => role === "Owner" && !name.startsWith("__jet.")),
  );
  return [...Map.groupBy(owned, ({ name }) => name)].flatMap(([name, parts]) => {
    const [most = 0, next = 0] = parts.map(({ bytes }) => bytes).sort((a, b) => b - a);
    return samples.length > 1 && most > 3 * next
      ? [{ kind: "map", name, bytes: Math.min(chunkBytes, most - next) }]
      : [];
  });
}
