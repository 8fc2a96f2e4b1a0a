/**
 * Fetches single files of a backup into the pod's temporary directory. Once they are verified there, neither retention
 * nor an outage of the bucket can interrupt the restore.
 */

import { copyFile, mkdtemp, rm, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Task } from "../../api/archive/task.ts";
import type { Decryption } from "../../api/archive/task-fields.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import { inParallel } from "../async/parallel.ts";
import { admitCopy } from "../encryption/admit-copy.ts";
import { ArchiveError, ioError, WrongFileError } from "../format/errors.ts";
import { FileDigests } from "../format/file-digests.ts";
import type { ArchivedFile, ArchivedMap, Manifest } from "../format/manifest.ts";
import { streamCounts } from "../job/concurrency-limits.ts";
import { downloadManifestText, listStored, objectKey } from "../object-storage/bucket-generations-and-owner.ts";
import { downloadFile } from "../object-storage/download-file.ts";
import { stopsOf } from "../object-storage/latest/stops-and-marks.ts";
import { openBucket } from "../object-storage/open-bucket.ts";
import { findGeneration, generationDirectory, parseGenerationManifest } from "../volume/generation-directories.ts";
import { findParentDirectory, type VerifiedGeneration } from "../volume/verified-generations.ts";
import { findFileProblem } from "../volume/verify-generation-files.ts";

interface SourceCopy extends Omit<Task<"contents">, "kind" | "encryption"> {
  readonly encryption?: Decryption | undefined;
  /** The object that has the settings for encryption, if it is not the JetCluster's. */
  readonly encryptionField?: string;
}

export type Collection = Pick<ArchivedMap, "name" | "entries" | "bytes" | "files">;

/** It has the whole manifest, but only the files that were fetched. */
export interface LocalCopy extends VerifiedGeneration {
  /** @throws ArchiveError if a file is missing or damaged */
  fetch(collections: readonly Collection[]): Promise<void>;
}

interface Origin {
  readonly manifest: Manifest;
  /** The generation's directory or URL, for errors. */
  readonly location: string;
  copy(file: ArchivedFile, to: string, signal: AbortSignal): Promise<void>;
}

/** @throws ArchiveError, ArchiveRefusedError */
export async function openLocalCopy(
  source: SourceCopy,
  cleanup: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<LocalCopy> {
  const { manifest: stored, location, copy } = await openOrigin(source, cleanup, signal);
  const manifest = await admitCopy(
    { manifest: stored, digest: source.digest },
    source.encryption,
    source.encryptionField,
  );
  const directory = await mkdtemp(join(tmpdir(), "restore-"));
  cleanup.defer(() => rm(directory, { recursive: true, force: true }));
  const digests = new FileDigests();
  const fetched = new Set<string>();
  const fetch = async (collections: readonly Collection[]) => {
    const files = collections.flatMap(({ name: map, files }) =>
      files.filter(({ path }) => !fetched.has(path)).map((file) => ({ ...file, map, nonce: source.nonce })),
    );
    await requireDiskSpace(directory, files);
    const tasks = files.map((file) => async (stop: AbortSignal) => {
      const path = join(directory, file.path);
      await copy(file, path, stop);
      const damage = await findFileProblem(path, file, { digests, signal: stop, wasVerified: true });
      if (damage) throw new ArchiveError(`${location}${file.path}`, damage.problem);
      fetched.add(file.path);
    });
    await inParallel(tasks, streamCounts.restore, signal);
  };
  return { manifest, directory, digests, fetch };
}

async function openOrigin(
  { place, generation, nonce, digest: expected }: SourceCopy,
  cleanup: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<Origin> {
  const source = { number: generation, nonce, digest: expected };
  if (typeof place === "string") {
    const { directory, manifest } = await findGeneration(await findParentDirectory(place, source), source);
    const copy = ({ path }: ArchivedFile, to: string) =>
      copyFile(join(directory, path), to).catch((error: unknown) =>
        Promise.reject(ioError(join(directory, path), "cannot be read", error)),
      );
    return { manifest, location: `${directory}/`, copy };
  }
  const bucket = cleanup.use(await openBucket(place.location, place));
  const storage = { bucket, prefix: place.location.prefix };
  const [stop] = await listStored(stopsOf(storage), signal, `${generationDirectory(source)}/`);
  const folder = stop ? stopsOf(storage) : storage;
  const location = bucket.objectUrl(objectKey(folder, source, ""));
  const text = await downloadManifestText(folder, source, signal);
  const { manifest, digest } = parseGenerationManifest(source, location, text);
  if (digest !== expected) throw new WrongFileError(location, "the digest", { found: digest, expected });
  return {
    manifest,
    location,
    copy: ({ path, storedBytes }, to, stop) =>
      downloadFile(bucket, objectKey(folder, source, path), to, storedBytes, stop),
  };
}

/** With less free space than this, a kubelet with default settings evicts pods, which may be members. */
const evictionShare = 0.15;
const negligibleShare = 0.01;

async function requireDiskSpace(directory: string, files: readonly ArchivedFile[]): Promise<void> {
  const needed = files.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
  const { bavail, blocks, bsize } = await statfs(directory);
  const room = Math.floor(bsize * Math.max(bavail - evictionShare * blocks, negligibleShare * bavail));
  if (needed <= room) return;
  throw new Error(
    `the files need ${formatShortSize(needed)} of temporary space, but the pod's node can spare ${formatShortSize(room)}; ` +
      "request that much ephemeral-storage in spec.losslessRestart.archive.resources, or free space on the node",
  );
}
