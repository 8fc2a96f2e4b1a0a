import type { Keys } from "./decision.ts";

/** A name that the engine does not know, and what its writer meant. */
export interface Misspelling {
  readonly name: string;
  /** The correct spelling. */
  readonly key: string;
  readonly says: string;
}

/** `partitionGroup` and `partition_group` for `partition-group`, of the keys of one section. */
export function misspellingsOf(keys: Keys): Misspelling[] {
  return Object.entries(keys).flatMap(([key, decision]) => {
    const says = decision.kind === "Owned" ? decision.instead : `write ${key}`;
    return spellings(key).map((name) => ({ name, key, says }));
  });
}

function spellings(key: string): string[] {
  if (!key.includes("-")) return [];
  return [key.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase()), key.replaceAll("-", "_")];
}
