/**
 * Stores the marks of a bucket's copies as objects in `_marks/`. A bucket may forbid overwrites and deletions, so each change of
 * a mark adds an object: `COPY.MARK`, then `COPY.MARK.withdrawn-1`, `COPY.MARK.renewed-2` and so on. The highest number counts.
 */

import type { Mark } from "../../../copies/catalog.ts";
import { type GenerationName, generationDirectory } from "../../volume/generation-directories.ts";
import type { Storage } from "../bucket-generations-and-owner.ts";

/** The mark `incomplete` lists the half-restored maps. The other marks are empty. */
export type MarkTexts = Partial<Record<Mark, string>>;

interface MarkChange {
  /** The directory name of the copy. */
  readonly copy: string;
  readonly mark: Mark;
  readonly number: number;
  readonly isSet: boolean;
  readonly bytes: number;
}

export const marksPrefix = ({ prefix }: Storage) => `${prefix}_marks/`;

export function markKey(storage: Storage, copy: GenerationName, mark: Mark): string {
  return `${marksPrefix(storage)}${generationDirectory(copy)}.${mark}`;
}

/**
 * Returns a function that looks up the marks of a copy.
 * @throws StorageError
 */
export async function listMarks(storage: Storage, signal: AbortSignal): Promise<(copy: GenerationName) => Mark[]> {
  const set = (await lastChanges(storage, marksPrefix(storage), signal)).filter(({ isSet }) => isSet);
  const byCopy = Map.groupBy(set, ({ copy }) => copy);
  return (copy) => byCopy.get(generationDirectory(copy))?.map(({ mark }) => mark) ?? [];
}

/** @throws StorageError */
export async function writeMarks(storage: Storage, copy: GenerationName, texts: MarkTexts, signal: AbortSignal) {
  for (const [mark, text = ""] of Object.entries(texts) as [Mark, string?][]) {
    const key = markKey(storage, copy, mark);
    const last = await lastChange(storage, copy, mark, signal);
    if (last && !last.isSet) await storage.bucket.put(`${key}.renewed-${last.number + 1}`, "\n", signal);
    else if (last?.bytes !== Buffer.byteLength(text) + 1) await storage.bucket.put(key, `${text}\n`, signal);
  }
}

/** @throws StorageError */
export async function withdrawMark(storage: Storage, copy: GenerationName, mark: Mark, signal: AbortSignal) {
  const last = await lastChange(storage, copy, mark, signal);
  if (last?.isSet)
    await storage.bucket.put(`${markKey(storage, copy, mark)}.withdrawn-${last.number + 1}`, "\n", signal);
}

async function lastChange(storage: Storage, copy: GenerationName, mark: Mark, signal: AbortSignal) {
  return (await lastChanges(storage, markKey(storage, copy, mark), signal)).find((change) => change.mark === mark);
}

async function lastChanges(storage: Storage, prefix: string, signal: AbortSignal): Promise<MarkChange[]> {
  const changes: MarkChange[] = [];
  for await (const { key, bytes } of storage.bucket.objects(prefix, signal)) {
    const name = key.slice(marksPrefix(storage).length);
    const [, copy, mark, verb, number = 0] = /^([^.]+)\.([^.]+)(?:\.(withdrawn|renewed)-(\d+))?$/.exec(name) ?? [];
    if (copy) changes.push({ copy, mark: mark as Mark, number: Number(number), isSet: verb !== "withdrawn", bytes });
  }
  changes.sort((a, b) => a.number - b.number);
  return [...new Map(changes.map((change) => [`${change.copy}.${change.mark}`, change])).values()];
}
