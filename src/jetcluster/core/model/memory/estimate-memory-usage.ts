/** Estimates the members' live heap from their metrics, in which the used heap includes garbage. */

import { statusLimit } from "../../../../api/common/validation-limits.ts";
import { type MemoryUsage, maxReplicas } from "../../../../api/jetcluster/memory-status.ts";
import type { CollectionSize, HeapSample, MigrationUnit } from "../../../../hazelcast/heap-sample.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import { inferCollections, inferHotPartitions, largestUnit } from "./largest-migration-unit.ts";

/** The live heap of an empty member. */
export const baselineBytes = 20_000_000;
/** The engine's cost of an entry leaves out object headers, padding and the hash table. */
const uncountedBytesPerEntry = 24;

export interface SampledMember {
  readonly name: string;
  readonly sample: HeapSample;
  /** The live data for which the engine has no statistics, such as queues and job state. It is 0 until measured. */
  readonly uncountedBytes: number;
}

/** Returns the used heap that the engine's statistics do not explain, which is garbage or uncounted data. */
export function unexplainedBytes(sample: HeapSample): number {
  const maps = sum(sample.maps.map(({ bytes }) => bytes)) + sample.entries * uncountedBytesPerEntry;
  return Math.max(0, sample.usedBytes - baselineBytes - sample.replicatedBytes - sample.indexBytes - maps);
}

/** @param collections the operator's own estimates, if a member's agent reports no units */
export function estimateMemoryUsage(
  sampled: readonly SampledMember[],
  collections: readonly CollectionSize[] = [],
): MemoryUsage {
  const samples = sampled.map(({ sample }) => sample);
  const inferred = inferCollections(collections, sampled.map(bytesBeyondJobState));
  const hot = samples.every(({ units }) => units) ? [] : inferHotPartitions(samples);
  const unit = largestUnit(
    [...samples.map(({ units = [] }) => units), ...[...inferred, ...hot].map((each) => [each])],
    Math.min(...samples.map(({ maxBytes }) => maxBytes)),
  );
  const possiblyFixedBytes = roundUp(Math.min(...sampled.map(possiblyReplicatedBytes)));
  return {
    ...estimateData(withUnitsCounted(sampled, inferred)),
    ...(possiblyFixedBytes > 0 && { possiblyFixedBytes }),
    ...replicatedMaps(samples, possiblyFixedBytes),
    ...(unit && { largestUnit: unit }),
  };
}

function replicatedMaps(samples: readonly HeapSample[], unsizedBytes: number): Pick<MemoryUsage, "replicatedMaps"> {
  const [fullest] = samples.toSorted((a, b) => b.replicatedBytes - a.replicatedBytes);
  const bytes = roundUp((fullest?.replicatedBytes ?? 0) + unsizedBytes);
  if (!fullest || bytes < fullest.maxBytes * negligibleHeapShare) return {};
  // A map without statistics has no name in the metrics.
  return {
    replicatedMaps: { name: truncateText(fullest.longestReplicatedMap ?? "(unnamed)", statusLimit.name), bytes },
  };
}

function possiblyReplicatedBytes(member: SampledMember): number {
  return Math.min(member.sample.unsizedReplicatedBytes, bytesBeyondJobState(member));
}

function bytesBeyondJobState({ sample, uncountedBytes }: SampledMember): number {
  return Math.max(0, uncountedBytes - mapsDuringSnapshots(sample).jobStateBytes);
}

/** What the agent has sampled is live data even before a garbage collection has shown it. A unit with an unknown owner goes to the likeliest member. */
function withUnitsCounted(sampled: readonly SampledMember[], inferred: readonly MigrationUnit[]): SampledMember[] {
  const [likeliest] = sampled.toSorted(
    (a, b) => b.uncountedBytes - a.uncountedBytes || unexplainedBytes(b.sample) - unexplainedBytes(a.sample),
  );
  return sampled.map((member) => {
    const { sample, uncountedBytes } = member;
    const owned = sum((sample.units ?? []).filter((unit) => !isInStatistics(sample, unit)).map(({ bytes }) => bytes));
    const known = Math.max(
      owned,
      sample.sampledBytes ?? 0,
      ...(member === likeliest ? inferred.map(({ bytes }) => bytes) : []),
    );
    return { ...member, uncountedBytes: Math.max(uncountedBytes, Math.min(known, unexplainedBytes(sample))) };
  });
}

function isInStatistics({ maps }: HeapSample, { kind, name }: MigrationUnit): boolean {
  return kind === "replicated map" || (kind === "map" && maps.some((map) => map.name === name && map.bytes > 0));
}

function estimateData(sampled: readonly SampledMember[]): MemoryUsage {
  const clusterMaps = new Map<string, MapBytes>();
  let unreplicated = 0;
  const members = sampled.map(({ name, sample, uncountedBytes }) => {
    const { maps, jobStateBytes } = mapsDuringSnapshots(sample);
    for (const [map, bytes] of maps) addBytes(clusterMaps, map, bytes);
    // An index of distinct values takes at least twice what the engine reports.
    const other = sample.indexBytes + Math.max(jobStateBytes + sample.indexBytes, uncountedBytes);
    unreplicated += other;
    const used = baselineBytes + sample.replicatedBytes + other + sum([...maps.values()].map(totalBytes));
    return { name, heapBytes: Math.round(sample.maxBytes), usedBytes: roundUp(used) };
  });
  return {
    members,
    fixedBytes: roundUp(baselineBytes + Math.max(0, ...sampled.map(({ sample }) => sample.replicatedBytes))),
    replicaBytes: bytesByReplica([...clusterMaps.values(), { owned: unreplicated, backup: 0 }]).map(roundUp),
  };
}

interface MapBytes {
  readonly owned: number;
  readonly backup: number;
}

const snapshotMapName = /^(__jet\.snapshot\..+)\.[01]$/;

/**
 * A job alternates between two snapshot maps, and both are full for a moment in each interval. The larger one therefore
 * counts twice. The job's processors hold at least about as much state as one snapshot.
 */
function mapsDuringSnapshots(sample: HeapSample): { maps: Map<string, MapBytes>; jobStateBytes: number } {
  const counted = sum(sample.maps.map(({ bytes }) => bytes));
  const overhead = counted > 0 ? 1 + (sample.entries * uncountedBytesPerEntry) / counted : 1;
  const maps = new Map<string, MapBytes>();
  for (const { name, role, bytes } of sample.maps) {
    const cost = bytes * overhead;
    addBytes(maps, name, role === "Owner" ? { owned: cost, backup: 0 } : { owned: 0, backup: cost });
  }
  const snapshots = new Map<string, MapBytes>();
  for (const [name, bytes] of maps) {
    const job = snapshotMapName.exec(name)?.[1];
    if (job !== undefined && bytes.owned >= (snapshots.get(job)?.owned ?? 0)) snapshots.set(job, bytes);
  }
  for (const [job, bytes] of snapshots) maps.set(`${job}.0`, bytes).set(`${job}.1`, bytes);
  return { maps, jobStateBytes: sum([...snapshots.values()].map(({ owned }) => owned)) };
}

/** Each map's number of partition backups follows from its sizes, so configuration added at run time counts too. */
function bytesByReplica(maps: readonly MapBytes[]): number[] {
  const replicas: number[] = [];
  for (const bytes of maps) {
    const copies = bytes.owned > 0 ? Math.min(maxReplicas, Math.round(totalBytes(bytes) / bytes.owned)) : 1;
    for (let index = 0; index < copies; index++) replicas[index] = (replicas[index] ?? 0) + totalBytes(bytes) / copies;
  }
  return replicas;
}

/** A change below this share of the heap is not worth a write to the status. */
const negligibleHeapShare = 0.03;
/** Below this, the engine's own buffers and caches cause most of the variation. */
const nearlyEmptyBytes = 64_000_000;

export function isSimilarUsage(before: MemoryUsage, now: MemoryUsage): boolean {
  if (before.members.length !== now.members.length || !sameJson(before.sizedBy, now.sizedBy)) return false;
  return now.members.every(({ name, heapBytes, usedBytes }, index) => {
    const earlier = before.members[index];
    if (earlier?.name !== name) return false;
    const isClose = (a: number, b: number) => Math.abs(a - b) <= heapBytes * negligibleHeapShare;
    if (!isClose(before.largestUnit?.bufferBytes ?? 0, now.largestUnit?.bufferBytes ?? 0)) return false;
    if (!isClose(before.replicatedMaps?.bytes ?? 0, now.replicatedMaps?.bytes ?? 0)) return false;
    // The maximum heap varies slightly under the parallel collector.
    if (!isClose(earlier.heapBytes, heapBytes)) return false;
    return isClose(earlier.usedBytes, usedBytes) || Math.max(earlier.usedBytes, usedBytes) < nearlyEmptyBytes;
  });
}

function addBytes(maps: Map<string, MapBytes>, name: string, { owned, backup }: MapBytes): void {
  const before = maps.get(name);
  maps.set(name, { owned: owned + (before?.owned ?? 0), backup: backup + (before?.backup ?? 0) });
}

const totalBytes = ({ owned, backup }: MapBytes) => owned + backup;
const roundUp = (bytes: number) => Math.max(0, Math.ceil(bytes / 1_000_000) * 1_000_000);
export const sum = (values: readonly number[]) => values.reduce((total, each) => total + each, 0);
