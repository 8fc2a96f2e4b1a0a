/**
 * Finds the Kafka mappings from which an SQL job can skip records. A snapshot has no offset for a partition that the job
 * has never read from, so after each restart such a partition begins where `auto.offset.reset` says: by default, at its end.
 */

import type { Definition } from "../sql-definitions.ts";
import { kafkaSettings, parseDefinitions, tablesReadBy } from "../sql-definitions.ts";

/** Returns the names of these mappings. Only the given definitions are known, not the others in the cluster's catalog. */
export function mappingsThatSkipRecords(statement: string, mappings: readonly string[]): string[] {
  const definitions = parseDefinitions(mappings);
  return tablesReadBy(statement, definitions)
    .filter((table) => table.kind === "MAPPING" && startsAtEnd(table, definitions))
    .map(({ name }) => name);
}

function startsAtEnd(mapping: Definition, definitions: readonly Definition[]): boolean {
  const tokens = kafkaSettings(mapping, definitions) ?? [];
  const reset = tokens.find((_, at) => tokens[at - 2]?.text === "auto.offset.reset" && tokens[at - 1]?.text === "=");
  return tokens.length > 0 && (reset?.text.trim() ?? "latest") === "latest";
}
