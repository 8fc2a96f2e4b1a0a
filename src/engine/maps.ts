import type { IndexDefinition, RestorableConfig, StructureConfig } from "../hazelcast/structure-config.ts";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "./addresses.ts";
import { isNotTrusted, metadataOf } from "./cluster-metadata.ts";
import { type JobId, parseJobId } from "./job-id.ts";
import { type DirtyEntries, dirtyEntries } from "./maps/dirty-entries.ts";
import { type ExpiryOptions, type MapExpiry, mapExpiry } from "./maps/expiry.ts";
import { type CopyLimits, defaultCopyLimits } from "./maps/limits.ts";
import { expiringMapsIn } from "./maps/member-config.ts";
import { createMapReader, type MapReader } from "./maps/reader.ts";
import { structureConfigsIn } from "./maps/structure-configs.ts";
import { type ClusterStructures, clusterStructures } from "./maps/structures.ts";
import { type ClusterSight, lookFromAll } from "./maps/view.ts";
import { createMapWriter, type MapWriter } from "./maps/writer.ts";
import { type Channel, openChannel } from "./protocol/channel.ts";
import { addConfig, addIndex, mapIndexes } from "./protocol/config-messages.ts";
import { type ConversationRequest, converse } from "./protocol/connection.ts";
import { partitionOf } from "./protocol/data.ts";
import { NoAnswerError } from "./protocol/errors.ts";
import {
  createProxy,
  type DistributedObject,
  distributedObjects,
  flushMap,
  mapForgets,
  mapKeys,
  mapService,
  mapSize,
} from "./protocol/map-messages.ts";
import { clusterMetadata, joinJob, ping } from "./protocol/messages.ts";
import { type CompactSchema, fetchSchema, sendSchema } from "./protocol/schema-messages.ts";
import { destroyProxy, memberConfig } from "./protocol/structure-messages.ts";
import type { ClusterState } from "./rest.ts";
import { isPlatform } from "./server-version.ts";

export type { EntriesByExpiry, ExpiringEntry } from "./maps/expiry.ts";
export type { ClusterStructures, NamedStructure } from "./maps/structures.ts";
export type { ClusterSight } from "./maps/view.ts";
export { ClusterNotWholeError } from "./maps/view.ts";
export { type DistributedObject, mapService } from "./protocol/map-messages.ts";
export type { EntryPlaces, OwnedEntries, RawEntries, RawEntry } from "./protocol/raw-entries.ts";
export type { CompactSchema } from "./protocol/schema-messages.ts";
export { isStructureKind, type StructureKind } from "./protocol/structure-messages.ts";

export interface ClusterMapsOptions {
  readonly clusterName: string;
  /** Every member of the cluster that holds data, and no other. */
  readonly members: readonly MemberAddress[];
  /** Ends everything that is on its way. */
  readonly signal: AbortSignal;
  /** Default: pod addresses, loopback refused. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<CopyLimits>;
}

/**
 * The maps of one cluster, raw, by the engine's client protocol: one connection to each member, kept until `close`. Nothing
 * here makes a proxy of a map but `makeProxy`: the engine's clean-up deletes snapshot maps with a proxy and no job record.
 * Every method @throws EngineError, MalformedError, NoAnswerError, each naming the member.
 */
export interface ClusterMaps {
  readonly partitionCount: number;
  /** A fresh look at every member. @throws ClusterNotWholeError */
  look(): Promise<ClusterSight>;
  /** What one member says of the cluster's state: cheap enough to be asked often. A `look` says what all do. */
  state(): Promise<ClusterState>;
  /** Everything distributed that any member knows of, by kind and name. */
  objects(): Promise<readonly DistributedObject[]>;
  size(name: string): Promise<number>;
  /** How many keys a small map has, and in which partitions they are. Entries that have expired may be missing. */
  keys(name: string): Promise<{ readonly count: number; readonly partitions: ReadonlySet<number> }>;
  /** By the map's configuration: its entries end by age, or make room for others. */
  forgetsEntries(name: string): Promise<boolean>;
  reader(name: string): MapReader;
  writer(name: string): MapWriter;
  expiry(name: string, options?: ExpiryOptions): MapExpiry;
  /** Map configurations by their names, which may be patterns, and whether entries expire by them. None where members do not trust our address. */
  expiringMaps(): Promise<Readonly<Record<string, boolean>>>;
  /** The current configurations of data structures. Empty if the members do not trust our address. */
  configs(): Promise<readonly StructureConfig[]>;
  addConfig(config: RestorableConfig): Promise<void>;
  /** Empty on Jet 4.5, and if the members do not trust our address. The cluster must not be PASSIVE. */
  indexes(name: string): Promise<readonly IndexDefinition[]>;
  addIndex(name: string, index: IndexDefinition): Promise<void>;
  /** Resolves to false if the map's MapStore has not written its queue in time. The cluster must not be PASSIVE. */
  flush(name: string, withinMillis: number): Promise<boolean>;
  dirtyEntries(): Promise<DirtyEntries>;
  /** Makes the map known to every member: its configuration applies, its name is listed. */
  makeProxy(name: string): Promise<void>;
  /** Removes the map with all that is in it, on every member. */
  remove(name: string): Promise<void>;
  /** How values with this id in Compact form are to be read; undefined: no member knows, as none of 4.x does. */
  schema(id: bigint): Promise<CompactSchema | undefined>;
  /** Makes it known to all members, also to those that come later. */
  addSchema(schema: CompactSchema): Promise<void>;
  /** Makes the master look at these jobs' records now, and not at its next scan. What comes of it shows in a later list. */
  joinJobs(ids: readonly JobId[]): Promise<void>;
  /** What is no map. */
  readonly structures: ClusterStructures;
  close(): void;
}

/** Connects to every member and looks at the cluster. @throws ClusterNotWholeError, EngineError, MalformedError, NoAnswerError */
export async function openClusterMaps(options: ClusterMapsOptions): Promise<ClusterMaps> {
  refuseAddresses(options);
  const limits = { ...defaultCopyLimits, ...options.limits };
  const closing = new AbortController();
  const signal = AbortSignal.any([options.signal, closing.signal]);
  const cluster: Cluster = { clusterName: options.clusterName, members: options.members, limits, signal };
  const close = () => closing.abort();
  try {
    const { owners } = await lookAt(cluster);
    const channels = await Promise.all(
      cluster.members.map((address) => openChannel({ address, clusterName: cluster.clusterName, limits, signal })),
    );
    return clusterMaps(cluster, channelsTo(channels, owners), close);
  } catch (error) {
    close();
    throw error;
  }
}

interface Cluster {
  readonly clusterName: string;
  readonly members: readonly MemberAddress[];
  readonly limits: CopyLimits;
  readonly signal: AbortSignal;
}

interface Channels {
  readonly all: readonly Channel[];
  /** Any will do for what no partition answers. */
  readonly any: Channel;
  /** The partition's owner when we connected; a later one is reached through it. */
  of(partition: number): Channel;
}

function clusterMaps(cluster: Cluster, channels: Channels, close: () => void): ClusterMaps {
  const { partitionCount } = channels.any.peer;
  const { batchBytes, requestBytes } = cluster.limits;
  const target = (name: string) => ({ name, partitionCount, channelOf: channels.of });
  // Members that do not trust our address do not tell their clock.
  const now = () =>
    channels.any.ask(clusterMetadata).then(
      ({ time }) => time,
      (error) => (isNotTrusted(error) ? Date.now() : Promise.reject(error)),
    );
  let config: Promise<string> | undefined;
  // A map's own configuration cannot be asked for in a PASSIVE cluster, the member's can.
  const configured = () => {
    config ??= channels.any.ask(memberConfig).catch(ifNotTrusted(""));
    return config;
  };
  return {
    partitionCount,
    close,
    look: () => lookAt(cluster),
    state: async () => (await metadataOf(channels.any)).state,
    async objects() {
      const lists = await Promise.all(channels.all.map((channel) => channel.ask(distributedObjects)));
      return [...new Map(lists.flat().map((object) => [`${object.service} ${object.name}`, object])).values()];
    },
    size: (name) => channels.any.ask(mapSize(name)),
    async keys(name) {
      const keys = await channels.any.ask(mapKeys(name));
      return { count: keys.length, partitions: new Set(keys.map((key) => partitionOf(key, partitionCount))) };
    },
    // Not told: entries may have ended by themselves.
    forgetsEntries: (name) =>
      channels.any.ask(mapForgets(name)).catch((error) => isNotTrusted(error) || Promise.reject(error)),
    reader: (name) => createMapReader(target(name), batchBytes),
    writer: (name) => createMapWriter(target(name), cluster.limits),
    expiry: (name, options) => mapExpiry({ ...target(name), now, batchBytes, ...options }),
    expiringMaps: async () => expiringMapsIn(await configured()),
    configs: async () => structureConfigsIn(await channels.any.ask(memberConfig).catch(ifNotTrusted(""))),
    async addConfig(added) {
      await channels.any.ask(addConfig(added));
      config = undefined;
    },
    indexes: (name) => channels.any.ask(mapIndexes(name)).catch(ifNotTrusted([])),
    addIndex: (name, index) => channels.any.ask(addIndex(name, index)),
    flush: (name, withinMillis) => flush(conversation(cluster, channels.any.address), name, withinMillis),
    dirtyEntries: () => dirtyEntries(channels.all),
    async makeProxy(name) {
      await Promise.all(channels.all.map((channel) => channel.ask(createProxy({ service: mapService, name }))));
    },
    remove: (name) => channels.any.ask(destroyProxy({ service: mapService, name })),
    async schema(id) {
      return isPlatform(channels.any.peer.serverVersion) ? await channels.any.ask(fetchSchema(id)) : undefined;
    },
    addSchema: (schema) => channels.any.ask(sendSchema(schema)),
    joinJobs: (ids) => joinAll(cluster, ids),
    structures: clusterStructures({
      ...{ partitionCount, requestBytes, channels: channels.all, channelOf: channels.of, memberConfig: configured },
      streaming: { ...cluster, batchBytes },
    }),
  };
}

function ifNotTrusted<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (isNotTrusted(error)) return fallback;
    throw error;
  };
}

/** Uses a connection of its own, because a flush that takes too long is abandoned together with its connection. */
async function flush(request: ConversationRequest, name: string, totalMillis: number): Promise<boolean> {
  try {
    await converse({ ...request, limits: { ...request.limits, totalMillis } }, (talk) => talk.ask(flushMap(name)));
    return true;
  } catch (error) {
    if (error instanceof NoAnswerError && !request.signal.aborted) return false;
    throw error;
  }
}

function refuseAddresses({ members, addresses = podAddressPolicy() }: ClusterMapsOptions): void {
  if (members.length === 0) throw new RangeError("no member is named; at least one is needed");
  for (const address of members) {
    const refusal = addresses.refusal(address);
    if (refusal) throw new RangeError(`member ${address.host}:${address.port}: ${refusal} is never asked`);
  }
}

/** Bounds of one conversation: a few small questions and one partition table. */
function conversation({ clusterName, limits, signal }: Cluster, address: MemberAddress): ConversationRequest {
  const { connectMillis, idleMillis, answerBytes } = limits;
  const totalMillis = connectMillis + idleMillis;
  return { address, clusterName, signal, limits: { connectMillis, totalMillis, receivedBytes: answerBytes } };
}

function lookAt(cluster: Cluster): Promise<ClusterSight> {
  return lookFromAll(cluster.members.map((address) => conversation(cluster, address)));
}

function channelsTo(all: readonly Channel[], owners: readonly string[]): Channels {
  const [any] = all;
  if (!any) throw new RangeError("no channel");
  const byUuid = new Map(all.map((channel) => [channel.peer.memberUuid, channel]));
  return { all, any, of: (partition) => byUuid.get(owners[partition] ?? "") ?? any };
}

/** The answers come when the jobs end: a question that is answered at once says that the member has taken the others in. */
function joinAll(cluster: Cluster, ids: readonly JobId[]): Promise<void> {
  const [address] = cluster.members;
  if (!address) throw new RangeError("no member");
  return converse(conversation(cluster, address), async (talk) => {
    const platform = isPlatform(talk.peer.serverVersion);
    const refusals = ids.map((id) => talk.ask(joinJob(parseJobId(id), platform)));
    for (const refusal of refusals) refusal.catch(() => {});
    await talk.ask(ping);
  });
}
