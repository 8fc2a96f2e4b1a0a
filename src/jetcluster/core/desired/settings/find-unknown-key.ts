/** Finds a key in the settings of a data structure with which no member would start. */

import { entryKeys, nestedMapKeys } from "../../../../api/jetcluster/engine-keys/data-structure-keys.ts";
import {
  newestKnownMinorVersion,
  schemaValidationOption,
} from "../../../../api/jetcluster/engine-keys/reject-unknown-keys.ts";
import { at } from "../../../../hazelcast/config-tree.ts";
import { isPlainObject } from "../../../../lib/hash.ts";
import { truncateText } from "../../../../lib/truncate-text-and-format-time.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { engineFiles } from "../engine-config/render-config-files.ts";
import { type SplitConfig, splitConfig } from "./settings-file.ts";

/** Describes the first unknown key that the spec adds. One that the members' files have already is left alone. */
export function findAddedUnknownKey(context: DesiredContext, running: SplitConfig): string | undefined {
  if (!refusesUnknownKeys(context)) return undefined;
  const existing = listUnknownKeys(running);
  const added = listUnknownKeys(splitConfig(engineFiles(context))).find(({ field, key }) =>
    existing.every((other) => other.field !== field || other.key !== key),
  );
  if (!added) return undefined;
  const [field, key] = [added.field, added.key].map((text) => truncateText(text, 100));
  return `spec.config.hazelcast.${field} has the unknown key ${key}; the known keys are ${added.known.toSorted().join(", ")}`;
}

/** Standalone Jet ignores unknown keys, and a newer engine may have more keys. */
function refusesUnknownKeys({ engine, cluster }: DesiredContext): boolean {
  const isNewer =
    engine.version.split(".", 2).join(".").localeCompare(newestKnownMinorVersion, "en", { numeric: true }) > 0;
  const mayBeOff = cluster.spec.jvm.options.some((option) => option.startsWith(schemaValidationOption));
  return engine.line === "platform" && !isNewer && !mayBeOff;
}

interface UnknownKey {
  readonly field: string;
  readonly key: string;
  readonly known: readonly string[];
}

const entriesOf = (value: unknown): [string, unknown][] => (isPlainObject(value) ? Object.entries(value) : []);

function listUnknownKeys({ entries, fixed }: SplitConfig): UnknownKey[] {
  return Object.entries(entryKeys).flatMap(([section, known]) =>
    [entries[section], fixed[section]].flatMap(entriesOf).flatMap(([name, entry]) => {
      const nested = Object.entries(section === "map" ? nestedMapKeys : {}).flatMap(([key, inside]) =>
        [at(entry, [key])].flat().flatMap((value) => unknownIn(value, `${section}.${name}.${key}`, inside)),
      );
      return [...unknownIn(entry, `${section}.${name}`, known), ...nested];
    }),
  );
}

/** Only the engine knows what a placeholder stands for. */
function unknownIn(value: unknown, field: string, known: readonly string[]): UnknownKey[] {
  return entriesOf(value).flatMap(([key]) =>
    known.includes(key) || key.includes("${") ? [] : [{ field, key, known }],
  );
}
