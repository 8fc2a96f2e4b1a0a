/**
 * Finds the copy to restore. `archive search` looks back from the recorded copy, which cannot be read on the volume.
 * `archive search-newer` looks at the copies that were made after the operator's record was exported.
 */

import { ArchiveError } from "../../format/errors.ts";
import type { Manifest } from "../../format/manifest.ts";
import { type ArchiveJobResult, buildJobResult } from "../../job/build-job-result.ts";
import type { NewerSearchTask, SearchTask } from "../arguments.ts";
import { describeCopy, describeIncomplete, skippedField } from "../describe-copies.ts";
import { type Copy, copiesInBucket, copiesOnVolume, findDamage, locationField } from "./list-copies.ts";
import { type CopyOrigin, whyCopyIsSkipped } from "./why-copy-is-skipped.ts";

type Search = SearchTask | NewerSearchTask;
type Found = ArchiveJobResult & { readonly location?: string };
export type SearchResult = (Found | { readonly noBackup: true }) & { readonly skipped?: string };

/** A restore from a good copy may be waiting, so a silent store gets about a minute. The operator decides on further attempts. */
const retryPolicy = { attempts: 4, firstPauseMillis: 2_000, idleTimeoutMillis: 15_000 };

/**
 * Puts the first good candidate on the volume, unless it is there already, and names the copies that it skips.
 * @throws ArchiveError if the volume or the bucket fails, or if nothing can stand in for an unreadable copy
 */
export async function findCopy(task: Search, signal: AbortSignal): Promise<SearchResult> {
  const startedAt = performance.now();
  using clients = new DisposableStack();
  const copies = await listCopies(task, clients, signal);
  const looksBack = task.kind === "search";
  const skips = new Map<Copy | string, string>();
  for (const copy of candidates(task, copies)) {
    const { content } = copy;
    // Damage is reported for each place, but a newer copy counts as skipped only if neither place has a good one.
    const key = looksBack ? copy : copy.nonce;
    if (content.kind !== "complete") skips.set(key, describeIncomplete(copy));
    if (content.kind !== "complete" || !content.verified) continue;
    const reason = looksBack ? undefined : whyCopyIsSkipped(task, originOf(copy, content.manifest, copies));
    const problem = reason ?? (await findDamage(copy, content, signal));
    if (problem === undefined) {
      skips.delete(key);
      const result = buildJobResult({ ...copy, ...content }, startedAt);
      return { ...result, ...locationField(copies, copy), ...skippedField([...skips.values()]) };
    }
    skips.set(key, looksBack ? problem : `${describeCopy(copy)} ${reason ?? `cannot be read: ${problem}`}`);
  }
  if (!looksBack) return { noBackup: true, ...skippedField([...skips.values()]) };
  const nowhere = `no intact copy of it or of an earlier backup since the last start was found (copies of any age: ${copies.length})`;
  throw new ArchiveError(task.directory, [nowhere, ...skips.values()].join("; "), { reason: "CopyUnreadable" });
}

async function listCopies(task: Search, clients: DisposableStack, signal: AbortSignal): Promise<Copy[]> {
  const places = task.kind === "search" ? task : { ...task, access: { ...task.access, retryPolicy } };
  const onVolume = await copiesOnVolume(places, signal);
  try {
    return [...onVolume, ...(await copiesInBucket(places, clients, signal))];
  } catch (error) {
    // If the recorded copy is the first choice, the bucket can have nothing better.
    const first = candidates(task, onVolume).find(({ content }) => content.kind === "complete" && content.verified);
    if (first?.content.kind !== "complete" || first.nonce !== task.noted) throw error;
    await first.verify(first.content).catch(() => Promise.reject(error));
    return onVolume;
  }
}

/**
 * Returns the copies to try or to name, in order. Only earlier backups of the same engine cluster can stand in for the
 * recorded copy. Any other may have been made after a loss, or hold state that the user has discarded.
 */
function candidates(task: Search, copies: readonly Copy[]): Copy[] {
  const others = copies.filter(({ nonce }) => nonce !== task.noted).sort((a, b) => timeOf(b) - timeOf(a));
  if (task.kind === "search-newer") return others.filter((copy) => timeOf(copy) > task.newerThan);
  const isEarlier = ({ cluster, live }: Manifest) =>
    cluster.id === task.clusterId && Date.parse(live?.since ?? "") < task.before;
  return [
    ...copies.filter(({ content }) => content.kind !== "complete"),
    ...copies.filter(({ content, nonce }) => content.kind === "complete" && nonce === task.noted),
    ...others.filter(({ content }) => content.kind === "complete" && isEarlier(content.manifest)),
  ];
}

/** A copy on the volume whose manifest cannot be read may be of any age. */
function timeOf({ content, createdAt }: Copy): number {
  if (content.kind !== "complete") return createdAt?.getTime() ?? Number.MAX_SAFE_INTEGER;
  return Date.parse(content.manifest.live?.since ?? content.manifest.createdAt);
}

function originOf(copy: Copy, { cluster, live }: Manifest, copies: readonly Copy[]): CopyOrigin {
  const backup = copy.location === undefined ? "LocalBackup" : "UploadedBackup";
  return {
    writer: cluster.uid,
    clusterId: cluster.id,
    at: timeOf(copy),
    doubtful: "doubtful" in copy.content,
    abandoned: copies.some(({ nonce, marks }) => nonce === copy.nonce && marks?.includes("abandoned")),
    kind: live ? backup : "Archive",
  };
}
