/** Finds the copy that an import reads. It only lists and reads, so read-only credentials and a read-only volume suffice. */

import type { Task } from "../../api/archive/task.ts";
import { newestFirst } from "../../copies/catalog.ts";
import { ArchiveError } from "../format/errors.ts";
import { describeCopy, describeObjection, describeSkip, type NamedCopy } from "../object-storage/describe-copies.ts";
import { chooseDownload } from "../object-storage/latest/choose-download.ts";
import { listBucketCopies, readIncompleteMaps } from "../object-storage/latest/stops-and-marks.ts";
import { openBucket } from "../object-storage/open-bucket.ts";
import { listVolume } from "../volume/volume-catalog.ts";

export const copyField = "spec.startFrom.copy";

interface ChosenCopy {
  readonly id: string;
  readonly generation: number;
  readonly nonce: string;
  readonly digest: string;
}

/** @throws ArchiveError, UsageError */
export async function chooseCopy(task: Task<"import">, signal: AbortSignal): Promise<ChosenCopy> {
  const { place } = task;
  if (typeof place === "string") {
    const label = "the source's volume";
    const chosen = select(label, newestFirst(await listVolume(place)), task);
    const incomplete = task.halfRestored
      .filter(
        ({ since, until }) => Date.parse(since) <= chosen.savedAt && (!until || chosen.beganAt <= Date.parse(until)),
      )
      .map(({ map }) => map);
    requireWholeMaps(label, chosen, incomplete, task);
    return identify(label, chosen, task);
  }
  using bucket = await openBucket(place.location, place);
  const storage = { bucket, prefix: place.location.prefix };
  const label = bucket.objectUrl(storage.prefix);
  const chosen = select(label, await listBucketCopies(storage, signal), task);
  const incomplete = (await readIncompleteMaps(storage, chosen, signal)).map(({ target }) => target);
  requireWholeMaps(label, chosen, incomplete, task);
  return identify(label, chosen, task);
}

function requireWholeMaps(label: string, copy: NamedCopy, incomplete: readonly string[], task: Task<"import">): void {
  const half = task.maps.find(({ name }) => incomplete.includes(name));
  if (!half) return;
  const problem = `${describeCopy(copy)} was made while the map "${half.name}" was half restored`;
  throw new ArchiveError(label, `${problem}; choose another copy with ${copyField}.name`);
}

function select<C extends NamedCopy>(label: string, copies: readonly C[], { name, digest }: Task<"import">): C {
  if (digest !== undefined && !copies.some(({ nonce }) => name?.endsWith(nonce))) {
    const remedy = "to take the newest copy instead, change spec.startFrom.token";
    throw new ArchiveError(label, `no longer has the copy that was chosen; ${remedy}`);
  }
  const { chosen } = chooseDownload(label, copies, name, `${copyField}.name`);
  if (name !== undefined || !chosen.marks.includes("doubtful")) return chosen;
  const doubt = describeSkip({ copy: chosen, objection: "doubtful" });
  throw new ArchiveError(label, `${doubt}; choose this copy or another one with ${copyField}.name`);
}

/** The digest of an earlier task takes precedence, so that opening the copy fails if it has changed. */
function identify(label: string, copy: NamedCopy, task: Task<"import">): ChosenCopy {
  const { number, nonce, content, state } = copy;
  if (content.kind !== "complete")
    throw new ArchiveError(label, `${describeCopy(copy)} ${describeObjection(copy, "incomplete")}`);
  if (state !== "complete") throw new ArchiveError(label, `${describeCopy(copy)} has not been verified`);
  const id = `${content.manifest.live ? "backup" : "archive"}-${number}-${nonce}`;
  return { id, generation: number, nonce, digest: task.digest ?? content.digest };
}
