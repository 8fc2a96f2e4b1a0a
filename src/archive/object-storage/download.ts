import { createHash } from "node:crypto";
import { join } from "node:path";
import { ArchiveError } from "../format/errors.ts";
import { type ArchivedFile, archivedFiles } from "../format/manifest.ts";
import type { FileTotals } from "../format/map-file-binary-layout.ts";
import { encodeFooter } from "../format/map-file-binary-layout.ts";
import {
  createNamedGeneration,
  type FoundGeneration,
  type Generation,
  listGenerations,
  markVerified,
  type ReadManifest,
  removeGeneration,
  writeManifest,
} from "../volume/generation-directories.ts";
import { requireVerified, verifyGeneration } from "../volume/verify-generation-files.ts";
import {
  downloadManifestText,
  objectKey,
  type Storage,
  type StoredGeneration,
} from "./bucket-generations-and-owner.ts";
import { downloadFile } from "./download-file.ts";
import { transferFiles } from "./transfer-files.ts";

/**
 * Downloads a generation to a volume under its original number and nonce, and verifies it there. An existing copy is
 * kept if it is intact, and replaced otherwise.
 * @throws ArchiveError, after removing the partial download
 */
export async function download(
  storage: Storage,
  stored: StoredGeneration,
  volume: string,
  signal: AbortSignal,
): Promise<ReadManifest> {
  const { content } = stored;
  const place = storage.bucket.objectUrl(objectKey(storage, stored, ""));
  if (content.kind === "unreadable") throw content.error;
  if (content.kind === "interrupted") throw new ArchiveError(place, "has no manifest: the upload did not finish");
  const { manifest, digest } = content;
  const existing = (await listGenerations(volume)).find(({ nonce }) => nonce === stored.nonce);
  if (existing && (await isIntact(existing, content, signal))) return content;
  if (existing) await removeGeneration(existing);
  const generation = await createNamedGeneration(volume, stored);
  try {
    await downloadFiles(storage, generation, content, signal);
    const written = await writeManifest(generation, await downloadManifestText(storage, stored, signal));
    if (written !== digest) throw new ArchiveError(place, "its manifest changed during the download");
    // Comparing digests is enough, because all blocks were decompressed and checked when the archive was saved.
    await requireVerified(generation, manifest, { signal, wasVerified: true });
    await markVerified(generation, digest);
  } catch (error) {
    await removeGeneration(generation).catch(() => {});
    throw error;
  }
  return content;
}

async function isIntact(copy: FoundGeneration, { manifest, digest }: ReadManifest, signal: AbortSignal) {
  const { content } = copy;
  if (content.kind !== "complete" || !content.verified || content.digest !== digest) return false;
  const files = await verifyGeneration(copy, manifest, { signal, wasVerified: true });
  return files.every(({ problem }) => problem === undefined);
}

function downloadFiles(storage: Storage, generation: Generation, { manifest }: ReadManifest, signal: AbortSignal) {
  const get = ({ path, storedBytes }: ArchivedFile, stop: AbortSignal) => {
    const key = objectKey(storage, generation, path);
    return downloadFile(storage.bucket, key, join(generation.directory, path), storedBytes, stop);
  };
  return transferFiles(archivedFiles(manifest), get, signal);
}

/**
 * Reads a generation without storing it, for when no volume is at hand.
 * @throws ArchiveError if a file is missing or differs from the manifest
 */
export async function verifyInBucket(
  storage: Storage,
  stored: StoredGeneration | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { bucket, prefix } = storage;
  if (stored?.content.kind !== "complete")
    throw new ArchiveError(bucket.objectUrl(prefix), "has no complete copy of this backup");
  const verify = async ({ path, ...totals }: ArchivedFile, stop: AbortSignal) => {
    const key = objectKey(storage, stored, path);
    if (!(await matchesTotals(bucket.read(key, stop), totals)))
      throw new ArchiveError(bucket.objectUrl(key), "does not have the digest recorded in the manifest");
  };
  await transferFiles(archivedFiles(stored.content.manifest), verify, signal);
}

/** The digest covers everything before the footer. */
async function matchesTotals(content: AsyncIterable<Uint8Array>, totals: FileTotals): Promise<boolean> {
  const footer = encodeFooter(totals);
  const hash = createHash("sha256");
  let bodyLeft = totals.storedBytes - footer.length;
  let tail = Buffer.alloc(0);
  for await (const bytes of content) {
    hash.update(bytes.subarray(0, bodyLeft));
    tail = Buffer.concat([tail, bytes.subarray(bodyLeft)]);
    bodyLeft = Math.max(0, bodyLeft - bytes.length);
    if (tail.length > footer.length) return false;
  }
  return tail.equals(footer) && hash.digest("hex") === totals.digest;
}
