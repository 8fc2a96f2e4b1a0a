/**
 * Lists, reads and removes the generations (individual archives or backups) in a bucket, and manages the owner file,
 * which records the JetCluster that a prefix belongs to.
 */

import type { StorageLocation } from "../../api/archive/storage-location.ts";
import { inParallel } from "../async/parallel.ts";
import { sideBySide } from "../async/side-by-side.ts";
import { ArchiveError } from "../format/errors.ts";
import { archivedCollections, type Manifest } from "../format/manifest.ts";
import {
  type GenerationContent,
  type GenerationName,
  generationDirectory,
  manifestName,
  maxManifestBytes,
  parseGenerationDirectory,
  parseGenerationManifest,
  type ReadManifest,
} from "../volume/generation-directories.ts";
import { decodeOwnerFile, encodeOwnerFile, ownerFileName, type VolumeOwner } from "../volume/volume-ownership.ts";
import type { Bucket, StoredObject } from "./bucket.ts";
import { isRefusal, StorageError } from "./storage-error.ts";

/** The archives of one cluster in a bucket. */
export interface Storage extends Pick<StorageLocation, "prefix"> {
  readonly bucket: Bucket;
}

/**
 * A generation in a bucket. A complete one also counts as verified, because each file was compared with the manifest
 * during the upload and the manifest was uploaded last.
 */
export interface StoredGeneration extends GenerationName {
  readonly content: GenerationContent;
  readonly objects: readonly StoredObject[];
  /** The time of the save or, if there is no manifest, the time at which the last object was uploaded. */
  readonly createdAt: Date;
}

/** Error codes that affect only one object: a lifecycle rule has archived it, or it was just deleted. */
const singleObjectErrorCodes = ["InvalidObjectState", "NoSuchKey", "BlobArchived", "BlobNotFound"];
/** A size limit for the owner file. A valid one is tiny, but the bucket may contain anything under that key. */
const maxIdentityBytes = 64 * 1024;

/**
 * Reads the owner file. If a bucket has refused to overwrite it for a new owner, there are several, and the newest counts.
 * @returns undefined if the file was never written, or if a lifecycle rule has expired or archived it
 * @throws ArchiveError
 */
async function readOwnerFile({ bucket, prefix }: Storage, signal: AbortSignal) {
  const files: StoredObject[] = [];
  for await (const object of bucket.objects(`${prefix}${ownerFileName}`, signal))
    if (/^(\.taken-\d+)?$/.test(object.key.slice(`${prefix}${ownerFileName}`.length))) files.push(object);
  const key = files.sort((a, b) => a.changedAt.getTime() - b.changedAt.getTime()).at(-1)?.key;
  if (key === undefined) return undefined;
  const place = bucket.objectUrl(key);
  try {
    return { place, owner: decodeOwnerFile(place, await downloadText(bucket, key, maxIdentityBytes, signal)) };
  } catch (error) {
    if (error instanceof StorageError && singleObjectErrorCodes.includes(error.code)) return undefined;
    throw error;
  }
}

/** @throws ArchiveError */
export async function storageOwner(storage: Storage, signal: AbortSignal): Promise<VolumeOwner | undefined> {
  return (await readOwnerFile(storage, signal))?.owner;
}

/**
 * Checks that the prefix does not belong to another JetCluster. No single object may be essential for later backups,
 * because lifecycle rules expire objects by age. Without the owner file, the manifests in the bucket decide.
 * @param cluster from the manifest of the backup that is about to be uploaded
 * @returns whether the owner file exists
 * @throws ArchiveError
 */
export async function checkOwner(
  storage: Storage,
  owner: VolumeOwner,
  cluster: Manifest["cluster"],
  signal: AbortSignal,
): Promise<boolean> {
  const remedy = "give each JetCluster its own prefix";
  const file = await readOwnerFile(storage, signal);
  const { owner: found, place = storage.bucket.objectUrl(`${storage.prefix}${ownerFileName}`) } = file ?? {};
  if (found) {
    if (encodeOwnerFile(found) === encodeOwnerFile(owner)) return true;
    const [theirs, ours] = [found, owner].map(({ namespace, name }) => `${namespace}/${name}`);
    const ifMoved = found.name === owner.name ? `, or delete this object if ${theirs} is gone` : "";
    throw new ArchiveError(place, `the archives here belong to ${theirs}, not to ${ours}: ${remedy}${ifMoved}`);
  }
  const stored = await listStored(storage, signal);
  const sources = stored.flatMap(({ content }) => (content.kind === "complete" ? [content.manifest.cluster] : []));
  const [newest] = sources;
  if (!newest || sources.some(({ uid, name }) => uid === cluster.uid || name === cluster.name)) return false;
  const problem = `missing, and the backups here belong to the cluster ${newest.name}, not to ${cluster.name}`;
  throw new ArchiveError(place, `${problem}: ${remedy}`);
}

/** @throws StorageError */
export function writeOwner({ bucket, prefix }: Storage, owner: VolumeOwner, signal: AbortSignal): Promise<void> {
  return bucket.put(`${prefix}${ownerFileName}`, encodeOwnerFile(owner), signal);
}

/**
 * Names a new owner, also in a bucket that forbids overwrites.
 * @throws StorageError
 */
export async function replaceOwner(storage: Storage, owner: VolumeOwner, signal: AbortSignal): Promise<void> {
  try {
    await writeOwner(storage, owner, signal);
  } catch (error) {
    if (!isRefusal(error)) throw error;
    await storage.bucket.put(`${storage.prefix}${ownerFileName}.taken-${Date.now()}`, encodeOwnerFile(owner), signal);
  }
}

/** A manifest is small, so the time of a listing is mostly that of its round trips. */
const concurrentManifests = 8;

/**
 * Lists the generations newest first. They are sorted by save time, because numbering restarts at 1 on a recreated
 * volume.
 * @param directoryPrefix restricts the list to directory names with this prefix
 * @throws StorageError
 */
export async function listStored(
  { bucket, prefix }: Storage,
  signal: AbortSignal,
  directoryPrefix = "generation-",
): Promise<StoredGeneration[]> {
  const listed: StoredObject[] = [];
  for await (const object of bucket.objects(`${prefix}${directoryPrefix}`, signal)) listed.push(object);
  const found = Map.groupBy(listed, ({ key }) => /^([^/]+)\/[^/]/.exec(key.slice(prefix.length))?.[1] ?? "");
  const generations: StoredGeneration[] = [];
  const reads = [...found].map(([directory, objects]) => async (stop: AbortSignal) => {
    const name = parseGenerationDirectory(directory);
    if (!name) return;
    const content = await readStoredContent({ bucket, prefix }, name, objects, stop);
    const changed = Math.max(...objects.map(({ changedAt }) => changedAt.getTime()));
    const createdAt = new Date(content.kind === "complete" ? content.manifest.createdAt : changed);
    generations.push({ ...name, content, objects, createdAt });
  });
  await inParallel(reads, concurrentManifests, signal);
  return generations.sort(
    (a, b) => b.createdAt.getTime() - a.createdAt.getTime() || b.number - a.number || (a.nonce < b.nonce ? -1 : 1),
  );
}

/** Returns the object key for a file of a generation. */
export function objectKey({ prefix }: Pick<Storage, "prefix">, generation: GenerationName, file: string): string {
  return `${prefix}${generationDirectory(generation)}/${file}`;
}

/**
 * Downloads the manifest's text unchanged.
 * @throws ArchiveError
 */
export function downloadManifestText(
  { bucket, prefix }: Storage,
  name: GenerationName,
  signal: AbortSignal,
): Promise<string> {
  return downloadText(bucket, objectKey({ prefix }, name, manifestName), maxManifestBytes, signal);
}

/** Returns the key of the first file in the manifest that is missing from the bucket or has a different size. */
export function findMissingObject(
  storage: Storage,
  manifest: Manifest,
  objects: readonly StoredObject[],
): string | undefined {
  const bytes = new Map(objects.map((object) => [object.key, object.bytes]));
  for (const { path, storedBytes } of archivedCollections(manifest).flatMap(({ files }) => files)) {
    const key = objectKey(storage, manifest.generation, path);
    if (bytes.get(key) !== storedBytes) return key;
  }
  return undefined;
}

/**
 * Removes the manifest first, so that an interrupted removal does not leave something that looks like an archive.
 * @throws StorageError
 */
export async function removeStored(storage: Storage, generation: StoredGeneration, signal: AbortSignal): Promise<void> {
  const manifest = objectKey(storage, generation, manifestName);
  await storage.bucket.remove(manifest, signal);
  const others = generation.objects.filter(({ key }) => key !== manifest);
  await sideBySide(others, { shareOf: () => 0, run: ({ key }, stop) => storage.bucket.remove(key, stop) }, signal);
}

async function readStoredContent(
  storage: Storage,
  name: GenerationName,
  objects: readonly StoredObject[],
  signal: AbortSignal,
): Promise<GenerationContent> {
  const key = objectKey(storage, name, manifestName);
  if (!objects.some((object) => object.key === key)) return { kind: "interrupted" };
  const place = storage.bucket.objectUrl(key);
  let read: ReadManifest;
  try {
    read = parseGenerationManifest(name, place, await downloadManifestText(storage, name, signal));
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    // Any other storage error affects more than this generation.
    if (error instanceof StorageError && !singleObjectErrorCodes.includes(error.code)) throw error;
    return { kind: "unreadable", error };
  }
  const missing = findMissingObject(storage, read.manifest, objects);
  if (missing === undefined) return { kind: "complete", verified: true, marks: [], ...read };
  const problem = "missing, or its size does not match the manifest";
  return { kind: "unreadable", error: new ArchiveError(storage.bucket.objectUrl(missing), problem) };
}

export async function downloadText(
  bucket: Bucket,
  key: string,
  maxBytes: number,
  signal: AbortSignal,
): Promise<string> {
  const all: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of bucket.read(key, signal)) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new ArchiveError(bucket.objectUrl(key), `has more than ${maxBytes} bytes`);
    all.push(chunk);
  }
  return Buffer.concat(all).toString("utf8");
}
