import type { IndexDefinition, RestorableConfig, StructureConfig } from "../../hazelcast/data-structure-config.ts";
import { podAddressPolicy } from "../allowed-address-policy.ts";
import { type JobId, parseJobId } from "../jobs/job-id.ts";
import { type JobStatus, readJobStatus } from "../jobs/list-jobs.ts";
import { createHeapClient, type HeapClient } from "../metrics/heap-client.ts";
import { type SessionRequest, withSession } from "../protocol/authenticated-session.ts";
import { NoAnswerError } from "../protocol/errors.ts";
import { partitionForKey } from "../protocol/hazelcast-serialization.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { addConfig, addIndex, mapIndexes } from "../protocol/messages/add-config-and-indexes.ts";
import { clusterMetadata, joinJob, mapGet, ping } from "../protocol/messages/cluster-and-jobs.ts";
import { type CompactSchema, fetchSchema, sendSchema } from "../protocol/messages/compact-schemas.ts";
import { type JournalPart, journalBounds, writeJournal } from "../protocol/messages/event-journals.ts";
import {
  createProxy,
  type DistributedObject,
  distributedObjects,
  emptyMap,
  flushMap,
  mapExpiresOrEvicts,
  mapKeys,
  mapRemove,
  mapService,
  mapSize,
} from "../protocol/messages/maps.ts";
import { destroyProxy, memberConfig } from "../protocol/messages/non-map-structures.ts";
import { SpareConnections } from "../protocol/spare-connections.ts";
import { isNotTrusted, readClusterMetadata } from "../read-cluster-state-and-version.ts";
import type { ClusterState } from "../rest/client.ts";
import { isPlatform, isVersionAtLeast } from "../server-version.ts";
import type { BatchSizing } from "./batch-sizer.ts";
import {
  type Channels,
  type Cluster,
  type ClusterMapsOptions,
  openChannels,
  openSeparateChannels,
  ownerLookup,
  readView,
  requestByKey,
  type SeparateChannels,
  sessionRequest,
} from "./cluster-channels.ts";
import { defaultCopyLimits } from "./copy-limits.ts";
import { type DirtyEntries, dirtyEntries } from "./count-write-behind-entries.ts";
import { readJournal } from "./event-journals.ts";
import { type ExpiryOptions, type MapExpiry, mapExpiry } from "./expiring-entries.ts";
import { findExpiringMapConfigs } from "./find-store-and-expiry-configs.ts";
import { type AgentFlush, flushThroughAgents } from "./flush-through-agents.ts";
import { type ClusterStructures, clusterStructures } from "./non-map-structures.ts";
import { parseStructureConfigs } from "./parse-structure-config-xml.ts";
import type { ClusterView } from "./read-agreed-cluster-view.ts";
import { type MemberHeap, readMemberHeaps } from "./read-member-heaps.ts";
import { readStopReport, type StopReport } from "./read-stop-report.ts";
import { createHeapCheck } from "./read-structures/heap-room.ts";
import { createMapReader, type MapReader } from "./reader.ts";
import { createMapSurvey, type MapSurvey } from "./survey-maps.ts";
import { createMapWriter, type MapWriter } from "./writer.ts";

export type { CompactSchema } from "../protocol/messages/compact-schemas.ts";
export { type DistributedObject, mapService } from "../protocol/messages/maps.ts";
export { isStructureKind, type StructureKind } from "../protocol/messages/non-map-structures.ts";
export type { EntryCursor, OwnedEntries, RawEntries, RawEntry } from "../protocol/serialized-entries.ts";
export type { EntriesByExpiry } from "./expiring-entries.ts";
export type { ClusterStructures, NamedStructure } from "./non-map-structures.ts";
export type { ClusterView } from "./read-agreed-cluster-view.ts";
export { ClusterNotWholeError } from "./read-agreed-cluster-view.ts";

/**
 * Raw access to the maps of one cluster through the engine's client protocol. It keeps one connection to each member
 * until `close`. Only `createProxy` creates a map proxy (the object that registers a map by name on a member), because
 * the engine's cleanup deletes snapshot maps that have a proxy but no job record.
 * @throws EngineError, MalformedError or NoAnswerError from every method, each naming the member
 */
export interface ClusterMaps {
  readonly partitionCount: number;
  /**
   * Reads the current cluster view from every member.
   * @throws ClusterNotWholeError
   */
  readView(): Promise<ClusterView>;
  /**
   * Reads the cluster state from one member, which is cheap enough to call often. Use `readView` to query all members.
   */
  state(): Promise<ClusterState>;
  /** Lists all distributed objects that any member knows, by kind and name. */
  objects(): Promise<readonly DistributedObject[]>;
  size(name: string): Promise<number>;
  /**
   * Far cheaper than `size` and `keys` for many small maps. Undefined if a member's agent cannot answer, while a
   * partition migrates, and for a map with a store.
   */
  survey(name: string): Promise<MapSurvey | undefined>;
  /** Returns the serialized value of one entry, or undefined if there is none. */
  get(name: string, key: Buffer): Promise<Buffer | undefined>;
  delete(name: string, key: Buffer): Promise<void>;
  /** Returns the number of keys of a small map and the partitions that they are in. Expired entries may be missing. */
  keys(name: string): Promise<{ readonly count: number; readonly partitions: ReadonlySet<number> }>;
  /** Returns true if the map's configuration expires or evicts entries. */
  expiresOrEvicts(name: string): Promise<boolean>;
  reader(name: string, sizing?: BatchSizing): MapReader;
  writer(name: string): MapWriter;
  /** Takes packed entries whose values begin with their lifetime. Undefined if the engine cannot write those in batches. */
  expiringWriter(name: string): Promise<MapWriter | undefined>;
  readJournal(name: string): AsyncIterable<JournalPart>;
  /** Makes one small request, which throws the same EngineError as `readJournal` if the map has no event journal. */
  probeJournal(name: string): Promise<unknown>;
  /** Needs the agent in the members. Resolves to false if the map or cache has no event journal. */
  writeJournal(owner: DistributedObject, part: JournalPart): Promise<boolean>;
  expiry(name: string, options?: ExpiryOptions): MapExpiry;
  /**
   * Returns, for each map configuration, whether it expires entries. Names may be patterns. Empty if the members do not
   * trust the caller's address.
   */
  expiringMaps(): Promise<Readonly<Record<string, boolean>>>;
  /** The current configurations of data structures. Empty if the members do not trust the caller's address. */
  configs(): Promise<readonly StructureConfig[]>;
  addConfig(config: RestorableConfig): Promise<void>;
  /** Empty on Jet 4.5, and if the members do not trust the caller's address. The cluster must not be PASSIVE. */
  indexes(name: string): Promise<readonly IndexDefinition[]>;
  addIndex(name: string, index: IndexDefinition): Promise<void>;
  /**
   * Resolves to false if the map's MapStore has not written its queue in time. The partition backups discard their
   * queues even then, so prefer `flushThroughAgents`. The cluster must not be PASSIVE.
   */
  flush(name: string, withinMillis: number): Promise<boolean>;
  flushThroughAgents(): Promise<AgentFlush | undefined>;
  dirtyEntries(): Promise<DirtyEntries>;
  /** See `readStopReport`. */
  stopReport(): Promise<StopReport | "Pending" | undefined>;
  /** Returns the heap usage of the members that collect metrics. It can be a few seconds old. */
  heaps(): Promise<readonly MemberHeap[]>;
  /** Creates the map's proxy on every member, so that its configuration applies and its name is listed. */
  createProxy(name: string): Promise<void>;
  /** Removes the entries and keeps the map. Only `Clear` deletes them in a MapStore too. */
  empty(name: string, how: "Clear" | "Evict"): Promise<void>;
  /** Destroys the map and its entries on every member. */
  remove(name: string): Promise<void>;
  /** Fetches the Compact schema with this ID. Undefined if no member knows it, which is always the case on 4.x. */
  schema(id: bigint): Promise<CompactSchema | undefined>;
  /** Registers the schema with all members, including those that join later. */
  addSchema(schema: CompactSchema): Promise<void>;
  /**
   * Makes the master process these jobs' records now instead of at its next scan. The outcome appears in a later job
   * list.
   */
  joinJobs(ids: readonly JobId[]): Promise<void>;
  /** Returns undefined if the engine does not know the job. Unlike a job list, it is cheap enough to call often. */
  jobStatus(id: JobId): Promise<JobStatus | undefined>;
  /** Access to data structures other than maps. */
  readonly structures: ClusterStructures;
  close(): void;
}

/**
 * Reads the cluster view and connects to every member.
 * @throws ClusterNotWholeError, EngineError, MalformedError, NoAnswerError
 */
export async function openClusterMaps(options: ClusterMapsOptions): Promise<ClusterMaps> {
  validateAddresses(options);
  const limits = { ...defaultCopyLimits, ...options.limits };
  const closing = new AbortController();
  const signal = AbortSignal.any([options.signal, closing.signal]);
  const cluster: Cluster = { ...options, limits, signal };
  const close = () => closing.abort();
  try {
    return clusterMaps(cluster, await openChannels(cluster), close);
  } catch (error) {
    close();
    throw error;
  }
}

/** An event has an old and a new value, so it can exceed the limit of a response, which closes the connection. */
function journalsOnSeparateChannels(cluster: Cluster): (name: string) => ReturnType<typeof readJournal> {
  const spare = new SpareConnections<SeparateChannels>();
  return async function* (name) {
    const channels = spare.take("all") ?? (await openSeparateChannels(cluster));
    let isIntact = false;
    try {
      const { partitionCount } = channels.any.peer;
      yield* readJournal({ name, partitionCount, channelFor: channels.of }, cluster.limits.batchBytes);
      isIntact = true;
    } finally {
      if (isIntact) spare.keep("all", channels);
      else channels.close();
    }
  };
}

/** The members' clock does not drift noticeably in this time, so many small maps share one request for it. */
const maxClockAgeMillis = 1_000;

/** Members that do not trust the caller's address do not report their time, so the local clock stands in. */
function clusterClock(channel: Channel): () => Promise<number> {
  let last: { readonly askedAt: number; readonly offset: Promise<number> } | undefined;
  const readOffset = async () => {
    const { time } = await channel.request(clusterMetadata).catch(ifNotTrusted({ time: Date.now() }));
    return time - performance.now();
  };
  return async () => {
    if (!last || performance.now() - last.askedAt > maxClockAgeMillis)
      last = { askedAt: performance.now(), offset: readOffset() };
    return Math.floor((await last.offset) + performance.now());
  };
}

function clusterMaps(cluster: Cluster, channels: Channels, close: () => void): ClusterMaps {
  const { partitionCount } = channels.any.peer;
  const { batchBytes, requestBytes } = cluster.limits;
  const target = (name: string) => ({ name, partitionCount, channelFor: channels.of });
  const now = clusterClock(channels.any);
  const unmanaged = cluster.isUnmanaged ? channels.all : [];
  const withoutAgent = { keys: new Set(unmanaged), batches: new Set(unmanaged) };
  const readConfigs = async () =>
    parseStructureConfigs(await channels.any.request(memberConfig).catch(ifNotTrusted("")));
  let configs: Promise<readonly StructureConfig[]> | undefined;
  // A PASSIVE cluster rejects a request for a map's configuration, but returns the member's configuration.
  const cachedConfigs = () => {
    configs ??= readConfigs();
    return configs;
  };
  return {
    partitionCount,
    close,
    readView: () => readView(cluster),
    state: async () => (await readClusterMetadata(channels.any)).state,
    async objects() {
      const lists = await Promise.all(channels.all.map((channel) => channel.request(distributedObjects)));
      return [...new Map(lists.flat().map((object) => [`${object.service} ${object.name}`, object])).values()];
    },
    size: (name) => channels.any.request(mapSize(name)),
    survey: cluster.isUnmanaged ? async () => undefined : createMapSurvey(channels.all, partitionCount),
    get: (name, key) => requestByKey(channels, key, (partition) => mapGet(name, key, partition)),
    async delete(name, key) {
      await requestByKey(channels, key, (partition) => mapRemove(name, key, partition));
    },
    async keys(name) {
      const keys = await channels.any.request(mapKeys(name));
      return { count: keys.length, partitions: new Set(keys.map((key) => partitionForKey(key, partitionCount))) };
    },
    // If the member does not return the configuration, assume that entries may have expired or been evicted.
    expiresOrEvicts: (name) =>
      channels.any.request(mapExpiresOrEvicts(name)).catch((error) => isNotTrusted(error) || Promise.reject(error)),
    reader: (name, sizing) => createMapReader(target(name), batchBytes, sizing),
    writer: (name) => createMapWriter(target(name), cluster.limits),
    async expiringWriter(name) {
      if (!isVersionAtLeast(channels.any.peer.serverVersion, 5, 5)) return undefined;
      const offset = (await now()) - performance.now();
      return createMapWriter({ ...target(name), now: () => offset + performance.now() }, cluster.limits);
    },
    readJournal: journalsOnSeparateChannels(cluster),
    probeJournal: (name) => channels.of(0).request(journalBounds(name, 0)),
    writeJournal: (owner, part) => channels.of(part.partition).request(writeJournal(owner, part)),
    expiry: (name, options) => mapExpiry({ ...target(name), now, batchBytes, withoutAgent, ...options }),
    expiringMaps: async () => findExpiringMapConfigs(await cachedConfigs()),
    configs: readConfigs,
    async addConfig(added) {
      await channels.any.request(addConfig(added));
      configs = undefined;
    },
    indexes: (name) => channels.any.request(mapIndexes(name)).catch(ifNotTrusted([])),
    addIndex: (name, index) => channels.any.request(addIndex(name, index)),
    flush: (name, withinMillis) => flush(sessionRequest(cluster, channels.any.address), name, withinMillis),
    flushThroughAgents: () => flushThroughAgents(channels.all, cluster),
    dirtyEntries: () => dirtyEntries(channels.all),
    stopReport: () => readStopReport(channels.all),
    heaps: () => readMemberHeaps(channels.all),
    async createProxy(name) {
      await Promise.all(channels.all.map((channel) => channel.request(createProxy({ service: mapService, name }))));
    },
    empty: (name, how) => channels.any.request(emptyMap(name, how)),
    remove: (name) => channels.any.request(destroyProxy({ service: mapService, name })),
    async schema(id) {
      return isPlatform(channels.any.peer.serverVersion) ? await channels.any.request(fetchSchema(id)) : undefined;
    },
    addSchema: (schema) => channels.any.request(sendSchema(schema)),
    joinJobs: (ids) => joinAll(cluster, ids),
    jobStatus: (id) => readJobStatus(channels.any, parseJobId(id)),
    structures: clusterStructures({
      ...{
        partitionCount,
        requestBytes,
        channels: channels.all,
        channelFor: channels.of,
        configs: cachedConfigs,
      },
      currentOwner: ownerLookup(cluster, channels),
      requireHeap: createHeapCheck(heapClient(cluster), cluster.clusterName, cluster.signal),
      streaming: { ...cluster, batchBytes, spare: new SpareConnections() },
    }),
  };
}

function heapClient({ addresses, isUnmanaged }: Cluster): HeapClient {
  const heaps = createHeapClient(addresses);
  return isUnmanaged ? { ...heaps, sampleWithoutGarbage: heaps.sample } : heaps;
}

function ifNotTrusted<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (isNotTrusted(error)) return fallback;
    throw error;
  };
}

/** Uses a connection of its own, because a flush that takes too long is abandoned together with its connection. */
async function flush(request: SessionRequest, name: string, totalMillis: number): Promise<boolean> {
  try {
    await withSession({ ...request, limits: { ...request.limits, totalMillis } }, (session) =>
      session.request(flushMap(name)),
    );
    return true;
  } catch (error) {
    if (error instanceof NoAnswerError && !request.signal.aborted) return false;
    throw error;
  }
}

function validateAddresses({ members, addresses = podAddressPolicy() }: ClusterMapsOptions): void {
  if (members.length === 0) throw new RangeError("no member address was given; at least one is required");
  for (const address of members) {
    const refusal = addresses.refusal(address);
    if (refusal)
      throw new RangeError(
        `member ${address.host}:${address.port}: the operator does not connect to this address: ${refusal}`,
      );
  }
}

/**
 * A join request is not answered until the job ends, so this function does not wait for the answers. The response to a
 * final ping confirms that the member has received the joins.
 */
function joinAll(cluster: Cluster, ids: readonly JobId[]): Promise<void> {
  const [address] = cluster.members;
  if (!address) throw new RangeError("no member");
  return withSession(sessionRequest(cluster, address), async (session) => {
    const platform = isPlatform(session.peer.serverVersion);
    const joins = ids.map((id) => session.request(joinJob(parseJobId(id), platform)));
    for (const refusal of joins) refusal.catch(() => {});
    await session.request(ping);
  });
}
