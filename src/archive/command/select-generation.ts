/**
 * Selects the generation that a command works on. A generation is one archive or backup. It is identified by a number
 * and a nonce, which distinguishes two attempts with the same number.
 */

import { UsageError } from "../command-line/parse-command-line.ts";
import { ArchiveError } from "../format/errors.ts";
import type { GenerationContent, GenerationName } from "../volume/generation-directories.ts";

type Found = GenerationName & { readonly content: GenerationContent };

/**
 * Returns the newest complete generation, or the newest of all if none is complete.
 * @param place names the volume in errors
 * @param found sorted newest first
 * @throws ArchiveError if there are no generations
 */
export function newestComplete<T extends Found>(place: string, found: readonly T[]): T {
  const newest = found.find(({ content }) => content.kind === "complete") ?? found[0];
  if (!newest) throw new ArchiveError(place, "holds no generation of a backup or an archive; check the path or prefix");
  return newest;
}

/**
 * Returns the generation that the user named.
 * @param requested `7` or `7-<nonce>`
 * @throws ArchiveError if no generation matches, UsageError if several match
 */
export function selectGeneration<T extends Found>(
  place: string,
  found: readonly T[],
  requested: string,
  flag = "--generation",
): T {
  const matching = found.filter(
    ({ number, nonce }) => requested === String(number) || requested === `${number}-${nonce}`,
  );
  const [one, ...others] = matching;
  if (one && others.length === 0) return one;
  if (one) {
    const names = matching.map(({ number, nonce }) => `${number}-${nonce}`).join(", ");
    throw new UsageError(`${flag} ${requested} matches several generations; specify one of ${names}`);
  }
  const available = found.map(({ number }) => number).join(", ");
  throw new ArchiveError(
    place,
    `holds no generation ${requested}; ${available === "" ? "no generations exist" : `available generations: ${available}`}`,
  );
}
