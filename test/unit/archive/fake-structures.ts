import type { ClusterStructures, NamedStructure } from "../../../src/engine/maps/client.ts";

const mostItems = 7;

/** Structures in memory: what is put into one twice is there twice. Entries with keys are written `key=value`. */
export class FakeStructures {
  readonly contents = new Map<string, { readonly structure: NamedStructure; items: string[] }>();
  /** Items that one of them takes at most. */
  room = Number.POSITIVE_INFINITY;

  readonly #ringbufferWrites = new Map<string, number>();
  /** Names of those whose content is in a store. */
  readonly stored = new Set<string>();

  hold(structure: NamedStructure, items: readonly string[]): void {
    this.contents.set(`${structure.kind} ${structure.name}`, { structure, items: [...items] });
  }

  text(): Record<string, readonly string[]> {
    return Object.fromEntries([...this.contents].map(([name, { items }]) => [name, items]));
  }

  /** @param called at each call, before anything happens */
  open(called: () => void): ClusterStructures {
    const itemsOf = ({ kind, name }: NamedStructure) => this.contents.get(`${kind} ${name}`)?.items ?? [];
    return {
      size: async (structure) => {
        called();
        return itemsOf(structure).length;
      },
      ringbufferWrites: async (name) => this.#ringbufferWrites.get(name) ?? 0,
      stores: async () => Object.fromEntries([...this.stored].map((name) => [name, true])),
      async *read(structure) {
        called();
        const items = itemsOf(structure);
        for (let at = 0; at < items.length; at += mostItems) {
          const batch = items.slice(at, at + mostItems).map(entryOf);
          yield Object.assign(batch, { [Symbol.dispose]: () => {} });
        }
      },
      makeEmpty: async (structure) => {
        called();
        this.hold({ kind: structure.kind, name: structure.name }, []);
        this.#ringbufferWrites.delete(structure.name);
      },
      append: async (structure, entries) => {
        const added = Array.from(entries, ({ key, value }) => (key.length > 0 ? `${key}=${value}` : String(value)));
        // The engine may have taken them although nobody hears its answer.
        const items = itemsOf(structure);
        if (structure.kind === "ringbuffer") {
          items.push(...added);
          this.#ringbufferWrites.set(structure.name, (this.#ringbufferWrites.get(structure.name) ?? 0) + added.length);
          items.splice(0, items.length - this.room);
        } else if (items.length + added.length <= this.room) items.push(...added);
        called();
      },
    };
  }
}

function entryOf(item: string) {
  const [value = "", key = ""] = item.split("=").reverse();
  return { key: Buffer.from(key), value: Buffer.from(value) };
}
