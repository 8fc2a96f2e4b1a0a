import { lookupIn } from "../../hazelcast/structure-config.ts";
import type { Channel } from "../protocol/channel.ts";
import { partitionOf, textData } from "../protocol/data.ts";
import { withLocation } from "../protocol/errors.ts";
import { type ListRequest, streamList } from "../protocol/list-stream.ts";
import { createProxy } from "../protocol/map-messages.ts";
import type { Message } from "../protocol/message.ts";
import { FramedEntries, type OwnedEntries, type RawEntries, type RawEntry } from "../protocol/raw-entries.ts";
import {
  appendItems,
  destroyProxy,
  hasKeys,
  multimapKeys,
  multimapValues,
  putEntries,
  ringbufferContent,
  ringbufferHead,
  ringbufferTail,
  type StructureKind,
  type StructureTarget,
  serviceOf,
  structureContent,
  structureSize,
} from "../protocol/structure-messages.ts";
import { type Configured, mayHaveStore, storesIn } from "./member-config.ts";
import { structureConfigsIn } from "./structure-configs.ts";

/** A data structure other than a map. */
export interface NamedStructure {
  readonly kind: StructureKind;
  readonly name: string;
}

/**
 * Raw access to queues, lists and the other data structures that are not maps. Reading creates no proxy, so it works in
 * a PASSIVE cluster.
 * @throws EngineError, MalformedError or NoAnswerError from every method, each naming the member and the structure
 */
export interface ClusterStructures {
  /** Returns the number of entries. For a multimap, this is the number of values. */
  size(structure: NamedStructure): Promise<number>;
  /** Yields all entries in order. Items of a structure without keys have empty keys. */
  read(structure: NamedStructure): AsyncGenerator<OwnedEntries, void, void>;
  /**
   * Returns the number of items added to a ringbuffer since its creation, including those that have expired or were
   * overwritten.
   */
  ringbufferWrites(name: string): Promise<number>;
  /**
   * Returns which of the members' configurations have a store. Empty if the members do not trust the caller's address.
   * Writes to a structure with a store also go to the store.
   */
  stores(kind: StructureKind): Promise<Configured>;
  /** Creates the structure on every member and removes any existing content. */
  makeEmpty(structure: NamedStructure): Promise<void>;
  /** Appends entries. The caller must await each call before making the next one. */
  append(structure: NamedStructure, entries: RawEntries): Promise<void>;
}

export interface StructuresTarget {
  readonly partitionCount: number;
  readonly channels: readonly Channel[];
  channelOf(partition: number): Channel;
  memberConfig(): Promise<string>;
  /** Settings for streaming a response that may not fit in memory. */
  readonly streaming: Omit<ListRequest, "address" | "question" | "together">;
  readonly requestBytes: number;
}

export function clusterStructures(target: StructuresTarget): ClusterStructures {
  const { partitionCount, channels, channelOf, memberConfig, streaming, requestBytes } = target;
  const placeOf = (structure: NamedStructure): StructureTarget => {
    const { kind, name } = structure;
    return {
      kind,
      name,
      partition: hasKeys(kind) ? undefined : partitionOf(textData(partitionKeyOf(name)), partitionCount),
    };
  };
  const named = <T>({ kind, name }: NamedStructure, answer: Promise<T>) =>
    answer.catch((error: unknown) => Promise.reject(withLocation(`${kind} ${name}`, error)));
  const ask = <T>(place: StructureTarget, message: Message<T>) =>
    named(place, channelOf(place.partition ?? 0).ask(message));
  /**
   * Every member has a full copy of a replicated map, but some lag slightly. Read from the member with the most
   * entries.
   */
  const fullest = async (structure: NamedStructure) => {
    if (structure.kind !== "replicated map") return placeOf(structure);
    const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
    const places = channels.flatMap((channel) => {
      const partition = partitions.find((each) => channelOf(each) === channel);
      return partition === undefined ? [] : [{ ...placeOf(structure), partition }];
    });
    const sizes = await Promise.all(places.map((place) => ask(place, structureSize(place))));
    return places[sizes.indexOf(Math.max(...sizes))] ?? placeOf(structure);
  };
  const size = async (structure: NamedStructure) => {
    const place = await fullest(structure);
    return ask(place, structureSize(place));
  };
  const contentOf = async (place: StructureTarget) => {
    if (place.kind !== "ringbuffer") return structureContent(place);
    return ringbufferContent(place, await ask(place, ringbufferHead(place)), await ask(place, structureSize(place)));
  };
  return {
    size,
    async *read(structure) {
      const place = await fullest(structure);
      const { address } = channelOf(place.partition ?? 0);
      const together = hasKeys(structure.kind) ? 2 : 1;
      try {
        if (structure.kind === "multimap" && holdsLists(await memberConfig(), structure.name)) {
          return yield* readByKey(target, structure.name);
        }
        const question = await contentOf(place);
        for await (const list of streamList({ ...streaming, address, question, together })) {
          const entries = new FramedEntries(list, hasKeys(structure.kind));
          if (entries.length > 0) yield entries;
        }
      } catch (error) {
        throw withLocation(`${structure.kind} ${structure.name}`, error);
      }
    },
    async ringbufferWrites(name) {
      const place = placeOf({ kind: "ringbuffer", name });
      return Number(await ask(place, ringbufferTail(place))) + 1;
    },
    async stores(kind) {
      if (!mayHaveStore(kind)) return {};
      return storesIn(await memberConfig(), kind);
    },
    async makeEmpty(structure) {
      const proxy = { service: serviceOf(structure.kind), name: structure.name };
      if ((await size(structure)) > 0) await named(structure, channelOf(0).ask(destroyProxy(proxy)));
      await Promise.all(channels.map((channel) => named(structure, channel.ask(createProxy(proxy)))));
    },
    async append(structure, entries) {
      const place = placeOf(structure);
      for (const request of requestsOf(entries, requestBytes)) {
        if (structure.kind === "multimap") {
          const parts = [...byPartition(request, partitionCount)];
          await Promise.all(
            parts.map(([partition, its]) => ask({ ...place, partition }, putEntries({ ...place, partition }, its))),
          );
        } else if (hasKeys(structure.kind)) await ask(place, putEntries(place, request));
        else
          await ask(
            place,
            appendItems(
              place,
              request.map(({ value }) => value),
            ),
          );
      }
    },
  };
}

function holdsLists(config: string, multimap: string): boolean {
  return lookupIn(structureConfigsIn(config))("multimap", multimap)?.settings["value-collection-type"] === "LIST";
}

/** The values of this many keys are in memory at once. */
const keysAtOnce = 64;

/** A member returns all entries of a multimap as a set, which loses the order and the duplicates of a key's list. */
async function* readByKey(target: StructuresTarget, name: string): AsyncGenerator<OwnedEntries, void, void> {
  const { streaming, channelOf, partitionCount } = target;
  const entriesOf = async (key: Buffer) => {
    const partition = partitionOf(key, partitionCount);
    return (await channelOf(partition).ask(multimapValues(name, key, partition))).map((value) => ({ key, value }));
  };
  const request = { ...streaming, address: channelOf(0).address, question: multimapKeys(name), together: 1 } as const;
  for await (const list of streamList(request)) {
    const keys = Array.from(new FramedEntries(list, false), ({ value }) => value);
    for (let from = 0; from < keys.length; from += keysAtOnce) {
      const entries = (await Promise.all(keys.slice(from, from + keysAtOnce).map(entriesOf))).flat();
      if (entries.length > 0) yield Object.assign(entries, { [Symbol.dispose]: () => {} });
    }
  }
}

/** A structure named `orders@eu` is stored in the partition of the key `eu`. */
function partitionKeyOf(name: string): string {
  return name.slice(name.indexOf("@") + 1);
}

function* requestsOf(entries: RawEntries, requestBytes: number): Generator<readonly RawEntry[], void, void> {
  let [request, bytes]: [RawEntry[], number] = [[], 0];
  for (const entry of entries) {
    request.push(entry);
    bytes += entry.key.length + entry.value.length;
    if (bytes < requestBytes) continue;
    yield request;
    [request, bytes] = [[], 0];
  }
  if (request.length > 0) yield request;
}

/** Groups entries by partition. Entries with the same key keep their order. */
function byPartition(entries: readonly RawEntry[], partitionCount: number): ReadonlyMap<number, readonly RawEntry[]> {
  const parts = new Map<number, RawEntry[]>();
  for (const entry of entries) {
    const partition = partitionOf(entry.key, partitionCount);
    const part = parts.get(partition);
    if (part) part.push(entry);
    else parts.set(partition, [entry]);
  }
  return parts;
}
