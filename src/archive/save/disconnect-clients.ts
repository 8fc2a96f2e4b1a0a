import { setTimeout as pause } from "node:timers/promises";
import type { MemberAddress } from "../../engine/allowed-address-policy.ts";
import { createEngineClients } from "../../engine/count-and-disconnect-clients.ts";
import type { OpenCluster } from "../cluster/connection.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";

/**
 * Disconnects clients before the save of a cluster that has a job that cannot be suspended. Such a cluster is not in
 * the PASSIVE state, so its members still accept writes. The operator has already blocked clients at the network level,
 * but some network plugins keep established connections open.
 */

/** All durations are in milliseconds. */
interface DisconnectTimings {
  /**
   * The wait for the NetworkPolicy to take effect, which takes seconds on some networks. A client that is disconnected
   * earlier reconnects immediately and stays connected.
   */
  readonly closing: number;
  /** The time within which a client reconnects if the network does not block it. */
  readonly reconnectMillis: number;
  /**
   * The interval between polls of the connection count. Several polls are needed, because probes and the operator's
   * requests connect briefly.
   */
  readonly pollMillis: number;
}

const defaultTimings: DisconnectTimings = { closing: 10_000, reconnectMillis: 3_000, pollMillis: 250 };
const maxPolls = 20;

/**
 * Disconnects all clients from the members.
 * @throws ArchiveRefusedError if clients reconnect and `clients` is `Gone`
 */
export async function disconnectClients(
  cluster: OpenCluster,
  clients: "Gone" | "Any",
  times = defaultTimings,
): Promise<void> {
  const { access, signal } = cluster;
  const engine = createEngineClients(access.addresses);
  const mustWaitForPolicy = clients === "Gone" && (await membersWithClients(cluster, times)).length > 0;
  if (mustWaitForPolicy) await pause(times.closing, undefined, { signal });
  // If a member refuses the request, its connection count reveals that later.
  for (const address of access.members) await engine.disconnect({ address, clusterName: access.clusterName }, signal);
  if (clients === "Any") return;
  await pause(times.reconnectMillis, undefined, { signal });
  await requireNoClients(cluster, times);
}

/** @throws ArchiveRefusedError if a member has client connections other than ours */
export async function requireNoClients(cluster: OpenCluster, times = defaultTimings): Promise<void> {
  const others = await membersWithClients(cluster, times);
  if (others.length === 0) return;
  throw new ArchiveRefusedError(
    "ClientsConnected",
    `a job cannot be suspended, and clients are still connected to ${others.join(", ")}: their writes would not be saved`,
    // Deleting the only member would lose everything that this save is meant to keep.
    cluster.access.members.length > 1
      ? "stop these clients, or delete the pod of the member in which the job hangs"
      : "stop these clients",
  );
}

/** Returns the hosts of the members that still have a client connected. */
async function membersWithClients(
  { access, signal }: OpenCluster,
  { pollMillis: every }: DisconnectTimings,
): Promise<string[]> {
  const engine = createEngineClients(access.addresses);
  const hasNoOtherClients = async (address: MemberAddress) => {
    for (let look = 0; look < maxPolls; look += 1) {
      const connected = await engine.connected(address, signal);
      if (connected.known && connected.value <= 1) return true;
      await pause(every, undefined, { signal });
    }
    return false;
  };
  const withoutClients = await Promise.all(access.members.map(hasNoOtherClients));
  return access.members.filter((_, index) => !withoutClients[index]).map(({ host }) => host);
}
