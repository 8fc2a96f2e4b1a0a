/** Chooses the copy that `archive download` fetches. */

import { formatShortSize } from "../../../lib/format-numbers.ts";
import { newestComplete, selectGeneration } from "../../command/select-generation.ts";
import { ArchiveError } from "../../format/errors.ts";
import { describeCopy, describeIncomplete } from "../describe-copies.ts";
import { findSecondWriter, writerOf } from "../find-second-writer.ts";
import { type BucketCopy, latestCopy, whyPassedOver } from "./stops-and-marks.ts";

/**
 * @param copies sorted newest first
 * @returns the copy, and why each newer one is skipped
 * @throws ArchiveError, UsageError
 */
export function chooseDownload(place: string, copies: readonly BucketCopy[], name: string | undefined) {
  if (name !== undefined) return { chosen: chooseByName(place, copies, name), skips: [] };
  requireOneWriter(
    place,
    copies.filter(({ isStop }) => !isStop),
  );
  const chosen = latestCopy(copies) ?? newestComplete(place, copies);
  if (whyPassedOver(chosen))
    throw new ArchiveError(place, `${describeSkip(chosen)}, and no good copy is left; choose one with --name`);
  if (chosen.isStop && chosen.content.kind === "interrupted")
    throw new ArchiveError(place, `${describeSkip(chosen)}; to start empty, delete the objects under the prefix`);
  const newer = copies.slice(0, copies.indexOf(chosen));
  requireNoRival(place, chosen, newer);
  return { chosen, skips: newer.map(describeSkip) };
}

/** A recovered cluster that stops before its first backup leaves the same bucket as a drill. */
function requireNoRival(place: string, chosen: BucketCopy, newer: readonly BucketCopy[]): void {
  const rival = newer.find(
    ({ content, marks }) => content.kind === "complete" && marks.includes("foreign") && !marks.includes("abandoned"),
  );
  if (!rival) return;
  const problem =
    `two copies qualify: ${describeWithSize(chosen)}, and the newer ${describeWithSize(rival)}, which ${whyPassedOver(rival)}; ` +
    "give the newer one's ID in --name if that JetCluster was a recovery, and the other's if it was a test";
  throw new ArchiveError(place, problem);
}

function describeWithSize(copy: BucketCopy): string {
  return `${describeCopy(copy)} (${formatShortSize(copy.objects.reduce((sum, { bytes }) => sum + bytes, 0))})`;
}

/** Backups and archives are numbered separately, and a bare number means a backup. */
function chooseByName(place: string, copies: readonly BucketCopy[], name: string): BucketCopy {
  const id = name.replace(/^archive-/, "");
  const ofKind = id.includes("-") ? copies : copies.filter(({ isStop }) => isStop === (id !== name));
  // An archive that was also uploaded by hand is in both folders.
  const exact = ofKind.find(({ number, nonce, content }) => id === `${number}-${nonce}` && content.kind === "complete");
  return exact ?? selectGeneration(place, ofKind, id, "--name");
}

/** If two JetClusters have uploaded in turns, only the user knows which one is wanted. */
function requireOneWriter(place: string, backups: readonly BucketCopy[]): void {
  const newest = backups.find(({ content }) => content.kind === "complete");
  const other = findSecondWriter(backups, writerOf(newest));
  if (!newest || other === undefined) return;
  const both = `${other}, and the one with the UID ${writerOf(newest)} ${describeCopy(newest)}`;
  throw new ArchiveError(place, `two JetClusters share this prefix: ${both}; choose a backup with --name`);
}

function describeSkip(copy: BucketCopy): string {
  const reason = whyPassedOver(copy);
  return reason ? `${describeCopy(copy)} ${reason}` : describeIncomplete(copy);
}
