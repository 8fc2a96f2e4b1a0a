import { roomForNext } from "../../api/archive-room.ts";
import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { matchesAny } from "../../api/map-name.ts";
import type { Archive } from "../ledger.ts";
import type { FewBackups } from "./few-backups.ts";
import { isOwnMap, type MapFigures, mapsWithStore } from "./map-figures.ts";
import { isOtherLoss, type NotKept } from "./not-kept.ts";

/** What a stop would have to save. */
export interface StateSize {
  /** About the bytes of keys and values, the state of jobs and the maps of users, each once. Two digits of it count. */
  readonly bytes: number;
  /** Maps with entries that an archive leaves out although the spec does not ask for it. */
  readonly lacking: readonly LackingMap[];
  /** There are entries of users' maps in it, which have backups of their own. */
  readonly users: boolean;
  /** What it would lose, beside jobs and event journals. Absent where the members did not tell. */
  readonly notKept?: readonly NotKept[];
  readonly fewBackups?: readonly FewBackups[];
  /** The number of mappings, views and other objects in the SQL catalog. */
  readonly sqlObjects?: number;
}

interface LackingMap {
  readonly name: string;
  readonly reason: string;
}

export type StateFacts = (
  | ({ readonly known: true } & StateSize)
  | { readonly known: false; readonly reason: string }
) & {
  /** The spec or the members have changed since this was read, and a new reading is under way. */
  readonly outdated?: true;
};

/** What the engine needs beside key and value to keep an entry; measured, see docs/decisions/0024-archive-estimate.md. */
const entryBytes = 100;

/** As `archive save` will decide it: all of the engine's own maps, and users' maps but the excluded and those with a store. */
export function stateSizeOf(maps: readonly MapFigures[], spec: JetClusterSpec): StateSize {
  const stored = new Set(mapsWithStore(maps, spec).map(({ name }) => name));
  const { exclude } = spec.losslessRestart.archive.maps;
  let bytes = 0;
  let users = false;
  for (const { name, entries, ownedBytes } of maps) {
    const own = isOwnMap(name);
    if (entries === 0 || stored.has(name) || (!own && matchesAny(exclude, name))) continue;
    bytes += Math.max(0, ownedBytes - entries * entryBytes);
    users ||= !own;
  }
  const lacking = [...stored].sort().map((name) => ({ name, reason: "it has a MapStore" }));
  return { bytes: roundedUp(bytes), users, lacking };
}

/** To two digits, so that what status says of it seldom moves. */
function roundedUp(bytes: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, bytes))) - 1);
  return Math.ceil(bytes / step) * step;
}

const smallBytes = 1_000_000;

/** Whether status is to say it again: growth below a quarter, and what fits anywhere, is no news. */
export function isNews(before: StateSize, now: StateSize): boolean {
  const names = ({ lacking }: StateSize) => lacking.map(({ name }) => name).join("\n");
  if (names(before) !== names(now) || before.users !== now.users) return true;
  const others = ({ fewBackups, sqlObjects }: StateSize) => JSON.stringify([fewBackups, sqlObjects]);
  if (others(before) !== others(now)) return true;
  if (now.notKept && isOtherLoss(before.notKept ?? [], now.notKept)) return true;
  const difference = Math.abs(now.bytes - before.bytes);
  return difference > smallBytes && difference > before.bytes / 4;
}

/** Of a volume the file system takes a part: a twentieth of 1 GiB with ext4, less of larger ones. */
const fileSystem = 1.1;

/**
 * Bytes that the archive's volume needs: those archives that are kept, each as large as it is or will be, and what the Job that
 * saves demands for the next one. So a volume with less is known before the Job refuses it. Until an archive was saved nothing
 * is known of how well the data can be compressed.
 * @param bytes that a stop would save now; 0 where that is not known
 */
export function neededRoom(bytes: number, keep: number, last: Archive | undefined): number {
  const now = bytes * storedShare(last);
  const there = [last?.storedBytes ?? 0, ...(last?.olderStoredBytes ?? [])];
  const sizes = Array.from({ length: keep }, (_, index) => Math.max(now, there[index] ?? 0));
  const kept = sizes.reduce((sum, size) => sum + size, 0);
  return Math.round((kept + roomForNext(sizes[0] ?? 0)) * fileSystem);
}

/** What is left of keys and values on the volume, by the last archive; 1 where that is not known. */
function storedShare(last: Archive | undefined): number {
  if (!last?.storedBytes || last.bytes === 0) return 1;
  return Math.min(1, last.storedBytes / last.bytes);
}
