/** Searches a member's XML configuration for data structures that have an external store or that expire entries. */

/** Maps configuration names, which may be patterns, to whether the configuration has a given property. */
export type FlagByConfigName = Readonly<Record<string, boolean>>;

/** The XML element that configures a store, for each kind of structure that can have one. */
const storeElements = { queue: "queue-store", ringbuffer: "ringbuffer-store" } as const;

type StoredKind = keyof typeof storeElements;

export function mayHaveStore(kind: string): kind is StoredKind {
  return Object.hasOwn(storeElements, kind);
}

/**
 * Returns which configurations have an external store.
 * @param config a member's full configuration, as the engine generates it
 */
export function findStoreConfigs(config: string, kind: StoredKind): FlagByConfigName {
  return testConfigs(config, kind, (its) => its.includes(`<${storeElements[kind]} enabled="true"`));
}

/**
 * Returns which map configurations expire entries by default.
 * @param config the same as for `findStoreConfigs`
 */
export function findExpiringMapConfigs(config: string): FlagByConfigName {
  return testConfigs(config, "map", (its) =>
    // Only the first occurrence counts, because a near cache has the same elements after those of the map.
    ["time-to-live-seconds", "max-idle-seconds"].some((element) => !its.split(`<${element}>`, 2)[1]?.startsWith("0<")),
  );
}

function testConfigs(config: string, kind: string, predicate: (its: string) => boolean): FlagByConfigName {
  const all = config.matchAll(new RegExp(`<${kind} name="([^"]*)">(.*?)</${kind}>`, "gs"));
  return Object.fromEntries(Array.from(all, ([, name = "", its = ""]) => [decodeXmlEntities(name), predicate(its)]));
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Replaces XML entities with their characters. */
export function decodeXmlEntities(text: string): string {
  return text.replace(/&(#\d+|[a-z]+);/g, (whole, name: string) =>
    name.startsWith("#") ? String.fromCodePoint(Number(name.slice(1))) : (entities[name] ?? whole),
  );
}
