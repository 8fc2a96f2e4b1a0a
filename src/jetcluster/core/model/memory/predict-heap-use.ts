/** Predicts how full the fullest member's heap becomes when the data is spread over other members. */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { MemoryUsage } from "../../../../api/jetcluster/memory-status.ts";
import { bufferReserveShare, maxHeapShare, maxUnitBytes } from "../../../../hazelcast/heap-capacity.ts";
import { parseQuantity } from "../../../../lib/quantity.ts";
import { membersByZone } from "../membership/group-members-by-zone.ts";
import type { Observation } from "../observation.ts";
import { sum } from "./estimate-memory-usage.ts";

type Placed = Pick<Observation, "pods">;

/** The members that have to hold the data. */
export interface HeapTarget {
  readonly size: number;
  /** 1 if any one of them may be absent, as in a rolling update, an eviction or a failure. */
  readonly absent: 0 | 1;
  readonly heapBytes: number;
  /** True if the data gets there by partition migrations, as opposed to a restore. */
  readonly migrates?: boolean;
  /** The members that a scale-up adds at once. */
  readonly joining?: number;
}

export function fitsInHeap(placed: Placed, usage: MemoryUsage, target: HeapTarget, share = maxHeapShare): boolean {
  if (target.migrates && cannotMigrate(usage)) return false;
  return neededHeapBytes(placed, usage, target) <= target.heapBytes * share;
}

export function cannotMigrate({ largestUnit }: MemoryUsage): boolean {
  return largestUnit !== undefined && largestUnit.bytes > maxUnitBytes;
}

type Transfer = NonNullable<MemoryUsage["largestUnit"]> & { readonly cause: "Migration" | "Join" };

/**
 * Returns the data that needs the most buffers on the way to the target, unless they are small. Any member may have to
 * send the largest unit, because it can move several times during one change. Each member also serializes its share of
 * the replicated maps for every member that joins, without waiting for the network.
 */
export function largestTransfer(
  { largestUnit, replicatedMaps }: MemoryUsage,
  target: HeapTarget,
): Transfer | undefined {
  const { size, absent, joining = absent, heapBytes, migrates } = target;
  if (!migrates) return undefined;
  const bufferBytes = Math.round(((replicatedMaps?.bytes ?? 0) * joining) / Math.max(1, size - absent));
  if (replicatedMaps && bufferBytes > (largestUnit?.bufferBytes ?? heapBytes * bufferReserveShare)) {
    return { ...replicatedMaps, kind: "replicated map", bufferBytes, cause: "Join" };
  }
  return largestUnit && { ...largestUnit, cause: "Migration" };
}

export function neededHeapBytes(placed: Placed, usage: MemoryUsage, target: HeapTarget): number {
  const buffers = largestTransfer(usage, target)?.bufferBytes ?? 0;
  // Data that may be replicated is assumed to grow with fewer members, but not to shrink with more.
  const notFreed =
    (usage.possiblyFixedBytes ?? 0) * Math.max(0, 1 - usage.members.length / (target.size - target.absent));
  return dataBytes(placed, usage, target) + notFreed + Math.max(0, buffers - target.heapBytes * bufferReserveShare);
}

function dataBytes(placed: Placed, usage: MemoryUsage, { size, absent }: HeapTarget): number {
  const groups = partitionGroupSizes(placed, size);
  const layouts = absent === 0 ? [groups] : [...new Set(groups)].map((members) => withoutMember(groups, members));
  const even = Math.max(...layouts.map((layout) => evenlySpreadBytes(usage, layout)));
  return size - absent === 1 ? even : even + skewBytes(placed, usage);
}

/** Large partitions put more on one member than its even share. They still will after a migration. */
function skewBytes(placed: Placed, usage: MemoryUsage): number {
  if (usage.members.length === 0) return 0;
  const even = evenlySpreadBytes(usage, partitionGroupSizes(placed, usage.members.length));
  return Math.max(0, ...usage.members.map(({ usedBytes }) => usedBytes - even));
}

/** Each group holds an equal part of the data, and at most one replica of each partition. */
function evenlySpreadBytes({ fixedBytes, replicaBytes }: MemoryUsage, layout: readonly number[]): number {
  const [only = 1] = layout;
  // The engine splits a single zone into two groups.
  const groups = layout.length === 1 && only > 1 ? [Math.floor(only / 2), Math.ceil(only / 2)] : layout;
  return fixedBytes + sum(replicaBytes.slice(0, groups.length)) / groups.length / Math.min(...groups);
}

/** Without zones, each member is its own group. New members are assumed to join the smallest zone. */
function partitionGroupSizes({ pods }: Placed, size: number): number[] {
  const zones = membersByZone({ pods: pods.filter(({ ordinal }) => ordinal < size) }).map(([, those]) => those.length);
  if (zones.length === 0) return Array.from({ length: size }, () => 1);
  for (let count = sum(zones); count < size; count++) {
    const smallest = Math.min(...zones);
    zones[zones.indexOf(smallest)] = smallest + 1;
  }
  return zones;
}

function withoutMember(groups: readonly number[], groupSize: number): number[] {
  return groups.with(groups.indexOf(groupSize), groupSize - 1).filter((members) => members > 0);
}

export function smallestHeapBytes({ members }: MemoryUsage): number {
  return Math.min(...members.map(({ heapBytes }) => heapBytes));
}

export function heapSettings({ resources, jvm }: JetClusterSpec): NonNullable<MemoryUsage["sizedBy"]> {
  const limitBytes = Math.round(parseQuantity(String(resources?.limits?.["memory"] ?? "")) ?? 0);
  return { limitBytes, heapPercent: jvm.heapPercent };
}

/**
 * Returns the heap that the spec gives to a new member, if known. While the limit is unchanged, the measured heap is the
 * better guide, because it may come from a LimitRange or from the user's own JVM options.
 */
export function desiredHeapBytes(spec: JetClusterSpec, usage: MemoryUsage | undefined): number | undefined {
  const { limitBytes, heapPercent } = heapSettings(spec);
  if (usage?.sizedBy?.limitBytes === limitBytes)
    return Math.round((smallestHeapBytes(usage) * heapPercent) / usage.sizedBy.heapPercent);
  return limitBytes === 0 ? undefined : Math.round((limitBytes * heapPercent) / 100);
}

/** The members that remain after a failure. The only member of a cluster just has to hold its own data. */
export function afterMemberLoss(usage: MemoryUsage, size = usage.members.length): HeapTarget {
  return { size, absent: size > 1 ? 1 : 0, heapBytes: smallestHeapBytes(usage), migrates: size > 1 };
}

export function afterScaleDown(usage: MemoryUsage, size: number): HeapTarget {
  return { size, absent: 0, heapBytes: smallestHeapBytes(usage), migrates: true };
}

/** A scale-up and a change that has begun may fill more of the heap, because refusing them has a cost too. */
export const relaxedHeapShare = 0.85;

/** The present members may have to send the largest unit before any other data has left them. */
export function duringScaleUp(usage: MemoryUsage, size: number): HeapTarget {
  return { ...afterScaleDown(usage, usage.members.length), joining: size - usage.members.length };
}

/** However full the heaps are, members can be added as long as the data migrates in small pieces. */
export function canScaleUp(placed: Placed, usage: MemoryUsage, size: number): boolean {
  const target = duringScaleUp(usage, size);
  return !largestTransfer(usage, target) || fitsInHeap(placed, usage, target, relaxedHeapShare);
}

/** Members with the old heap take over the first member's data, and those with the new heap take over the last one's. */
export function duringRollingUpdate(usage: MemoryUsage, spec: JetClusterSpec, size: number): HeapTarget {
  const target = afterMemberLoss(usage, size);
  return { ...target, heapBytes: Math.min(target.heapBytes, desiredHeapBytes(spec, usage) ?? target.heapBytes) };
}
