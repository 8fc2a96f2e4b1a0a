/** The connections to all members of a cluster, and the choice of one for a partition. */

import type { AddressPolicy, MemberAddress } from "../allowed-address-policy.ts";
import type { SessionRequest } from "../protocol/authenticated-session.ts";
import { partitionForKey } from "../protocol/hazelcast-serialization.ts";
import { type Channel, openChannel } from "../protocol/long-lived-member-connection.ts";
import type { Message } from "../protocol/message.ts";
import { ping } from "../protocol/messages/cluster-and-jobs.ts";
import type { CopyLimits } from "./copy-limits.ts";
import { type ClusterView, readClusterView } from "./read-agreed-cluster-view.ts";

export interface ClusterMapsOptions {
  readonly clusterName: string;
  /** Exactly the members of the cluster that hold data. */
  readonly members: readonly MemberAddress[];
  /** Aborts all requests in flight. */
  readonly signal: AbortSignal;
  /** Defaults to the policy for pod addresses, which rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<CopyLimits>;
  /** The cluster belongs to someone else, so reads force no garbage collection and touch none of Jet's maps. Its partitions must be assigned. */
  readonly isUnmanaged?: true;
}

export interface Cluster extends ClusterMapsOptions {
  readonly limits: CopyLimits;
}

export interface Channels {
  readonly all: readonly Channel[];
  /** The channel for requests that are not bound to a partition. */
  readonly any: Channel;
  /**
   * Returns the channel to the member that owned the partition at connection time. If the owner changes, that member
   * forwards the request.
   */
  of(partition: number): Channel;
}

export async function openChannels(cluster: Cluster): Promise<Channels> {
  const { members, clusterName, limits, signal } = cluster;
  const { owners } = await readView(cluster);
  return routeChannels(
    await Promise.all(members.map((address) => openChannel({ address, clusterName, limits, signal }))),
    owners,
  );
}

export type SeparateChannels = Channels & { close(): void };

export async function openSeparateChannels(cluster: Cluster): Promise<SeparateChannels> {
  const closing = new AbortController();
  const close = () => closing.abort();
  try {
    return {
      ...(await openChannels({ ...cluster, signal: AbortSignal.any([cluster.signal, closing.signal]) })),
      close,
    };
  } catch (error) {
    close();
    throw error;
  }
}

/** Reading the partition table takes a new connection to every member, which is too slow for each of many queues. */
const maxOwnersAgeMillis = 500;

export function ownerLookup(cluster: Cluster, channels: Channels): (partition: number) => Promise<Channel> {
  let current = Promise.resolve(channels);
  let readAt = performance.now();
  const read = async () => {
    // Concurrent callers wait for this read instead of starting their own.
    readAt = Number.POSITIVE_INFINITY;
    try {
      return routeChannels(channels.all, (await readView(cluster)).owners);
    } finally {
      readAt = performance.now();
    }
  };
  return async (partition) => {
    if (performance.now() - readAt > maxOwnersAgeMillis) current = read();
    return (await current).of(partition);
  };
}

export function requestByKey<T>(
  channels: Channels,
  key: Buffer,
  message: (partition: number) => Message<T>,
): Promise<T> {
  const partition = partitionForKey(key, channels.any.peer.partitionCount);
  return channels.of(partition).request(message(partition));
}

/** Builds a session request with limits that fit a few small requests and one partition table. */
export function sessionRequest({ clusterName, limits, signal }: Cluster, address: MemberAddress): SessionRequest {
  const { connectMillis, idleMillis, responseBytes } = limits;
  const totalMillis = connectMillis + idleMillis;
  return { address, clusterName, signal, limits: { connectMillis, totalMillis, receivedBytes: responseBytes } };
}

export function readView(cluster: Cluster): Promise<ClusterView> {
  const requests = cluster.members.map((address) => sessionRequest(cluster, address));
  return readClusterView(requests, cluster.isUnmanaged && ping);
}

function routeChannels(all: readonly Channel[], owners: readonly string[]): Channels {
  const [any] = all;
  if (!any) throw new RangeError("no channel");
  const byUuid = new Map(all.map((channel) => [channel.peer.memberUuid, channel]));
  return { all, any, of: (partition) => byUuid.get(owners[partition] ?? "") ?? any };
}
