import type { ClusterStructures, NamedStructure } from "../../../src/engine/maps/client.ts";

const batchSize = 7;

/** In-memory data structures that keep duplicates. Entries with keys are written as `key=value`. */
export class FakeStructures {
  readonly contents = new Map<string, { readonly structure: NamedStructure; items: string[] }>();
  /** The maximum number of items in one structure. */
  room = Number.POSITIVE_INFINITY;

  readonly #ringbufferWrites = new Map<string, number>();
  /** The names of the structures that are backed by an external store. */
  readonly stored = new Set<string>();

  hold(structure: NamedStructure, items: readonly string[]): void {
    this.contents.set(`${structure.kind} ${structure.name}`, { structure, items: [...items] });
  }

  text(): Record<string, readonly string[]> {
    return Object.fromEntries([...this.contents].map(([name, { items }]) => [name, items]));
  }

  /** @param called runs on every call, before the call has any effect */
  open(called: () => void): ClusterStructures {
    const getItems = ({ kind, name }: NamedStructure) => this.contents.get(`${kind} ${name}`)?.items ?? [];
    return {
      size: async (structure) => {
        called();
        return getItems(structure).length;
      },
      ringbufferWrites: async (name) => this.#ringbufferWrites.get(name) ?? 0,
      stores: async () => Object.fromEntries([...this.stored].map((name) => [name, true])),
      async *read(structure) {
        called();
        const items = getItems(structure);
        for (let at = 0; at < items.length; at += batchSize) {
          const batch = items.slice(at, at + batchSize).map(parseEntry);
          yield Object.assign(batch, { [Symbol.dispose]: () => {} });
        }
      },
      createEmpty: async (structure) => {
        called();
        this.hold({ kind: structure.kind, name: structure.name }, []);
        this.#ringbufferWrites.delete(structure.name);
      },
      append: async (structure, entries) => {
        const added = Array.from(entries, ({ key, value }) => (key.length > 0 ? `${key}=${value}` : String(value)));
        // The engine may have added the items even if its response is lost.
        const items = getItems(structure);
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

function parseEntry(item: string) {
  const [value = "", key = ""] = item.split("=").reverse();
  return { key: Buffer.from(key), value: Buffer.from(value) };
}
