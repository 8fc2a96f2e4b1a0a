import { join } from "node:path";
import { reviewUpload, type Uploader } from "../../copies/mark-uploads.ts";
import { abandonedAfterMillis, prune, type Retention } from "../../copies/prune.ts";
import { requireEncryptedUpload } from "../encryption/admit-copy.ts";
import { ArchiveError } from "../format/errors.ts";
import { type ArchivedFile, archivedFiles, manifestDigest } from "../format/manifest.ts";
import {
  type FoundGeneration,
  generationDirectory,
  manifestName,
  type ReadManifest,
  readText,
} from "../volume/generation-directories.ts";
import type { VolumeOwner } from "../volume/volume-ownership.ts";
import type { StoredObject } from "./bucket.ts";
import {
  checkOwner,
  findMissingObject,
  listStored,
  objectKey,
  removeStored,
  type Storage,
  writeOwner,
} from "./bucket-generations-and-owner.ts";
import { type MarkTexts, writeMarks } from "./latest/mark-objects.ts";
import { type BucketCopy, defaultMark, listBucketCopies, stopsOf } from "./latest/stops-and-marks.ts";
import { isRefusal, StorageError } from "./storage-error.ts";
import { transferFiles } from "./transfer-files.ts";
import { uploadFile } from "./upload-file.ts";

export interface Uploaded extends ReadManifest {
  /** The reason why unfinished uploads could not be aborted. The archive is still valid. */
  readonly notAborted?: ArchiveError;
}

interface UploadOptions {
  readonly folder?: Storage;
  readonly marks?: MarkTexts;
  readonly onlyEncrypted?: boolean | undefined;
}

/**
 * Uploads a verified generation, with its manifest last. A generation that is already in the bucket is left unchanged.
 * @param owner the JetCluster that owns the archives. A prefix that belongs to another one is rejected.
 * @throws ArchiveError. A partial upload does not count as an archive, and the next attempt completes it.
 */
export async function upload(
  storage: Storage,
  owner: VolumeOwner,
  generation: FoundGeneration,
  signal: AbortSignal,
  { folder = storage, marks = {}, onlyEncrypted }: UploadOptions = {},
): Promise<Uploaded> {
  const { content, directory } = generation;
  if (content.kind === "unreadable") throw content.error;
  if (content.kind === "interrupted") throw new ArchiveError(directory, "has no manifest: the save did not finish");
  if (!content.verified)
    throw new ArchiveError(directory, "was not verified after it was written, so it is not a valid backup");
  const { manifest, digest } = content;
  const hasOwnerFile = await checkOwner(storage, owner, manifest.cluster, signal);
  if (!hasOwnerFile) await writeOwner(storage, owner, signal);
  // The second cleanup runs even if the first fails, because some stores cannot list multipart uploads.
  const abortProblem = await tryCleanup(() => abortUnfinished(storage, objectKey(folder, generation, ""), signal));
  const removalProblem = await tryCleanup(() =>
    removeAbandoned(storage, folder === storage ? "backup" : "archive", signal),
  );
  const notAborted = abortProblem ?? removalProblem;
  const uploaded = { manifest, digest, ...(notAborted && { notAborted }) };
  const [earlier] = await listStored(folder, signal, `${generationDirectory(generation)}/`);
  if (earlier?.content.kind === "complete" && earlier.content.digest === digest) return uploaded;
  if (onlyEncrypted) requireEncryptedUpload(manifest);
  await writeMarks(storage, generation, { ...marks, ...defaultMark(generation) }, signal);
  // An object appears only as a whole, and a bucket may forbid writing it again.
  const present = new Map(
    (earlier?.content.kind === "interrupted" ? earlier.objects : []).map(({ key, bytes }) => [key, bytes]),
  );
  const files = archivedFiles(manifest).filter(
    ({ path, storedBytes }) => present.get(objectKey(folder, generation, path)) !== storedBytes,
  );
  const put = (file: ArchivedFile, stop: AbortSignal) =>
    uploadFile(storage.bucket, objectKey(folder, generation, file.path), join(directory, file.path), file, stop);
  await transferFiles(files, put, signal);
  await requireAllUploaded(folder, generation, content, signal);
  const file = join(directory, manifestName);
  const text = await readText(file);
  if (manifestDigest(text) !== digest) throw new ArchiveError(file, "has changed since the upload began");
  await storage.bucket.put(objectKey(folder, generation, manifestName), text, signal);
  // Rewrite the owner file, so that a lifecycle rule does not expire it before the newest backup. A bucket that forbids
  // overwrites may refuse the write.
  if (hasOwnerFile) await tryCleanup(() => writeOwner(storage, owner, signal));
  return uploaded;
}

/**
 * Aborts abandoned multipart uploads, which cost as much as objects but do not appear in object listings.
 * @param own the uploads under this prefix are all aborted. Those of other copies are aborted only if they are older than a day.
 * @throws StorageError
 */
async function abortUnfinished(storage: Storage, own: string, signal: AbortSignal): Promise<void> {
  for (const { bucket, prefix } of [storage, stopsOf(storage)])
    for await (const unfinished of bucket.unfinishedUploads?.(`${prefix}generation-`, signal) ?? []) {
      const isOld = Date.now() - unfinished.startedAt.getTime() > abandonedAfterMillis;
      if (isOld || unfinished.key.startsWith(own)) await bucket.abort?.(unfinished, signal);
    }
}

/**
 * Removes the leftovers of failed uploads. This runs before an upload, because they may be the reason why the bucket is
 * full.
 * @throws StorageError
 */
async function removeAbandoned(storage: Storage, kind: BucketCopy["kind"], signal: AbortSignal): Promise<void> {
  const policy = { place: "bucket", kind, marks: [], writers: [], now: Date.now() } as const;
  const { problem } = await removeOldestFirst(prune(await listBucketCopies(storage, signal), policy), signal);
  if (problem) throw problem;
}

interface Removal {
  /** The numbers of the removed generations. */
  readonly removed: readonly number[];
  readonly problem?: ArchiveError;
}

/**
 * A bucket may lock its younger objects, or single ones, so one refusal says nothing about the other generations.
 * @param generations sorted newest first
 */
async function removeOldestFirst(generations: readonly BucketCopy[], signal: AbortSignal): Promise<Removal> {
  const removed: number[] = [];
  let first: { place: string; error: ArchiveError } | undefined;
  for (const generation of generations.toReversed()) {
    const error = await tryCleanup(() => removeStored(generation.folder, generation, signal));
    first ??= error && { place: generation.folder.bucket.objectUrl(generation.folder.prefix), error };
    if (!error) removed.push(generation.number);
    // During an outage, the retries would take minutes for each generation.
    else if (!isRefusal(error)) break;
  }
  if (!first) return { removed };
  const problem = `${generations.length - removed.length} of ${generations.length} surplus backups remain: ${first.error.message}`;
  return { removed, problem: new ArchiveError(first.place, problem) };
}

/**
 * Makes a recovery ask if it would otherwise pass over this upload, or the state of a second writer.
 * @throws StorageError
 */
export async function settleUpload(storage: Storage, nonce: string, uploader: Uploader, signal: AbortSignal) {
  const copies = await listBucketCopies(storage, signal);
  const { dispute, ...review } = reviewUpload(copies, nonce, uploader);
  if (dispute) await writeMarks(storage, dispute.copy, { [dispute.mark]: "" }, signal);
  return { ...review, copies };
}

/**
 * Applies the retention policy.
 * @param added the nonce of the copy that was just uploaded
 * @throws StorageError if a manifest cannot be fetched, because it may belong to a copy that counts toward the limits
 */
export async function pruneBucket(
  copies: readonly BucketCopy[],
  added: string,
  retention: Retention,
  signal: AbortSignal,
): Promise<Removal> {
  const uploaded = copies.find(({ nonce }) => nonce === added);
  for (const { kind, content } of copies)
    if (kind === uploaded?.kind && content.kind === "unreadable" && content.error instanceof StorageError)
      throw content.error;
  if (!uploaded?.writer) return { removed: [] };
  const { place, kind, marks, writer } = uploaded;
  const policy = { ...retention, place, kind, marks, writers: [writer], added, now: Date.now() };
  return await removeOldestFirst(prune(copies, policy), signal);
}

/**
 * Runs a cleanup step and returns its ArchiveError, if any, because a failed cleanup does not fail the upload.
 * @throws any other error
 */
export async function tryCleanup(work: () => Promise<void>): Promise<ArchiveError | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (error instanceof ArchiveError) return error;
    throw error;
  }
}

/**
 * Checks that the store lists all files. A lost response may have been a rejection, so only the listing is reliable.
 */
async function requireAllUploaded(
  storage: Storage,
  generation: FoundGeneration,
  { manifest }: ReadManifest,
  signal: AbortSignal,
): Promise<void> {
  const objects: StoredObject[] = [];
  for await (const object of storage.bucket.objects(objectKey(storage, generation, ""), signal)) objects.push(object);
  const missing = findMissingObject(storage, manifest, objects);
  if (missing === undefined) return;
  throw new ArchiveError(
    storage.bucket.objectUrl(missing),
    "is missing or incomplete, although the store accepted the upload",
  );
}
