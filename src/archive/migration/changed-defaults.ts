/** A member reports `default` configurations even if its file has none, so only their values show a user's choice. */

import type { DeclaredNames, StructureConfig } from "../../hazelcast/data-structure-config.ts";

/** The built-in values of the settings that decide which data is kept, by `PATH` or `SECTION PATH`. */
const builtIn: Readonly<Record<string, readonly string[]>> = {
  "backup-count": ["1"],
  "async-backup-count": ["0"],
  "time-to-live-seconds": ["0"],
  "max-idle-seconds": ["0"],
  "max-size": ["0", "2147483647"],
  "empty-queue-ttl": ["-1"],
  "eviction@eviction-policy": ["NONE"],
  "eviction@comparator-class-name": [""],
  "value-collection-type": ["SET"],
  "split-brain-protection-ref": [],
  "priority-comparator-class-name": [],
  "event-journal@enabled": [],
  "map-store@enabled": [],
  "queue-store@enabled": [],
  "ringbuffer-store@enabled": [],
  "map in-memory-format": ["BINARY"],
  "ringbuffer capacity": ["10000"],
};

/** Selects the `default` configurations that differ from the built-in ones, and that the new cluster does not declare. */
export function changedDefaults(configs: readonly StructureConfig[], declared: DeclaredNames): StructureConfig[] {
  return configs.filter(({ section, name, settings, indexes }) => {
    if (name !== "default" || declared[section]?.includes(name)) return false;
    const isChanged = ([path, value]: [string, string]) =>
      (builtIn[`${section} ${path}`] ?? builtIn[path])?.includes(value) === false;
    return indexes.length > 0 || Object.entries(settings).some(isChanged);
  });
}
