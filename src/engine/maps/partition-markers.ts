/**
 * Writes and counts one marker entry in each partition. The engine replaces a lost partition with an empty one and
 * keeps no record of that, so a missing marker is the lasting evidence (docs/design/failures.md#markers).
 * No request creates a proxy, so clients and archives do not find the markers when they list the cluster's objects.
 */

import { type AddressPolicy, podAddressPolicy } from "../allowed-address-policy.ts";
import { type MemberTarget, requester } from "../jobs/client.ts";
import type { Answer } from "../known-or-unknown.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import { EngineError } from "../protocol/errors.ts";
import { partitionForKey, serializeLong } from "../protocol/hazelcast-serialization.ts";
import type { Message } from "../protocol/message.ts";
import { longField } from "../protocol/message-field-codec.ts";
import { EntryList } from "../protocol/messages/entry-list.ts";
import { mapSize, putAll } from "../protocol/messages/maps.ts";
import { mapInBatches } from "../send-requests-in-batches.ts";

/** The name of both the map and the multimap that hold markers. */
export const markersName = "__jet.operator.partitions";

export interface MarkerTarget extends MemberTarget {
  /** A member of any other cluster is refused. */
  readonly clusterId: string;
  readonly withMultiMap: boolean;
}

interface MarkerCount {
  readonly partitions: number;
  /** The map has the configuration of job state: `spec.backupCount` backups, and no merge after a split. */
  readonly missingInMap: number;
  /** The multimap has the defaults of users' data: one backup, and a merge after a split. */
  readonly missingInMultiMap: number | undefined;
}

export interface MarkerClient {
  /** Writes all markers. Repeating it changes nothing. */
  write(target: MarkerTarget, signal: AbortSignal): Promise<Answer<unknown>>;
  count(target: MarkerTarget, signal: AbortSignal): Promise<Answer<MarkerCount>>;
}

export function createMarkerClient(addresses: AddressPolicy = podAddressPolicy()): MarkerClient {
  const ask = requester(addresses, { connectMillis: 3_000, totalMillis: 5_000, receivedBytes: 8 * 1024 * 1024 });
  return {
    write: (target, signal) => ask(target, signal, (session) => write(session, target), { totalMillis: 15_000 }),
    count: (target, signal) => ask(target, signal, (session) => count(session, target)),
  };
}

async function write(session: ProtocolSession, target: MarkerTarget): Promise<void> {
  requireCluster(session, target);
  await mapInBatches([...keysByPartition(session.peer.partitionCount)], ([partition, key]) => {
    const entries = new EntryList(64);
    entries.add({ key, value: key });
    return Promise.all([
      session.request(putAll(markersName, partition, entries.finish())),
      target.withMultiMap && session.request(putInMultiMap(partition, key)),
    ]);
  });
}

async function count(session: ProtocolSession, target: MarkerTarget): Promise<MarkerCount> {
  requireCluster(session, target);
  const partitions = session.peer.partitionCount;
  const missing = async (size: Message<number>) => Math.max(0, partitions - (await session.request(size)));
  const [missingInMap, missingInMultiMap] = await Promise.all([
    missing(mapSize(markersName)),
    target.withMultiMap ? missing(multiMapSize) : undefined,
  ]);
  return { partitions, missingInMap, missingInMultiMap };
}

function requireCluster({ peer }: ProtocolSession, { clusterId }: MarkerTarget): void {
  if (peer.clusterId === clusterId) return;
  throw new EngineError("OtherCluster", `the member belongs to cluster ${peer.clusterId}, not to ${clusterId}`);
}

/** Finds the lowest number that belongs to each partition. Other keys would add to the markers of running clusters. */
function keysByPartition(partitions: number): Map<number, Buffer> {
  if (partitions > maxPartitions) throw new EngineError("TooManyPartitions", `more than ${maxPartitions} partitions`);
  const keys = new Map<number, Buffer>();
  for (let number = 0n; keys.size < partitions; number++) {
    const key = serializeLong(number);
    const partition = partitionForKey(key, partitions);
    if (!keys.has(partition)) keys.set(partition, key);
  }
  return keys;
}

/** Bounds the search for keys, because the member states the number of partitions. */
const maxPartitions = 50_000;

const multiMapSize: Message<number> = { ...mapSize(markersName), type: 0x020a00 };

function putInMultiMap(partition: number, key: Buffer): Message<undefined> {
  const threadId = longField(1n);
  const fields = [Buffer.from(markersName), key, key];
  return { type: 0x020100, partition, fixed: [threadId], fields, read: () => undefined };
}
