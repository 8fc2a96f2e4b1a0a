/** Finds the settings that Community Edition rejects, either when it starts or on first use, or that it silently ignores. */

import { asTree, parseBoolean, type Tree, valueAt } from "./yaml-tree.ts";

/** In these paths, `*` stands for any key. */
const switches = [
  "security.enabled",
  "auditlog.enabled",
  "native-memory.enabled",
  "user-code-namespaces.enabled",
  "dynamic-configuration.persistence-enabled",
  "sql.catalog-persistence-enabled",
  "map.*.tiered-store.enabled",
  ...["map", "cache"].flatMap((kind) => [`${kind}.*.data-persistence.enabled`, `${kind}.*.hot-restart.enabled`]),
];
const formats = ["*.*.in-memory-format", "map.*.near-cache.in-memory-format"];

interface Setting {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** @returns dotted paths */
export function findEnterpriseSettings(config: Tree, version: string): string[] {
  const find = (patterns: readonly string[], needsLicense: (value: unknown) => boolean) =>
    patterns
      .flatMap((pattern) => matchingSettings({ path: [], value: config }, pattern.split(".")))
      .filter(({ value }) => needsLicense(value))
      .map(({ path }) => path.join("."));
  const hasFreeCp = /^(4|5\.[2-4])\./.test(version);
  // Community Edition does run a WAN publisher that the user has written.
  const lacksOwnPublisher = (name: unknown) => !valueAt(config, ["wan-replication", String(name), "custom-publisher"]);
  return [
    ...find(switches, (value) => parseBoolean(value) === true),
    ...find(formats, (value) => String(value).toUpperCase() === "NATIVE"),
    ...find(["cp-subsystem.cp-member-count"], (value) => !hasFreeCp && Number(value) !== 0),
    ...find(["wan-replication.*.batch-publisher"], (value) => Object.keys(asTree(value)).length > 0),
    ...find(["map.*.wan-replication-ref"], (value) => Object.keys(asTree(value)).some(lacksOwnPublisher)),
    ...find(["cache.*.wan-replication-ref.name"], lacksOwnPublisher),
  ];
}

function matchingSettings(parent: Setting, [wanted, ...rest]: readonly string[]): Setting[] {
  if (wanted === undefined) return [parent];
  return Object.entries(asTree(parent.value))
    .filter(([key]) => wanted === "*" || key === wanted)
    .flatMap(([key, value]) => matchingSettings({ path: [...parent.path, key], value }, rest));
}
