import type { HeapSample } from "../../hazelcast/heap-sample.ts";
import { readMetricsBlob } from "./decode-metrics-blob.ts";

const mapRoles: Readonly<Record<string, "Owner" | "Backup">> = {
  ownedEntryMemoryCost: "Owner",
  backupEntryMemoryCost: "Backup",
};

const metricNames = [
  ...["maxMemory", "usedMemory", "majorCount", "memoryCost", "ownedEntryCount", "backupEntryCount"],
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
  const [maxBytes, usedBytes] = [total("runtime", "maxMemory"), total("runtime", "usedMemory")];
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
    replicatedBytes: total("replicatedMap", "ownedEntryMemoryCost"),
    fullCollections: total("gc", "majorCount"),
  };
}
