/**
 * Besides its backups, a prefix has the archives of stops in `_stops/`, and marks about copies of both kinds in `_marks/`.
 * Archives have their own folder because they are numbered and retained separately from backups.
 */

import { parseStoredJson } from "../../../api/common/parse-stored-json.ts";
import { type IncompleteMap, incompleteMapSchema } from "../../../api/jetcluster/incomplete-map-schema.ts";
import { type Copy, newestFirst } from "../../../copies/catalog.ts";
import { markAgainst } from "../../../copies/choose.ts";
import { abandonedAfterMillis } from "../../../copies/prune.ts";
import { type FoundGeneration, type GenerationName, generationDirectory } from "../../volume/generation-directories.ts";
import { factsOf } from "../../volume/volume-catalog.ts";
import { downloadText, listStored, type Storage, type StoredGeneration } from "../bucket-generations-and-owner.ts";
import { describeObjection } from "../describe-copies.ts";
import { listMarks, type MarkTexts, markKey, marksPrefix } from "./mark-objects.ts";

export type BucketCopy = Copy & StoredGeneration & { readonly folder: Storage };

export const stopsOf = ({ bucket, prefix }: Storage): Storage => ({ bucket, prefix: `${prefix}_stops/` });

export function locationOf({ bucket, prefix }: Storage, copy: GenerationName): string {
  return bucket.objectUrl(`${prefix}${generationDirectory(copy)}`);
}

/**
 * Lists the backups and the archives of stops, newest first.
 * @throws StorageError
 */
export async function listBucketCopies(storage: Storage, signal: AbortSignal): Promise<BucketCopy[]> {
  const folders = { backup: storage, archive: stopsOf(storage) };
  const stored = {
    backup: await listStored(folders.backup, signal),
    archive: await listStored(folders.archive, signal),
  };
  // An upload writes its marks before its manifest, so they are listed after it.
  const marksOf = await listMarks(storage, signal);
  const copies = (["backup", "archive"] as const).flatMap((kind) =>
    stored[kind].map((copy): BucketCopy => {
      const facts = factsOf(copy.content, copy.createdAt.getTime());
      return { ...copy, ...facts, place: "bucket", kind, marks: marksOf(copy), folder: folders[kind] };
    }),
  );
  return newestFirst(copies);
}

export function describeMarks(copy: BucketCopy): string | undefined {
  const objection = markAgainst(copy);
  const notes = [
    ...(copy.marks.includes("incomplete") ? ["was made while a map was half restored"] : []),
    ...(objection ? [`${describeObjection(copy, objection)}, so it is restored only by name`] : []),
  ];
  return notes.join(", and ") || undefined;
}

export function incompleteMark(maps: readonly IncompleteMap[] = []): MarkTexts {
  return maps.length > 0 ? { incomplete: JSON.stringify(maps) } : {};
}

export function defaultMark({ content }: FoundGeneration): MarkTexts {
  return content.kind === "complete" && content.marks.includes("default") ? { default: "" } : {};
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
