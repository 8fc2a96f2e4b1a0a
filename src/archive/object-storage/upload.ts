import { join } from "node:path";
import { ArchiveError } from "../errors.ts";
import {
  type FoundGeneration,
  generationDirectory,
  manifestName,
  type ReadManifest,
  readText,
} from "../generations.ts";
import { archivedIn, manifestDigest } from "../manifest.ts";
import { inParallel } from "../parallel.ts";
import type { VolumeOwner } from "../volume.ts";
import type { StoredObject } from "./bucket.ts";
import { putFile } from "./put-file.ts";
import { abandonedMillis, type Retention, superseded } from "./retention.ts";
import { StorageError } from "./storage-error.ts";
import {
  checkOwner,
  keyOf,
  listStored,
  missingIn,
  removeStored,
  type Storage,
  writeOwner,
} from "./stored-generations.ts";

/** Of each a part is in memory. */
export const filesAtOnce = 4;

export interface Uploaded extends ReadManifest {
  /** Why unfinished uploads could not be aborted. The archive is good nevertheless. */
  readonly notAborted?: ArchiveError;
}

/**
 * Brings a verified generation to the bucket, its manifest last. One that is there already stays as it is.
 * @param owner whose archives these are; everybody else's bucket and prefix is refused
 * @throws ArchiveError; what has arrived then is no archive, and is written over by the next attempt
 */
export async function upload(
  storage: Storage,
  owner: VolumeOwner,
  generation: FoundGeneration,
  signal: AbortSignal,
): Promise<Uploaded> {
  const { content, directory } = generation;
  if (content.kind === "unreadable") throw content.error;
  if (content.kind === "interrupted") throw new ArchiveError(directory, "has no manifest: its save did not end");
  if (!content.verified) throw new ArchiveError(directory, "was not read back after it was written: it is no backup");
  const { manifest, digest } = content;
  const hasOwnerFile = await checkOwner(storage, owner, manifest.cluster, signal);
  if (!hasOwnerFile) await writeOwner(storage, owner, signal);
  // These are independent, because some stores cannot list multipart uploads.
  const abortProblem = await problemIn(() => abortUnfinished(storage, generation, signal));
  const removalProblem = await problemIn(() => removeAbandoned(storage, signal));
  const notAborted = abortProblem ?? removalProblem;
  const uploaded = { manifest, digest, ...(notAborted && { notAborted }) };
  if (await isThere(storage, generation, digest, signal)) return uploaded;
  const files = archivedIn(manifest).flatMap((each) => each.files);
  const tasks = files.map((file) => (stop: AbortSignal) => {
    const key = keyOf(storage, generation, file.path);
    return putFile(storage.bucket, key, join(directory, file.path), file, stop);
  });
  await inParallel(tasks, filesAtOnce, signal);
  await requireAll(storage, generation, content, signal);
  const file = join(directory, manifestName);
  const text = await readText(file);
  if (manifestDigest(text) !== digest) throw new ArchiveError(file, "has changed since the upload began");
  await storage.bucket.put(keyOf(storage, generation, manifestName), text, signal);
  // Rewriting the owner file makes it expire after the newest backup. A bucket that forbids overwrites may refuse that.
  if (hasOwnerFile) await problemIn(() => writeOwner(storage, owner, signal));
  return uploaded;
}

/**
 * Aborts uploads that nobody finishes, which cost as much as objects and are in no list of them.
 * @param generation of this one all; of others those that are older than a day
 * @throws StorageError
 */
async function abortUnfinished(storage: Storage, generation: FoundGeneration, signal: AbortSignal): Promise<void> {
  const own = keyOf(storage, generation, "");
  for await (const unfinished of storage.bucket.unfinishedUploads(`${storage.prefix}generation-`, signal)) {
    const isOld = Date.now() - unfinished.begunAt.getTime() > abandonedMillis;
    if (isOld || unfinished.key.startsWith(own)) await storage.bucket.abort(unfinished, signal);
  }
}

/** Before an upload: what failed ones have left may be what keeps a full bucket from taking the next. @throws StorageError */
async function removeAbandoned(storage: Storage, signal: AbortSignal): Promise<void> {
  for (const generation of await listStored(storage, signal)) {
    const isOld = Date.now() - generation.madeAt.getTime() > abandonedMillis;
    if (isOld && generation.content.kind === "interrupted") await removeStored(storage, generation, signal);
  }
}

/**
 * @param uploaded nonce of the generation that was just brought
 * @returns the numbers of those that were removed
 * @throws StorageError, also where one manifest cannot be had: it may be of a good one, which counts
 */
export async function removeSuperseded(
  storage: Storage,
  retention: Retention,
  signal: AbortSignal,
  uploaded?: string,
): Promise<number[]> {
  const stored = await listStored(storage, signal);
  for (const { content } of stored) {
    if (content.kind === "unreadable" && content.error instanceof StorageError) throw content.error;
  }
  const old = superseded(stored, retention, Date.now(), uploaded);
  for (const generation of old) await removeStored(storage, generation, signal);
  return old.map(({ number }) => number);
}

async function isThere(storage: Storage, generation: FoundGeneration, digest: string, signal: AbortSignal) {
  const [stored] = await listStored(storage, signal, `${generationDirectory(generation)}/`);
  return stored?.content.kind === "complete" && stored.content.digest === digest;
}

/** Of cleaning up, which is no failure of an upload. @throws whatever is no ArchiveError */
export async function problemIn(work: () => Promise<void>): Promise<ArchiveError | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (error instanceof ArchiveError) return error;
    throw error;
  }
}

/** An answer that was lost may have been a refusal: what counts is what the store lists. */
async function requireAll(
  storage: Storage,
  generation: FoundGeneration,
  { manifest }: ReadManifest,
  signal: AbortSignal,
): Promise<void> {
  const objects: StoredObject[] = [];
  for await (const object of storage.bucket.objects(keyOf(storage, generation, ""), signal)) objects.push(object);
  const missing = missingIn(storage, manifest, objects);
  if (missing === undefined) return;
  throw new ArchiveError(storage.bucket.placeOf(missing), "is not there, or not whole, although the store took it");
}
