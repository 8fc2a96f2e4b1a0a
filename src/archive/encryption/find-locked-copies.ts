/**
 * Finds the retained copies that no key of the Secret opens, so that the user learns of a dropped key while it may still exist
 * elsewhere. They fail no backup: new copies are needed all the more, and a leaked key may be dropped on purpose.
 */

import type { ArchiveResult } from "../../api/archive/result.ts";
import type { KeySource } from "../../api/archive/task-fields.ts";
import { fitsSeal } from "../format/seal-manifest.ts";
import { shortList } from "../job/build-job-result.ts";
import type { GenerationContent } from "../volume/generation-directories.ts";
import { readKeys } from "./read-keys.ts";

/** The names share the termination message with the rest of the result. */
const keyListBytes = 100;

/** @param copies may have the same copy on the volume and in the bucket */
export async function findLockedCopies(
  copies: readonly { readonly nonce: string; readonly content: GenerationContent }[],
  source: KeySource | undefined,
): Promise<Pick<ArchiveResult, "locked">> {
  const keys = source && (await readKeys(source).catch(() => undefined));
  if (!keys) return {};
  const locked = new Map<string, string>();
  for (const { nonce, content } of copies) {
    const { sealed, encryptedWith = "" } = content.kind === "complete" ? content.manifest : {};
    if (sealed && !keys.some((key) => fitsSeal(sealed, key))) locked.set(nonce, encryptedWith);
  }
  if (locked.size === 0) return {};
  return { locked: { copies: locked.size, keys: shortList([...new Set(locked.values())].sort(), keyListBytes) } };
}
