/** Maps configuration names, which may be patterns, to whether the configuration has a given property. */
export type Configured = Readonly<Record<string, boolean>>;

/** The XML element that configures a store, for each kind of structure that can have one. */
const elements = { queue: "queue-store", ringbuffer: "ringbuffer-store" } as const;

type StoredKind = keyof typeof elements;

export function mayHaveStore(kind: string): kind is StoredKind {
  return Object.hasOwn(elements, kind);
}

/**
 * Returns which configurations have an external store.
 * @param config a member's full configuration, as the engine generates it
 */
export function storesIn(config: string, kind: StoredKind): Configured {
  return configured(config, kind, (its) => its.includes(`<${elements[kind]} enabled="true"`));
}

/**
 * Returns which map configurations expire entries by default.
 * @param config the same as for `findStoreConfigs`
 */
export function expiringMapsIn(config: string): Configured {
  return configured(config, "map", (its) =>
    // Only the first occurrence counts, because a near cache has the same elements after those of the map.
    ["time-to-live-seconds", "max-idle-seconds"].some((element) => !its.split(`<${element}>`, 2)[1]?.startsWith("0<")),
  );
}

function configured(config: string, kind: string, has: (its: string) => boolean): Configured {
  const all = config.matchAll(new RegExp(`<${kind} name="([^"]*)">(.*?)</${kind}>`, "gs"));
  return Object.fromEntries(Array.from(all, ([, name = "", its = ""]) => [plain(name), has(its)]));
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Replaces XML entities with their characters. */
export function plain(text: string): string {
  return text.replace(/&(#\d+|[a-z]+);/g, (whole, name: string) =>
    name.startsWith("#") ? String.fromCodePoint(Number(name.slice(1))) : (entities[name] ?? whole),
  );
}
