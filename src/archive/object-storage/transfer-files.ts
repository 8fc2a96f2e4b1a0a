import { sideBySide } from "../async/side-by-side.ts";
import type { ArchivedFile } from "../format/manifest.ts";

/** A transfer holds one part of its file in memory. */
export const defaultPartBytes = 8 * 1024 * 1024;
const partsAtOnce = 4;

/** Transfers four large files at once, or more small ones, for which the wait for the bucket is most of the time. */
export async function transferFiles(
  files: readonly ArchivedFile[],
  run: (file: ArchivedFile, signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const shareOf = ({ storedBytes }: ArchivedFile) => Math.min(1, storedBytes / defaultPartBytes) / partsAtOnce;
  await sideBySide(files, { shareOf, run }, signal);
}
