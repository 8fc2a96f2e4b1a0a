/** Names copies in results and errors by the IDs that `kubectl jet backup restore` accepts. */

import { truncateText } from "../../lib/truncate-text-and-format-time.ts";
import type { GenerationContent, GenerationName } from "../volume/generation-directories.ts";

export interface NamedCopy extends GenerationName {
  readonly content: GenerationContent;
  /** Known from the folder in a bucket, even without a manifest. */
  readonly isStop?: boolean;
}

export function describeCopy({ number, nonce, content, isStop }: NamedCopy): string {
  if (content.kind !== "complete") return `${isStop ? "archive" : "backup"}-${number}-${nonce}`;
  const { live, createdAt } = content.manifest;
  return `${live ? "backup" : "archive"}-${number}-${nonce} of ${live?.since ?? createdAt}`;
}

export function describeIncomplete(copy: NamedCopy): string {
  const problem = copy.content.kind === "unreadable" ? copy.content.error.message : "it has no manifest";
  return `${describeCopy(copy)} cannot be read: ${problem}`;
}

/** The space that the rest of a result leaves in a termination message. */
export const maxNoteLength = 600;

/** @param skips newest first */
export function skippedField(skips: readonly string[]): { skipped?: string } {
  const text = skips.join("; ");
  const total = text.length > maxNoteLength ? ` (${skips.length} in all)` : "";
  return text === "" ? {} : { skipped: truncateText(text, maxNoteLength) + total };
}
