import { createConfigLookup } from "../../hazelcast/data-structure-config.ts";
import { withLocation } from "../protocol/errors.ts";
import { partitionForKey, serializeString } from "../protocol/hazelcast-serialization.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import type { Message } from "../protocol/message.ts";
import { createProxy } from "../protocol/messages/maps.ts";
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
  structureContent,
  structureServiceName,
  structureSize,
} from "../protocol/messages/non-map-structures.ts";
import { FramedEntries, type OwnedEntries, type RawEntries, type RawEntry } from "../protocol/serialized-entries.ts";
import { type ListRequest, streamList } from "../protocol/stream-list-response.ts";
import { type FlagByConfigName, findStoreConfigs, mayHaveStore } from "./find-store-and-expiry-configs.ts";
import { parseStructureConfigs } from "./parse-structure-config-xml.ts";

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
  stores(kind: StructureKind): Promise<FlagByConfigName>;
  /** Creates the structure on every member and removes any existing content. */
  createEmpty(structure: NamedStructure): Promise<void>;
  /** Appends entries. The caller must await each call before making the next one. */
  append(structure: NamedStructure, entries: RawEntries): Promise<void>;
}

export interface StructuresTarget {
  readonly partitionCount: number;
  readonly channels: readonly Channel[];
  channelFor(partition: number): Channel;
  memberConfig(): Promise<string>;
  /** Settings for streaming a response that may not fit in memory. */
  readonly streaming: Omit<ListRequest, "address" | "message" | "elementsPerEntry">;
  readonly requestBytes: number;
}

export function clusterStructures(target: StructuresTarget): ClusterStructures {
  const { partitionCount, channels, channelFor, memberConfig, streaming, requestBytes } = target;
  const locate = (structure: NamedStructure): StructureTarget => {
    const { kind, name } = structure;
    return {
      kind,
      name,
      partition: hasKeys(kind) ? undefined : partitionForKey(serializeString(partitionKey(name)), partitionCount),
    };
  };
  const withStructureName = <T>({ kind, name }: NamedStructure, response: Promise<T>) =>
    response.catch((error: unknown) => Promise.reject(withLocation(`${kind} ${name}`, error)));
  const ask = <T>(location: StructureTarget, message: Message<T>) =>
    withStructureName(location, channelFor(location.partition ?? 0).request(message));
  /**
   * Every member has a full copy of a replicated map, but some lag slightly. Read from the member with the most
   * entries.
   */
  const locateFullestCopy = async (structure: NamedStructure) => {
    if (structure.kind !== "replicated map") return locate(structure);
    const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
    const locations = channels.flatMap((channel) => {
      const partition = partitions.find((each) => channelFor(each) === channel);
      return partition === undefined ? [] : [{ ...locate(structure), partition }];
    });
    const sizes = await Promise.all(locations.map((location) => ask(location, structureSize(location))));
    return locations[sizes.indexOf(Math.max(...sizes))] ?? locate(structure);
  };
  const size = async (structure: NamedStructure) => {
    const location = await locateFullestCopy(structure);
    return ask(location, structureSize(location));
  };
  const contentRequest = async (location: StructureTarget) => {
    if (location.kind !== "ringbuffer") return structureContent(location);
    return ringbufferContent(
      location,
      await ask(location, ringbufferHead(location)),
      await ask(location, structureSize(location)),
    );
  };
  return {
    size,
    async *read(structure) {
      const location = await locateFullestCopy(structure);
      const { address } = channelFor(location.partition ?? 0);
      const elementsPerEntry = hasKeys(structure.kind) ? 2 : 1;
      try {
        if (structure.kind === "multimap" && holdsLists(await memberConfig(), structure.name)) {
          return yield* readByKey(target, structure.name);
        }
        const message = await contentRequest(location);
        for await (const list of streamList({ ...streaming, address, message, elementsPerEntry })) {
          const entries = new FramedEntries(list, hasKeys(structure.kind));
          if (entries.length > 0) yield entries;
        }
      } catch (error) {
        throw withLocation(`${structure.kind} ${structure.name}`, error);
      }
    },
    async ringbufferWrites(name) {
      const location = locate({ kind: "ringbuffer", name });
      return Number(await ask(location, ringbufferTail(location))) + 1;
    },
    async stores(kind) {
      if (!mayHaveStore(kind)) return {};
      return findStoreConfigs(parseStructureConfigs(await memberConfig()), kind);
    },
    async createEmpty(structure) {
      const proxy = { service: structureServiceName(structure.kind), name: structure.name };
      if ((await size(structure)) > 0) await withStructureName(structure, channelFor(0).request(destroyProxy(proxy)));
      await Promise.all(channels.map((channel) => withStructureName(structure, channel.request(createProxy(proxy)))));
    },
    async append(structure, entries) {
      const location = locate(structure);
      for (const request of splitIntoRequests(entries, requestBytes)) {
        if (structure.kind === "multimap") {
          const parts = [...groupByPartition(request, partitionCount)];
          await Promise.all(
            parts.map(([partition, partitionEntries]) =>
              ask({ ...location, partition }, putEntries({ ...location, partition }, partitionEntries)),
            ),
          );
        } else if (hasKeys(structure.kind)) await ask(location, putEntries(location, request));
        else
          await ask(
            location,
            appendItems(
              location,
              request.map(({ value }) => value),
            ),
          );
      }
    },
  };
}

function holdsLists(config: string, multimap: string): boolean {
  return (
    createConfigLookup(parseStructureConfigs(config))("multimap", multimap)?.settings["value-collection-type"] ===
    "LIST"
  );
}

/** The values of this many keys are in memory at once. */
const keysAtOnce = 64;

/**
 * Reads a multimap one key at a time. A request for all entries would return them as a set, which loses the order and
 * the duplicates of a key's list.
 */
async function* readByKey(target: StructuresTarget, name: string): AsyncGenerator<OwnedEntries, void, void> {
  const { streaming, channelFor, partitionCount } = target;
  const readKeyEntries = async (key: Buffer) => {
    const partition = partitionForKey(key, partitionCount);
    return (await channelFor(partition).request(multimapValues(name, key, partition))).map((value) => ({ key, value }));
  };
  const request = {
    ...streaming,
    address: channelFor(0).address,
    message: multimapKeys(name),
    elementsPerEntry: 1,
  } as const;
  for await (const list of streamList(request)) {
    const keys = Array.from(new FramedEntries(list, false), ({ value }) => value);
    for (let from = 0; from < keys.length; from += keysAtOnce) {
      const entries = (await Promise.all(keys.slice(from, from + keysAtOnce).map(readKeyEntries))).flat();
      if (entries.length > 0) yield Object.assign(entries, { [Symbol.dispose]: () => {} });
    }
  }
}

/** A structure named `orders@eu` is stored in the partition of the key `eu`. */
function partitionKey(name: string): string {
  return name.slice(name.indexOf("@") + 1);
}

function* splitIntoRequests(entries: RawEntries, requestBytes: number): Generator<readonly RawEntry[], void, void> {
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
function groupByPartition(
  entries: readonly RawEntry[],
  partitionCount: number,
): ReadonlyMap<number, readonly RawEntry[]> {
  const parts = new Map<number, RawEntry[]>();
  for (const entry of entries) {
    const partition = partitionForKey(entry.key, partitionCount);
    const part = parts.get(partition);
    if (part) part.push(entry);
    else parts.set(partition, [entry]);
  }
  return parts;
}
