/** Finds the configurations of data structures that have an external store or that expire entries. */

import type { StructureConfig } from "../../hazelcast/data-structure-config.ts";

/** Maps configuration names, which may be patterns, to whether the configuration has a given property. */
export type FlagByConfigName = Readonly<Record<string, boolean>>;

/** The XML element that configures a store, for each kind of structure that can have one. */
const storeElements = { queue: "queue-store", ringbuffer: "ringbuffer-store" } as const;

type StoredKind = keyof typeof storeElements;

export function mayHaveStore(kind: string): kind is StoredKind {
  return Object.hasOwn(storeElements, kind);
}

export function findStoreConfigs(configs: readonly StructureConfig[], kind: StoredKind): FlagByConfigName {
  return testConfigs(configs, kind, ({ settings }) => settings[`${storeElements[kind]}@enabled`] === "true");
}

/** Returns which map configurations expire entries by default. */
export function findExpiringMapConfigs(configs: readonly StructureConfig[]): FlagByConfigName {
  return testConfigs(
    configs,
    "map",
    ({ settings }) => settings["time-to-live-seconds"] !== "0" || settings["max-idle-seconds"] !== "0",
  );
}

function testConfigs(
  configs: readonly StructureConfig[],
  kind: string,
  predicate: (config: StructureConfig) => boolean,
): FlagByConfigName {
  return Object.fromEntries(
    configs.filter(({ section }) => section === kind).map((config) => [config.name, predicate(config)]),
  );
}
