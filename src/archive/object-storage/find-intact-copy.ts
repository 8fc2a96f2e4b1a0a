/** Implements `archive search`, which runs when the copy that the operator has recorded cannot be read on the volume. */

import { ArchiveError } from "../format/errors.ts";
import { type ArchiveJobResult, buildJobResult } from "../job/build-job-result.ts";
import {
  type GenerationContent,
  generationDirectory,
  listGenerations,
  type ReadManifest,
} from "../volume/generation-directories.ts";
import { openGeneration } from "../volume/verified-generations.ts";
import { claimVolume, openBackups } from "../volume/volume-ownership.ts";
import type { SearchTask } from "./arguments.ts";
import { listStored } from "./bucket-generations-and-owner.ts";
import { download } from "./download.ts";
import { openBucket } from "./open-bucket.ts";

interface Copy {
  readonly content: GenerationContent;
  readonly location?: string;
  /** Resolves when an intact copy is on the volume. */
  verify(read: ReadManifest): Promise<unknown>;
}

export interface SearchResult extends ArchiveJobResult {
  readonly location?: string;
  /** What else could not be read. */
  readonly skipped?: string;
}

/** The space that the rest of the result leaves in a termination message. */
const maxSkippedLength = 600;

/**
 * Puts the newest intact copy on the volume, unless it is there already.
 * @throws ArchiveError if there is none, or if the bucket fails and so may have a newer one
 */
export async function findIntactCopy(task: SearchTask, signal: AbortSignal): Promise<SearchResult> {
  const startedAt = performance.now();
  using clients = new DisposableStack();
  const onVolume = await copiesOnVolume(task, signal);
  const inBucket = await copiesInBucket(task, clients, signal).catch(async (error: unknown) => {
    // The bucket can have nothing better than the recorded copy.
    const [newest] = newestFirst(task, onVolume);
    if (newest?.content.manifest.generation.nonce !== task.noted) throw error;
    return await newest.verify(newest.content).then(
      () => [],
      () => Promise.reject(error),
    );
  });
  const copies = [...onVolume, ...inBucket];
  const problems = copies.flatMap(({ content }) => (content.kind === "unreadable" ? content.error.message : []));
  for (const { content, location, verify } of newestFirst(task, copies)) {
    try {
      await verify(content);
      return {
        ...buildJobResult({ ...content.manifest.generation, ...content }, startedAt),
        ...(location !== undefined && { location }),
        ...(problems.length > 0 && { skipped: problems.join("; ").slice(0, maxSkippedLength) }),
      };
    } catch (error) {
      // An error code comes from the store or the disk, and says nothing about the copy in the bucket.
      if (signal.aborted || !(error instanceof ArchiveError) || (location !== undefined && "code" in error))
        throw error;
      problems.push(error.message);
    }
  }
  const nowhere = `no intact copy of it or of an earlier backup since the last start was found (copies of any age: ${copies.length})`;
  throw new ArchiveError(task.directory, [nowhere, ...problems].join("; "));
}

/**
 * Only earlier backups of the same engine cluster can stand in for the recorded copy. Any other may have been made after
 * a loss, or hold state that the user has discarded.
 */
function newestFirst({ noted, clusterId, before }: SearchTask, copies: readonly Copy[]) {
  return copies
    .flatMap(({ content, ...copy }) => {
      if (content.kind !== "complete" || !content.verified) return [];
      const { generation, cluster, live } = content.manifest;
      if (generation.nonce === noted) return [{ ...copy, content, at: before }];
      const at = Date.parse(live?.since ?? "");
      return cluster.id === clusterId && at < before ? [{ ...copy, content, at }] : [];
    })
    .sort((a, b) => b.at - a.at);
}

async function copiesOnVolume(task: SearchTask, signal: AbortSignal): Promise<Copy[]> {
  const backups = await openBackups(task.directory, task.owner);
  const generations = [...(await listGenerations(task.directory)), ...(await listGenerations(backups))];
  return generations.map(({ number, nonce, content }) => ({
    content,
    verify: ({ digest }) => openGeneration(task, { number, nonce, digest }, { signal }),
  }));
}

async function copiesInBucket(task: SearchTask, clients: DisposableStack, signal: AbortSignal): Promise<Copy[]> {
  if (!task.location) return [];
  const bucket = clients.use(await openBucket(task.location, task.access));
  const storage = { bucket, prefix: task.location.prefix };
  const backups = await openBackups(task.directory, task.owner);
  await claimVolume(backups, task.owner);
  return (await listStored(storage, signal)).map((stored) => ({
    content: stored.content,
    location: storage.bucket.objectUrl(`${storage.prefix}${generationDirectory(stored)}`),
    verify: () => download(storage, stored, backups, signal),
  }));
}
