import {
  configSectionForKind,
  createConfigLookup,
  type StructureConfig,
} from "../../hazelcast/data-structure-config.ts";
import { withLocation } from "../protocol/errors.ts";
import { partitionForKey, serializeString } from "../protocol/hazelcast-serialization.ts";
import type { Message } from "../protocol/message.ts";
import { createProxy } from "../protocol/messages/maps.ts";
import {
  appendItems,
  destroyProxy,
  hasKeys,
  putEntries,
  ringbufferTail,
  type StructureKind,
  type StructureTarget,
  structureContent,
  structureServiceName,
  structureSize,
} from "../protocol/messages/non-map-structures.ts";
import type { RawEntries, RawEntry } from "../protocol/serialized-entries.ts";
import { BatchSizer } from "./batch-sizer.ts";
import { type FlagByConfigName, findStoreConfigs, mayHaveStore } from "./find-store-and-expiry-configs.ts";
import type { HeapCheck } from "./read-structures/heap-room.ts";
import { readMultimap } from "./read-structures/multimap.ts";
import { readReplicatedMap } from "./read-structures/replicated-map.ts";
import { readRingbuffer } from "./read-structures/ringbuffer.ts";
import {
  type Batches,
  type MemberAccess,
  partitionOfEachMember,
  readWhole,
  referenceBytes,
  type StructureSource,
} from "./read-structures/structure-source.ts";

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
  /**
   * Returns the number of entries. For a multimap, this is the number of values. For a replicated map, it is the size
   * of the fullest copy, which can be less than `read` yields.
   */
  size(structure: NamedStructure): Promise<number>;
  /**
   * Yields all entries in order. Items of a structure without keys have empty keys. Read one structure of unknown size
   * at a time, because each read may count on a member's free heap.
   * @param requireHeap decides about responses that cannot be split. By default, it measures the member's heap.
   * @throws ReadTooLargeError, ReaderOvertakenError
   */
  read(structure: NamedStructure, requireHeap?: HeapCheck): Batches;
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

export interface StructuresTarget extends MemberAccess {
  /** Empty if the members do not reveal their configuration. */
  configs(): Promise<readonly StructureConfig[]>;
  readonly requireHeap: HeapCheck;
  readonly requestBytes: number;
}

export function clusterStructures(target: StructuresTarget): ClusterStructures {
  const { partitionCount, channels, channelFor, streaming, requestBytes } = target;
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
  const size = async (structure: NamedStructure) => {
    const location = locate(structure);
    const copies =
      structure.kind === "replicated map"
        ? partitionOfEachMember(target).map((partition) => ({ ...location, partition }))
        : [location];
    return Math.max(0, ...(await Promise.all(copies.map((copy) => ask(copy, structureSize(copy))))));
  };
  return {
    size,
    async *read(structure, requireHeap = target.requireHeap) {
      const configs = await target.configs();
      const source: StructureSource = {
        ...target,
        location: locate(structure),
        requireHeap,
        size: await size(structure),
        settings: configs.length === 0 ? undefined : structureSettings(configs, structure),
        sizer: new BatchSizer(streaming.batchBytes),
      };
      try {
        for await (const entries of readBatches(source)) if (entries.length > 0) yield entries;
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
      return findStoreConfigs(await target.configs(), kind);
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

export function structureSettings(
  configs: readonly StructureConfig[],
  { kind, name }: NamedStructure,
): StructureConfig["settings"] {
  // The ringbuffer of a reliable topic uses the configuration with the topic's name.
  return createConfigLookup(configs)(configSectionForKind(kind), name.replace(/^_hz_rb_/, ""))?.settings ?? {};
}

function readBatches(source: StructureSource): Batches {
  switch (source.location.kind) {
    case "replicated map":
      return readReplicatedMap(source);
    case "multimap":
      return readMultimap(source);
    case "ringbuffer":
      return readRingbuffer(source);
    // Queues and sets cannot be read in parts, and the parts of a changing list would skip or repeat items.
    case "queue":
    case "set":
    case "list":
      return readWhole(source, structureContent(source.location), { bytes: source.size * referenceBytes });
  }
}

/** A structure named `orders@eu` is stored in the partition of the key `eu`. */
function partitionKey(name: string): string {
  return name.slice(name.indexOf("@") + 1);
}

function* splitIntoRequests(entries: RawEntries, requestBytes: number): Generator<readonly RawEntry[], void, void> {
  let request: RawEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    request.push(entry);
    bytes += entry.key.length + entry.value.length;
    if (bytes < requestBytes) continue;
    yield request;
    request = [];
    bytes = 0;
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
