import type { MemberAddress } from "../addresses.ts";
import { metadataOf } from "../cluster-metadata.ts";
import { type Conversation, type ConversationRequest, converse } from "../protocol/connection.ts";
import { MalformedError, withLocation } from "../protocol/errors.ts";
import { mapSize, partitionsEvent, readPartitions } from "../protocol/map-messages.ts";
import { membersEvent, membersListener, readMembers } from "../protocol/messages.ts";
import type { ClusterState } from "../rest.ts";

/** The view of the cluster that all members agree on at one point in time. */
export interface ClusterSight {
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
 * @throws ClusterNotWholeError, NoAnswerError, MalformedError, EngineError
 */
export async function lookFromAll(requests: readonly ConversationRequest[]): Promise<ClusterSight> {
  const sights = await Promise.all(requests.map(lookFrom));
  const [first, ...others] = sights;
  if (!first) throw new ClusterNotWholeError("no member was named");
  for (const [index, other] of others.entries()) {
    const difference = differenceOf(first, other);
    const [one, two] = [requests[0]?.address.host, requests[index + 1]?.address.host];
    if (difference) throw new ClusterNotWholeError(`members ${one} and ${two} ${difference}`);
  }
  const asked = new Set(sights.map(({ uuid }) => uuid));
  const unnamed = first.members.filter((uuid) => !asked.has(uuid)).length;
  if (unnamed > 0) throw new ClusterNotWholeError(`the cluster has more members than expected (${unnamed} more)`);
  if (asked.size < sights.length) throw new ClusterNotWholeError("two of the addresses are one member's");
  return sights.every(({ state }) => state === first.state) ? first : { ...first, state: "IN_TRANSITION" };
}

function lookFrom(request: ConversationRequest): Promise<MemberSight> {
  const { host, port } = request.address;
  return converse(request, (talk) => sightOf(talk, request.address)).catch((error: unknown) =>
    Promise.reject(withLocation(`member ${host}:${port}`, error)),
  );
}

type MemberSight = ClusterSight & { readonly uuid: string };

async function sightOf(talk: Conversation, address: MemberAddress): Promise<MemberSight> {
  const { memberUuid: uuid, clusterId, partitionCount } = talk.peer;
  // A cluster that was never used has not assigned its partitions. This request triggers the assignment without
  // creating a proxy.
  await talk.ask(mapSize("__jet.records"));
  const { state, memberVersion, jetVersion } = await metadataOf({ ...talk, address });
  await talk.ask(membersListener);
  const members = readMembers(await talk.event(membersEvent)).map(({ uuid }) => uuid);
  const owners = readPartitions(await talk.event(partitionsEvent));
  if (owners.length !== partitionCount) throw new MalformedError(`${owners.length} of ${partitionCount} partitions`);
  return { uuid, clusterId, engineVersion: jetVersion ?? memberVersion, state, members, owners };
}

function differenceOf(one: MemberSight, other: MemberSight): string | undefined {
  if (one.clusterId !== other.clusterId) return "belong to two clusters";
  if (String(one.members) !== String(other.members)) return "see different members";
  if (one.engineVersion !== other.engineVersion) return `run ${one.engineVersion} and ${other.engineVersion}`;
  return one.owners.length === other.owners.length ? undefined : "have different numbers of partitions";
}
