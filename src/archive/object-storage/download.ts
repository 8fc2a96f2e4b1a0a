import { join } from "node:path";
import { ArchiveError } from "../errors.ts";
import {
  type FoundGeneration,
  type Generation,
  listGenerations,
  makeGeneration,
  markVerified,
  type ReadManifest,
  removeGeneration,
  writeManifest,
} from "../generations.ts";
import { archivedIn } from "../manifest.ts";
import { inParallel } from "../parallel.ts";
import { requireVerified, verifyGeneration } from "../verify.ts";
import { getFile } from "./get-file.ts";
import { keyOf, manifestText, type Storage, type StoredGeneration } from "./stored-generations.ts";
import { filesAtOnce } from "./upload.ts";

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
  const place = storage.bucket.placeOf(keyOf(storage, stored, ""));
  if (content.kind === "unreadable") throw content.error;
  if (content.kind === "interrupted") throw new ArchiveError(place, "has no manifest: its upload did not end");
  const { manifest, digest } = content;
  const there = (await listGenerations(volume)).find(({ nonce }) => nonce === stored.nonce);
  if (there && (await isIntact(there, content, signal))) return content;
  if (there) await removeGeneration(there);
  const generation = await makeGeneration(volume, stored);
  try {
    await getFiles(storage, generation, content, signal);
    const written = await writeManifest(generation, await manifestText(storage, stored, signal));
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

function getFiles(storage: Storage, generation: Generation, { manifest }: ReadManifest, signal: AbortSignal) {
  const files = archivedIn(manifest).flatMap((each) => each.files);
  const tasks = files.map(({ path, storedBytes }) => (stop: AbortSignal) => {
    const key = keyOf(storage, generation, path);
    return getFile(storage.bucket, key, join(generation.directory, path), storedBytes, stop);
  });
  return inParallel(tasks, filesAtOnce, signal);
}
