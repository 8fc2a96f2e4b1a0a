/** Chooses the copy that a download or an import fetches. */

import { choose } from "../../../copies/choose.ts";
import { formatShortSize } from "../../../lib/format-numbers.ts";
import { newestComplete, selectGeneration } from "../../command/select-generation.ts";
import { ArchiveError } from "../../format/errors.ts";
import { describeCopy, describeSkip, type NamedCopy } from "../describe-copies.ts";

/**
 * @param copies sorted newest first
 * @param option what errors call the setting that has the name
 * @returns the copy, the one that a recovery without a name prefers, and why each newer one is skipped
 * @throws ArchiveError, UsageError
 */
export function chooseDownload<C extends NamedCopy>(
  place: string,
  copies: readonly C[],
  name: string | undefined,
  option: string,
) {
  const { chosen: latest, rival, skipped } = choose(copies, { kind: "recovery" });
  if (name !== undefined) return { chosen: chooseByName(place, copies, name, option), latest, skips: [] };
  if (latest && rival) {
    const problem =
      `two copies qualify: ${describeWithSize(latest)}, and ${describeWithSize(rival)}; ` +
      `only you know which state you want, so recover again with ${option} set to ${idOf(latest)}, or with ${option} set to ${idOf(rival)}`;
    throw new ArchiveError(place, problem);
  }
  const chosen = latest ?? newestComplete(place, copies);
  const skip = skipped.find(({ copy }) => copy === chosen);
  if (skip && skip.objection !== "incomplete")
    throw new ArchiveError(place, `${describeSkip(skip)}, and no good copy is left; choose one with ${option}`);
  if (skip && chosen.kind === "archive" && chosen.state === "interrupted")
    throw new ArchiveError(place, `${describeSkip(skip)}; to start empty, delete the objects under the prefix`);
  return { chosen, latest, skips: skipped.map(describeSkip) };
}

const idOf = ({ kind, number, nonce }: NamedCopy) => `${kind}-${number}-${nonce}`;

function describeWithSize(copy: NamedCopy): string {
  return `${describeCopy(copy)} (${formatShortSize(copy.bytes)}, by the JetCluster with the UID ${copy.writer})`;
}

/** Backups and archives are numbered separately, and a bare number means a backup. */
function chooseByName<C extends NamedCopy>(place: string, copies: readonly C[], name: string, option: string): C {
  const id = name.replace(/^archive-/, "");
  const ofKind = id.includes("-") ? copies : copies.filter(({ kind }) => kind === (id === name ? "backup" : "archive"));
  // An archive that was also uploaded by hand is in both folders.
  const exact = ofKind.find(({ number, nonce, content }) => id === `${number}-${nonce}` && content.kind === "complete");
  return exact ?? selectGeneration(place, ofKind, id, option);
}
