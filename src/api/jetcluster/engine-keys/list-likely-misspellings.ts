import type { KeyTable } from "./key-change-policy-types.ts";

/** A key name that the engine does not recognize, together with advice on what to write instead. */
export interface Misspelling {
  readonly name: string;
  readonly correction: string;
}

/**
 * Lists the likely misspellings of the keys of one section, such as `partitionGroup` and `partition_group` for
 * `partition-group`.
 */
export function listMisspellings(keys: KeyTable): Misspelling[] {
  return Object.entries(keys).flatMap(([key, policy]) => {
    const correction = policy.kind === "Owned" ? policy.alternative : `write ${key}`;
    return alternativeSpellings(key).map((name) => ({ name, correction }));
  });
}

function alternativeSpellings(key: string): string[] {
  if (!key.includes("-")) return [];
  return [key.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase()), key.replaceAll("-", "_")];
}
