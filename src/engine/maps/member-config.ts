/** Configurations by their names, which may be patterns, and whether each has what was asked for. */
export type Configured = Readonly<Record<string, boolean>>;

/** Of the kinds that can have one: the element that says so. */
const elements = { queue: "queue-store", ringbuffer: "ringbuffer-store" } as const;

type StoredKind = keyof typeof elements;

export function mayHaveStore(kind: string): kind is StoredKind {
  return Object.hasOwn(elements, kind);
}

/** Those with a store outside of the cluster. @param config a member's whole configuration, as the engine writes it */
export function storesIn(config: string, kind: StoredKind): Configured {
  return configured(config, kind, (its) => its.includes(`<${elements[kind]} enabled="true"`));
}

/** Maps whose entries expire unless they are put otherwise. @param config as for `storesIn` */
export function expiringMapsIn(config: string): Configured {
  return configured(config, "map", (its) =>
    // A near cache has the same elements, behind those of the map.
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
