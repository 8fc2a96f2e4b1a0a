import { ArchiveError } from "../errors.ts";
import type { Content, GenerationName } from "../generations.ts";
import { UsageError } from "./arguments.ts";

type Found = GenerationName & { readonly content: Content };

/**
 * Returns the newest complete generation, or the newest of all if none is complete.
 * @param place names the volume in errors
 * @param found sorted newest first
 * @throws ArchiveError if there are no generations
 */
export function newestComplete<T extends Found>(place: string, found: readonly T[]): T {
  const newest = found.find(({ content }) => content.kind === "complete") ?? found[0];
  if (!newest) throw new ArchiveError(place, "holds no generation");
  return newest;
}

/**
 * Returns the generation that the user named.
 * @param requested `7` or `7-<nonce>`
 * @throws ArchiveError if no generation matches, UsageError if several match
 */
export function named<T extends Found>(place: string, found: readonly T[], wanted: string, flag = "--generation"): T {
  const fitting = found.filter(({ number, nonce }) => wanted === String(number) || wanted === `${number}-${nonce}`);
  const [one, ...others] = fitting;
  if (one && others.length === 0) return one;
  if (one) {
    const names = fitting.map(({ number, nonce }) => `${number}-${nonce}`).join(", ");
    throw new UsageError(`${flag} ${wanted}: there are several; one of ${names} is accepted`);
  }
  const there = found.map(({ number }) => number).join(", ");
  throw new ArchiveError(
    place,
    `holds no generation ${wanted}; ${there === "" ? "there is none" : `there are ${there}`}`,
  );
}
