import type { MemberAddress } from "./allowed-address-policy.ts";
import { clusterStateFromOrdinal } from "./cluster-state-from-ordinal.ts";
import { EngineError, NoAnswerError } from "./protocol/errors.ts";
import type { Message } from "./protocol/message.ts";
import { type Authenticated, clusterMetadata } from "./protocol/messages/cluster-and-jobs.ts";
import { type ClusterState, fetchHealth } from "./rest/client.ts";
import { isPlatform } from "./server-version.ts";

interface ClusterMetadata {
  readonly state: ClusterState;
  readonly memberVersion: string;
  /** Only set on standalone Jet. */
  readonly jetVersion: string | undefined;
}

/** A connection to a member whose address the address policy has allowed. */
interface Connection {
  readonly address: MemberAddress;
  readonly peer: Authenticated;
  request<T>(message: Message<T>): Promise<T>;
}

/**
 * Reads the state and version of the cluster. A member with `management-center.trusted-interfaces` returns them only to
 * those addresses. For any other address, the state is read from the REST API, and the version of Hazelcast Platform
 * (5.x) is taken from the authentication response.
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function readClusterMetadata({ address, peer, request: ask }: Connection): Promise<ClusterMetadata> {
  try {
    const { state, memberVersion, jetVersion } = await ask(clusterMetadata);
    return { state: clusterStateFromOrdinal(state), memberVersion, jetVersion };
  } catch (error) {
    if (!isNotTrusted(error) || !isPlatform(peer.serverVersion)) throw error;
    const health = await fetchHealth(address);
    if (!health.known) throw new NoAnswerError(`cannot read the cluster state: ${health.reason}`);
    return { state: health.value.clusterState, memberVersion: peer.serverVersion, jetVersion: undefined };
  }
}

/** Returns true if the member rejected a request because the caller's address is not in its `trusted-interfaces`. */
export function isNotTrusted(error: unknown): boolean {
  return error instanceof EngineError && error.kind === "AccessControlException";
}
