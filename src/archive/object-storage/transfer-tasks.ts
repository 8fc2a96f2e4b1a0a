/** Implements the tasks `upload` and `download`. */

import type { TaskResult } from "../../api/archive/result.ts";
import type { Task } from "../../api/archive/task.ts";
import type { IncompleteMap } from "../../api/jetcluster/incomplete-map-schema.ts";
import type { Copy } from "../../copies/catalog.ts";
import { chooseInsteadOfBucket } from "../../copies/choose.ts";
import { newestComplete, selectGeneration } from "../command/select-generation.ts";
import { admitCopy } from "../encryption/admit-copy.ts";
import { findLockedCopies } from "../encryption/find-locked-copies.ts";
import { ArchiveError } from "../format/errors.ts";
import type { Manifest } from "../format/manifest.ts";
import { type ArchiveJobResult, buildJobResult, truncateToBytes } from "../job/build-job-result.ts";
import { listGenerations } from "../volume/generation-directories.ts";
import { type ArchiveName, openGeneration } from "../volume/verified-generations.ts";
import { listVolume } from "../volume/volume-catalog.ts";
import { claimDirectory, ownerFileName, volumeOwner, volumeRoot } from "../volume/volume-ownership.ts";
import { type Storage, storageOwner } from "./bucket-generations-and-owner.ts";
import { noteFields, skippedField } from "./describe-copies.ts";
import { download } from "./download.ts";
import { timeAndLocation } from "./latest/catch-up.ts";
import { chooseDownload } from "./latest/choose-download.ts";
import {
  incompleteMark,
  listBucketCopies,
  locationOf,
  readIncompleteMaps,
  removeUnusedMarks,
} from "./latest/stops-and-marks.ts";
import { takeOverPrefix } from "./latest/take-over-prefix.ts";
import { optionNames } from "./option-names.ts";
import { pruneBucket, settleUpload, tryCleanup, upload } from "./upload.ts";

export type TransferResult = ArchiveJobResult & { readonly outcome: "Copy" };

/** @throws ArchiveError, UsageError */
export async function uploadFrom(storage: Storage, task: Task<"upload">, signal: AbortSignal): Promise<TransferResult> {
  const startedAt = performance.now();
  const { directory, name, keep, keepDays, noted, pinned } = task;
  const owner = await volumeOwner(directory);
  if (!owner) throw new ArchiveError(directory, `has no ${ownerFileName}: nothing was ever archived here`);
  const found = await listGenerations(directory);
  const newest = found.find(({ content }) => content.kind === "complete" && content.verified);
  const chosen =
    name === undefined
      ? (newest ?? newestComplete(directory, found))
      : selectGeneration(directory, found, name, "--name");
  if (task.takeOver) await takeOverPrefix(storage, owner, task.takeOver, signal);
  const { notAborted, ...uploaded } = await upload(storage, owner, chosen, signal, {
    marks: incompleteMark(task.incompleteMaps),
    onlyEncrypted: task.onlyEncrypted,
  });
  const onVolume = await listVolume(volumeRoot(directory));
  const inherited = onVolume.map(({ nonce }) => nonce);
  const uploader = { uid: uploaded.manifest.cluster.uid, createdAt: task.createdAt, inherited };
  const { copies, rival } = await settleUpload(storage, chosen.nonce, uploader, signal);
  let removed: readonly number[] = [];
  const notRemoved = await tryCleanup(async () => {
    const removal = await pruneBucket(copies, chosen.nonce, { keep, keepDays, noted, pinned }, signal);
    removed = removal.removed;
    if (removal.problem) throw removal.problem;
    await removeUnusedMarks(storage, signal);
  });
  const retained = copies.filter(({ kind, number }) => kind !== "backup" || !removed.includes(number));
  return {
    ...transferResult(storage, uploaded, startedAt),
    removed: removed.length,
    ...noteFields(rival, notRemoved ?? notAborted),
    ...(await findLockedCopies([...onVolume, ...retained], task.encryption)),
  };
}

/** @throws ArchiveError, UsageError */
export async function downloadTo(
  storage: Storage,
  task: Task<"download">,
  signal: AbortSignal,
): Promise<TransferResult | TaskResult<"NoCopy">> {
  const startedAt = performance.now();
  const { directory, name } = task;
  const place = storage.bucket.objectUrl(storage.prefix);
  const found = await listBucketCopies(storage, signal);
  if (task.allowEmpty && name === undefined && found.length === 0) return confirmEmpty(storage, signal);
  const local = task.orVolume && (await findOnVolume(task, found, signal));
  if (local) return { outcome: "Copy", ...buildJobResult(local, startedAt) };
  const { chosen, latest, skips } = chooseDownload(place, found, name, optionNames(task.bucket).name);
  const owner = task.owner ?? (await storageOwner(storage, signal));
  if (!owner)
    throw new ArchiveError(place, `has no ${ownerFileName}: specify the JetCluster that owns the volume (--owner)`);
  // This comes first, because the download replaces a different copy of the same name on the volume.
  const { content } = chosen;
  const whole = content.kind === "complete" &&
    !task.asStored && { manifest: await admitCopy(content, task.encryption) };
  await claimDirectory(directory, owner);
  const incomplete = await readIncompleteMaps(storage, chosen, signal);
  // Among the backups, the archive of a stop would take the place of one.
  const read = await download(
    chosen.folder,
    chosen,
    chosen.kind === "archive" ? volumeRoot(directory) : directory,
    signal,
  );
  const result = transferResult(chosen.folder, { ...read, ...whole }, startedAt);
  const other = latest && latest.nonce !== chosen.nonce && { latest: timeAndLocation(latest) };
  return { ...result, ...other, ...skippedField(skips), ...incompleteMapFields(result, incomplete) };
}

async function findOnVolume(
  { directory, owner, encryption }: Task<"download">,
  bucket: readonly Copy[],
  signal: AbortSignal,
) {
  const volume = volumeRoot(directory);
  const copy = chooseInsteadOfBucket(await listVolume(volume), bucket);
  if (!owner || copy?.content.kind !== "complete") return undefined;
  const found = { ...copy, ...copy.content };
  const { manifest } = await openGeneration({ directory: volume, owner, encryption }, found, { signal });
  return { ...found, manifest };
}

/** The records share the termination message with the names of the jobs. */
function incompleteMapFields({ names }: ArchiveJobResult, maps: readonly IncompleteMap[]) {
  if (maps.length === 0) return {};
  return { names: truncateToBytes(names, 650), incompleteMaps: truncateToBytes(maps, 1_000) };
}

/**
 * A cluster may start empty only if the store has answered and lists nothing under the prefix. Any other object
 * suggests that the backups have expired or that the prefix is wrong, and the user must decide about that.
 * @throws ArchiveError
 */
async function confirmEmpty({ bucket, prefix }: Storage, signal: AbortSignal): Promise<TaskResult<"NoCopy">> {
  const location = bucket.objectUrl(prefix);
  for await (const { key } of bucket.objects(prefix, signal)) {
    // Web consoles create such objects to represent folders.
    if (key.endsWith("/")) continue;
    const remedy = "check the prefix, recover the backups, or delete the objects under the prefix to start empty";
    throw new ArchiveError(location, `holds no backup, but is not empty because it contains ${key}; ${remedy}`);
  }
  return { outcome: "NoCopy", location };
}

function transferResult(
  storage: Storage,
  { digest, manifest }: Pick<ArchiveName, "digest"> & { readonly manifest: Manifest },
  startedAt: number,
): TransferResult {
  const name = { ...manifest.generation, digest };
  const location = locationOf(storage, name);
  return { outcome: "Copy", ...buildJobResult({ ...name, manifest }, startedAt), location };
}
