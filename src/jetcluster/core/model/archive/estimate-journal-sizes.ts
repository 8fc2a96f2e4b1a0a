/** Estimates what event journals need: room and time in a save, and heap after a restore. */

import { backupSchedule } from "../../../../api/jetcluster/backup-schedule.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { matchesAnyPattern } from "../../../../api/jetcluster/maps/match-name-patterns.ts";
import { isObject, userMapConfigs } from "../../../../api/jetcluster/maps/read-map-configs.ts";
import { areJournalsNegligible, capacityForJournals } from "../../../../api/jetcluster/required-archive-free-space.ts";
import { createConfigLookup } from "../../../../hazelcast/data-structure-config.ts";
import { matchingConfigName } from "../../../../hazelcast/match-config-name-pattern.ts";
import { parseQuantity } from "../../../../lib/quantity.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { isEngineMap } from "./classify-maps-for-archive.ts";
import { compressionRatio, entryOverheadBytes, fileSystemOverhead } from "./estimate-archive-size.ts";
import { type ClusterContents, defaultPartitionCount } from "./list-state-lost-by-stop.ts";
import type { UnsavedItem } from "./state-size-types.ts";

const defaultCapacity = 10_000;

/** The engine has no metrics for journals, so this assumes that each is full of updates of its map's average entry. */
export function estimateFullJournals(
  { maps, configs }: Pick<ClusterContents, "maps" | "configs">,
  spec: JetClusterSpec,
  partitions = defaultPartitionCount,
): Required<UnsavedItem>[] {
  const configOf = createConfigLookup(configs);
  const journals = maps.flatMap(({ name, entries, ownedBytes }) => {
    const { settings = {} } = configOf("map", name) ?? {};
    if (settings["event-journal@enabled"] !== "true" || entries === 0) return [];
    if (isEngineMap(name) || matchesAnyPattern(spec.losslessRestart.archive.maps.exclude, name)) return [];
    // Each partition has its share of the capacity, so a few keys cannot fill the journal.
    const events = Number(settings["event-journal/capacity"] ?? defaultCapacity) * Math.min(1, entries / partitions);
    const amount = Math.round(2 * events * Math.max(0, ownedBytes / entries - entryOverheadBytes));
    return [{ kind: "event journal", name, amount }];
  });
  return journals.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The rate of a slow save. */
const bytesPerSecond = 25e6;

/** Lists the journals that a stop may leave out, largest first. A scheduled backup shows their real size instead. */
export function journalsAtRisk({ cluster, stateSize, archive, ledger }: ClusterContext): UnsavedItem[] {
  if (!stateSize?.known || !stateSize.fullJournals || (backupSchedule(cluster) && ledger?.archive?.live)) return [];
  const { keep, deadlineSeconds } = cluster.spec.losslessRestart.archive;
  const capacity =
    parseQuantity(archive?.claim?.capacity ?? archive?.claim?.requested ?? "") ?? Number.POSITIVE_INFINITY;
  const ratio = compressionRatio(ledger?.archive);
  const journals = stateSize.fullJournals.toSorted((a, b) => b.amount - a.amount);
  let bytes = journals.reduce((sum, { amount }) => sum + amount, 0);
  // One journal can use up the time of all others.
  if (bytes > bytesPerSecond * Math.min(120, deadlineSeconds / 4)) return journals;
  return journals.filter(({ amount }) => {
    const total = ratio * (stateSize.bytes + bytes);
    const fits =
      areJournalsNegligible(ratio * bytes, total) ||
      capacityForJournals(ratio * bytes, total, keep) * fileSystemOverhead <= capacity;
    bytes -= amount;
    return !fits;
  });
}

/** Returns the heap of one replica of the copy's journals, without the events for which the spec has no journal or no capacity. */
export function restoredJournalHeap(spec: JetClusterSpec, { journalHeapBytes = 0, journals = [] }: Archive): number {
  const configs = userMapConfigs(spec);
  return journals.reduce((total, { name, events, bytes }) => {
    const applied = matchingConfigName(name, (exact) => Object.hasOwn(configs, exact), Object.keys(configs));
    const journal = configs[applied]?.["event-journal"];
    const isEnabled = isObject(journal) && String(journal["enabled"]) !== "false";
    const capacity = isEnabled ? Number(journal["capacity"] ?? defaultCapacity) : 0;
    return capacity < events ? total - Math.round(bytes * (1 - capacity / events)) : total;
  }, journalHeapBytes);
}
