import type { MemberAddress } from "../allowed-address-policy.ts";
import { type ProtocolSession, type SessionRequest, withSession } from "../protocol/authenticated-session.ts";
import { MalformedError, withLocation } from "../protocol/errors.ts";
import type { Message } from "../protocol/message.ts";
import { membersEvent, membersListener, readMembers } from "../protocol/messages/cluster-and-jobs.ts";
import { mapSize, partitionsEvent, readPartitions } from "../protocol/messages/maps.ts";
import { readClusterMetadata } from "../read-cluster-state-and-version.ts";
import type { ClusterState } from "../rest/client.ts";

/** The view of the cluster that all members agree on at one point in time. */
export interface ClusterView {
  readonly clusterId: string;
  /** Such as `5.7.0`. For standalone Jet, this is the Jet version, such as `4.5.4`. */
  readonly engineVersion: string;
  /** Also IN_TRANSITION if members report different states, because a state change reaches them one after another. */
  readonly state: ClusterState;
  /** Member UUIDs in join order. The first is the master. */
  readonly members: readonly string[];
  /** The UUID of the member that owns each partition. */
  readonly owners: readonly string[];
}

/** The members do not agree on a single cluster that consists of exactly the expected members. */
export class ClusterNotWholeError extends Error {}

/**
 * Queries every member, each over a new connection, and checks that their views agree.
 * @param trigger makes a cluster that was never used assign its partitions, without creating a proxy
 * @throws ClusterNotWholeError, NoAnswerError, MalformedError, EngineError
 */
export async function readClusterView(
  requests: readonly SessionRequest[],
  trigger: Message<unknown> = mapSize("__jet.records"),
): Promise<ClusterView> {
  const views = await Promise.all(requests.map((request) => readViewFromMember(request, trigger)));
  const [first, ...others] = views;
  if (!first) throw new ClusterNotWholeError("no member address was given");
  for (const [index, other] of others.entries()) {
    const difference = describeDifference(first, other);
    const one = requests[0]?.address.host;
    const two = requests[index + 1]?.address.host;
    if (difference) throw new ClusterNotWholeError(`members ${one} and ${two} ${difference}`);
  }
  const queried = new Set(views.map(({ uuid }) => uuid));
  const unexpected = first.members.filter((uuid) => !queried.has(uuid)).length;
  if (unexpected > 0) throw new ClusterNotWholeError(`the cluster has more members than expected (${unexpected} more)`);
  if (queried.size < views.length) throw new ClusterNotWholeError("two of the addresses belong to the same member");
  return views.every(({ state }) => state === first.state) ? first : { ...first, state: "IN_TRANSITION" };
}

function readViewFromMember(request: SessionRequest, trigger: Message<unknown>): Promise<MemberClusterView> {
  const { host, port } = request.address;
  return withSession(request, (session) => queryView(session, request.address, trigger)).catch((error: unknown) =>
    Promise.reject(withLocation(`member ${host}:${port}`, error)),
  );
}

type MemberClusterView = ClusterView & { readonly uuid: string };

async function queryView(
  session: ProtocolSession,
  address: MemberAddress,
  trigger: Message<unknown>,
): Promise<MemberClusterView> {
  const { memberUuid: uuid, clusterId, partitionCount } = session.peer;
  await session.request(trigger);
  const { state, memberVersion, jetVersion } = await readClusterMetadata({ ...session, address });
  await session.request(membersListener);
  const members = readMembers(await session.event(membersEvent)).map(({ uuid }) => uuid);
  const owners = readPartitions(await session.event(partitionsEvent));
  if (owners.length !== partitionCount)
    throw new MalformedError(`the partition table has ${owners.length} of ${partitionCount} partitions`);
  return { uuid, clusterId, engineVersion: jetVersion ?? memberVersion, state, members, owners };
}

function describeDifference(one: MemberClusterView, other: MemberClusterView): string | undefined {
  if (one.clusterId !== other.clusterId) return "belong to different clusters";
  if (String(one.members) !== String(other.members)) return "see different members";
  if (one.engineVersion !== other.engineVersion) return `run ${one.engineVersion} and ${other.engineVersion}`;
  return one.owners.length === other.owners.length ? undefined : "have different numbers of partitions";
}
