import { setTimeout as pause } from "node:timers/promises";
import type { MemberAddress } from "../engine/addresses.ts";
import { createEngineClients } from "../engine/clients.ts";
import type { OpenCluster } from "./cluster.ts";
import { ArchiveRefusedError } from "./refusal.ts";

/**
 * Disconnects clients before a save with a stuck job. Such a cluster is not PASSIVE, so its members still accept
 * writes. The operator has already blocked clients at the network level, but some network plugins keep established
 * connections open.
 */

/** All durations are in milliseconds. */
interface Times {
  /**
   * The wait for the NetworkPolicy to take effect, which takes seconds on some networks. A client that is disconnected
   * earlier reconnects immediately and stays connected.
   */
  readonly closing: number;
  /** The time within which a client reconnects if the network does not block it. */
  readonly back: number;
  /**
   * The interval between polls of the connection count. Several polls are needed, because probes and the operator's
   * requests connect briefly.
   */
  readonly look: number;
}

const usual: Times = { closing: 10_000, back: 3_000, look: 250 };
const looks = 20;

/**
 * Disconnects all clients from the members.
 * @throws ArchiveRefusedError if clients reconnect and `clients` is `Gone`
 */
export async function endClients(cluster: OpenCluster, clients: "Gone" | "Any", times = usual): Promise<void> {
  const { access, signal } = cluster;
  const engine = createEngineClients(access.addresses);
  const isAwaited = clients === "Gone" && (await stillReached(cluster, times)).length > 0;
  if (isAwaited) await pause(times.closing, undefined, { signal });
  // If a member refuses the request, its connection count reveals that later.
  for (const address of access.members) await engine.disconnect({ address, clusterName: access.clusterName }, signal);
  if (clients === "Any") return;
  await pause(times.back, undefined, { signal });
  await refuseClients(cluster, times);
}

/** @throws ArchiveRefusedError if a member has client connections other than ours */
export async function refuseClients(cluster: OpenCluster, times = usual): Promise<void> {
  const others = await stillReached(cluster, times);
  if (others.length === 0) return;
  throw new ArchiveRefusedError(
    "ClientsConnected",
    `a job cannot be suspended, and clients are still connected to ${others.join(", ")}: what they write would not be saved`,
    "stop these clients, or delete the pod of the member in which the job hangs",
  );
}

/** Returns the hosts of the members that still have a client connected. */
async function stillReached({ access, signal }: OpenCluster, { look: every }: Times): Promise<string[]> {
  const engine = createEngineClients(access.addresses);
  const isAlone = async (address: MemberAddress) => {
    for (let look = 0; look < looks; look += 1) {
      const connected = await engine.connected(address, signal);
      if (connected.known && connected.value <= 1) return true;
      await pause(every, undefined, { signal });
    }
    return false;
  };
  const alone = await Promise.all(access.members.map(isAlone));
  return access.members.filter((_, index) => !alone[index]).map(({ host }) => host);
}
