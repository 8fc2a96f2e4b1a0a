/**
 * Besides its backups, a prefix has the archives of stops in `_stops/`, and marks about copies of both kinds in `_marks/`.
 * Archives have their own folder because they are numbered and retained separately from backups.
 */

import { parseStoredJson } from "../../../api/common/parse-stored-json.ts";
import { type IncompleteMap, incompleteMapSchema } from "../../../api/jetcluster/incomplete-map-schema.ts";
import { type FoundGeneration, type GenerationName, generationDirectory } from "../../volume/generation-directories.ts";
import { downloadText, listStored, type Storage, type StoredGeneration } from "../bucket-generations-and-owner.ts";
import { abandonedAfterMillis } from "../retention.ts";

/**
 * - `abandoned`: a restore has gone back to an earlier copy.
 * - `default`: a backup of the default schedule, which displaces only others of its kind.
 * - `extra`: a backup that was only on the volume until a stop or a restore uploaded it. It does not count toward `keep`.
 * - `foreign`: a JetCluster saved it while the prefix had the newest state of another one.
 * - `incomplete`: it has half-restored maps, which the mark lists. The other marks are empty.
 */
const markNames = ["abandoned", "default", "extra", "foreign", "incomplete"] as const;
export type Mark = (typeof markNames)[number];
export type MarkTexts = Partial<Record<Mark, string>>;

export interface BucketCopy extends StoredGeneration {
  readonly folder: Storage;
  readonly isStop: boolean;
  readonly marks: readonly Mark[];
}

export const stopsOf = ({ bucket, prefix }: Storage): Storage => ({ bucket, prefix: `${prefix}_stops/` });
const marksPrefix = ({ prefix }: Storage) => `${prefix}_marks/`;

export function markKey(storage: Storage, copy: GenerationName, mark: Mark): string {
  return `${marksPrefix(storage)}${generationDirectory(copy)}.${mark}`;
}

export function locationOf({ bucket, prefix }: Storage, copy: GenerationName): string {
  return bucket.objectUrl(`${prefix}${generationDirectory(copy)}`);
}

/**
 * Lists the backups and the archives of stops, newest first.
 * @throws StorageError
 */
export async function listBucketCopies(storage: Storage, signal: AbortSignal): Promise<BucketCopy[]> {
  const copies: Omit<BucketCopy, "marks">[] = [];
  for (const folder of [storage, stopsOf(storage)])
    for (const stored of await listStored(folder, signal))
      copies.push({ ...stored, folder, isStop: folder !== storage });
  // An upload writes its marks before its manifest, so they are listed after it.
  const keys = new Set<string>();
  for await (const { key } of storage.bucket.objects(marksPrefix(storage), signal)) keys.add(key);
  return copies
    .map((copy) => ({ ...copy, marks: markNames.filter((mark) => keys.has(markKey(storage, copy, mark))) }))
    .sort((a, b) => b.createdAt.getTime() - a.createdAt.getTime());
}

/** Explains why a copy is restored only by name. An incomplete map is no such reason, because all other data is newer. */
export function whyPassedOver({ marks }: Pick<BucketCopy, "marks">): string | undefined {
  if (marks.includes("abandoned")) return "was discarded by a restore";
  return marks.includes("foreign") ? "was saved by a JetCluster that had made no backup of its own here" : undefined;
}

export function describeMarks(copy: BucketCopy): string | undefined {
  const reason = whyPassedOver(copy);
  const notes = [
    ...(copy.marks.includes("incomplete") ? ["was made while a map was half restored"] : []),
    ...(reason ? [`${reason}, so it is restored only by name`] : []),
  ];
  return notes.join(", and ") || undefined;
}

/** Returns the copy that a recovery without a name chooses. */
export function latestCopy(copies: readonly BucketCopy[]): BucketCopy | undefined {
  return copies.find((copy) => copy.content.kind === "complete" && !whyPassedOver(copy));
}

export function incompleteMark(maps: readonly IncompleteMap[] = []): MarkTexts {
  return maps.length > 0 ? { incomplete: JSON.stringify(maps) } : {};
}

export function defaultMark({ content }: FoundGeneration): MarkTexts {
  return content.kind === "complete" && content.default ? { default: "" } : {};
}

/** @throws StorageError */
export async function writeMarks(storage: Storage, copy: GenerationName, texts: MarkTexts, signal: AbortSignal) {
  for (const mark of markNames) {
    const text = texts[mark];
    if (text === undefined) continue;
    const key = markKey(storage, copy, mark);
    // An earlier attempt may have written the mark, and a bucket may forbid writing it again.
    let isWritten = false;
    for await (const { bytes } of storage.bucket.objects(key, signal))
      isWritten ||= bytes === Buffer.byteLength(text) + 1;
    if (!isWritten) await storage.bucket.put(key, `${text}\n`, signal);
  }
}

const maxMarkBytes = 1024 * 1024;

/** @throws ArchiveError */
export async function readIncompleteMaps(
  storage: Storage,
  copy: BucketCopy,
  signal: AbortSignal,
): Promise<IncompleteMap[]> {
  if (!copy.marks.includes("incomplete")) return [];
  const text = await downloadText(storage.bucket, markKey(storage, copy, "incomplete"), maxMarkBytes, signal);
  return parseStoredJson(incompleteMapSchema.array(), text) ?? [];
}

/**
 * Removes the marks of copies that are gone. A recent mark may belong to an upload that has just begun.
 * @throws StorageError
 */
export async function removeUnusedMarks(storage: Storage, signal: AbortSignal): Promise<void> {
  const old: string[] = [];
  for await (const { key, changedAt } of storage.bucket.objects(`${marksPrefix(storage)}generation-`, signal))
    if (Date.now() - changedAt.getTime() > abandonedAfterMillis) old.push(key);
  if (old.length === 0) return;
  const copies = await listBucketCopies(storage, signal);
  for (const key of old)
    if (!copies.some((copy) => key.includes(`/${generationDirectory(copy)}.`)))
      await storage.bucket.remove(key, signal);
}
