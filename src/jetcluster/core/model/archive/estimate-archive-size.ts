/** Estimates how many bytes a stop would save, and how large the archive volume must be. */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { matchesAnyPattern } from "../../../../api/jetcluster/maps/match-name-patterns.ts";
import { requiredFreeBytes } from "../../../../api/jetcluster/required-archive-free-space.ts";
import { type Archive, archiveKind, isVolumeDeleted } from "../../ledger/archive-record-schema.ts";
import { isEngineMap, type MapStats, mapsWithStore } from "./classify-maps-for-archive.ts";
import { hasUnsavedStateChanged } from "./list-state-lost-by-stop.ts";
import type { StateSize } from "./state-size-types.ts";

/** The engine's measured overhead per entry, beyond key and value. See docs/design/stop-and-start.md#size-estimate. */
export const entryOverheadBytes = 100;

/**
 * Selects maps as a save does: all of the engine's internal maps, and the user maps that are not excluded and
 * have no store.
 */
export function estimateStateSize(maps: readonly MapStats[], spec: JetClusterSpec): StateSize {
  const stored = new Set(mapsWithStore(maps, spec).map(({ name }) => name));
  const { exclude } = spec.losslessRestart.archive.maps;
  let bytes = 0;
  let users = false;
  for (const { name, entries, ownedBytes } of maps) {
    const own = isEngineMap(name);
    if (entries === 0 || stored.has(name) || (!own && matchesAnyPattern(exclude, name))) continue;
    bytes += Math.max(0, ownedBytes - entries * entryOverheadBytes);
    users ||= !own;
  }
  const lacking = [...stored].sort().map((name) => ({ name, reason: "it has a MapStore" }));
  return { bytes: roundUpToTwoDigits(bytes), users, lacking };
}

/** Rounds up to two significant digits, so that the status rarely changes. */
function roundUpToTwoDigits(bytes: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, bytes))) - 1);
  return Math.ceil(bytes / step) * step;
}

const negligibleBytes = 1_000_000;

/**
 * Returns whether the status needs an update. A size change of at most a quarter, or of a negligible number of bytes,
 * is ignored.
 */
export function hasStateSizeChanged(before: StateSize, now: StateSize): boolean {
  const names = ({ lacking }: StateSize) => lacking.map(({ name }) => name).join("\n");
  if (names(before) !== names(now) || before.users !== now.users) return true;
  const others = ({ fewBackups, sqlObjects, hasStructures }: StateSize) =>
    JSON.stringify([fewBackups, sqlObjects, hasStructures]);
  if (others(before) !== others(now)) return true;
  if (now.notKept && hasUnsavedStateChanged(before.notKept ?? [], now.notKept)) return true;
  if (hasUnsavedStateChanged(before.fullJournals ?? [], now.fullJournals ?? [])) return true;
  const difference = Math.abs(now.bytes - before.bytes);
  return difference > negligibleBytes && difference > before.bytes / 4;
}

/**
 * A factor for file system overhead. With ext4, the overhead is 5% of a 1 GiB volume, and a smaller share of larger
 * volumes.
 */
export const fileSystemOverhead = 1.1;

/**
 * Returns the capacity in bytes that the archive volume needs. It covers the retained archives, each at its current or
 * expected size, and the free space that the save Job requires for the next one. This reveals a volume that is too
 * small before the Job refuses it. The next save must also fit beside the other copies. The compression
 * ratio is unknown until an archive has been saved.
 * @param bytes The bytes that a stop would save now, or 0 if unknown.
 */
export function requiredArchiveCapacity(bytes: number, keep: number, last: Archive | undefined): number {
  const now = bytes * compressionRatio(last);
  const { archives, otherBytes } = occupiedRoom(last);
  const sizes = Array.from({ length: keep }, (_, index) => Math.max(now, archives[index] ?? 0));
  const atNextSave = sum(archives.slice(0, keep)) + otherBytes;
  const free = requiredFreeBytes(Math.max(sizes[0] ?? 0, last?.storedBytes ?? 0));
  return Math.round((Math.max(sum(sizes), atNextSave) + free) * fileSystemOverhead);
}

const sum = (sizes: readonly number[]) => sizes.reduce((total, size) => total + size, 0);

/** Returns the sizes of the archives on the volume, newest first, and the size of the other copies that the next save cannot remove. */
export function occupiedRoom(last: Archive | undefined): { archives: readonly number[]; otherBytes: number } {
  if (!last || isVolumeDeleted(last)) return { archives: [], otherBytes: 0 };
  const { storedBytes = 0, olderStoredBytes = [], otherStoredBytes = 0 } = last;
  if (archiveKind(last) === "archive")
    return { archives: [storedBytes, ...olderStoredBytes], otherBytes: otherStoredBytes };
  return { archives: olderStoredBytes, otherBytes: storedBytes + otherStoredBytes };
}

/** Returns the last archive's size on disk as a fraction of its keys and values, or 1 if unknown. */
export function compressionRatio(last: Archive | undefined): number {
  if (!last?.storedBytes || last.bytes === 0) return 1;
  return Math.min(1, last.storedBytes / last.bytes);
}
