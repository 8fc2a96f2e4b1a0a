import { type HeapSample, maxUnsizedItemBytes } from "../../hazelcast/heap-sample.ts";
import { readMetricsBlob } from "./decode-metrics-blob.ts";
import { clientFacingName } from "./non-map-object-sizes.ts";

const mapRoles: Readonly<Record<string, "Owner" | "Backup">> = {
  ownedEntryMemoryCost: "Owner",
  backupEntryMemoryCost: "Backup",
};

const metricNames = [
  ...["maxMemory", "usedMemory", "majorCount", "memoryCost", "ownedEntryCount", "backupEntryCount"],
  ...["minorCount", "unknownCount", "replicatedBytes", "migrationUnitBytes", "outOfMemoryErrorAge"],
  ...["agentVersion", "snapshotsPatched", "jobClassesPatched", "resultsPatched", "uptime", "uncountedBytes"],
  ...Object.keys(mapRoles),
];

/**
 * @returns undefined if the metrics do not describe the heap
 * @throws MalformedError
 */
export function parseHeapMetrics(blob: Buffer): HeapSample | undefined {
  const measured = readMetricsBlob(blob, metricNames);
  const total = (prefix: string, metric: string) =>
    measured.reduce((sum, each) => (each.prefix === prefix && each.metric === metric ? sum + each.value : sum), 0);
  const maxBytes = total("runtime", "maxMemory");
  const usedBytes = total("runtime", "usedMemory");
  if (!(maxBytes > 0 && usedBytes > 0)) return undefined;
  const maps = measured.flatMap(({ prefix, metric, subject, value }) => {
    const role = prefix === "map" ? mapRoles[metric] : undefined;
    return role ? [{ name: subject, role, bytes: value }] : [];
  });
  return {
    maxBytes,
    usedBytes,
    maps,
    entries: total("map", "ownedEntryCount") + total("map", "backupEntryCount"),
    indexBytes: total("map.index", "memoryCost"),
    ...replicatedMaps(measured),
    units: migrationUnits(measured),
    sampledBytes: fromAgent(measured, "uncountedBytes")[0]?.value,
    outOfMemoryAgeMillis: fromAgent(measured, "outOfMemoryErrorAge")[0]?.value,
    fullCollections: total("gc", "majorCount"),
    allCollections: total("gc", "majorCount") + total("gc", "minorCount") + total("gc", "unknownCount"),
    agent: agentReport(measured, total("runtime", "uptime")),
  };
}

/**
 * Returns the heap that the agent's collection for this request left.
 * @returns undefined before the collection, and 0 if the JVM does not support it
 */
export function parseCollectedHeap(blob: Buffer, request: string): number | undefined {
  return readMetricsBlob(blob, ["collectedHeap"]).find(({ subject }) => subject === request)?.value;
}

type Measurements = ReturnType<typeof readMetricsBlob>;

function fromAgent(measured: Measurements, name: string): Measurements {
  return measured.filter(({ prefix, metric }) => prefix === "jetOperator" && metric === name);
}

/** The agent begins to report only when its member has started. */
const maxStartMillis = 300_000;

function agentReport(measured: Measurements, uptimeMillis: number): HeapSample["agent"] {
  const version = fromAgent(measured, "agentVersion")[0]?.value;
  if (version === undefined && uptimeMillis < maxStartMillis) return undefined;
  const isSet = (name: string) => fromAgent(measured, name)[0]?.value === 1;
  return {
    version,
    snapshotsPatched: isSet("snapshotsPatched"),
    jobClassesPatched: isSet("jobClassesPatched"),
    resultsPatched: isSet("resultsPatched"),
  };
}

function migrationUnits(measured: Measurements): HeapSample["units"] {
  // The agent publishes this metric whenever it has measured all partitions.
  if (fromAgent(measured, "replicatedBytes").length === 0) return undefined;
  return fromAgent(measured, "migrationUnitBytes").map(({ tags, value }) => ({
    kind: tags.get("kind") ?? "",
    name: clientFacingName(tags.get("name") ?? ""),
    bytes: value,
  }));
}

/** The record of an entry and its place in the hash table, which no statistic includes. */
const bytesPerReplicatedEntry = 100;
/** Objects can take several times as much heap as their serialized form. */
const maxObjectGrowth = 4;

function replicatedMaps(
  measured: Measurements,
): Pick<HeapSample, "replicatedBytes" | "unsizedReplicatedBytes" | "longestReplicatedMap"> {
  const named = (name: string) =>
    measured.filter(({ prefix, metric }) => prefix === "replicatedMap" && metric === name);
  const total = (some: Measurements) => some.reduce((sum, { value }) => sum + value, 0);
  const costs = named("ownedEntryMemoryCost").filter(({ value }) => value > 0);
  const sized = new Set(costs.map(({ subject }) => subject));
  const counts = named("ownedEntryCount");
  const unsized = total(counts.filter(({ subject }) => !sized.has(subject))) * maxUnsizedItemBytes;
  const serialized = fromAgent(measured, "replicatedBytes")[0]?.value;
  return {
    longestReplicatedMap: counts.toSorted((a, b) => b.value - a.value)[0]?.subject,
    replicatedBytes: Math.max(total(costs), serialized ?? 0) + total(counts) * bytesPerReplicatedEntry,
    unsizedReplicatedBytes: serialized === undefined ? unsized : Math.min(unsized, maxObjectGrowth * serialized),
  };
}
