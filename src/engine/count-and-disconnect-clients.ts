import * as z from "zod";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "./allowed-address-policy.ts";
import { type MemberTarget, requester } from "./jobs/client.ts";
import { type Answer, known, unknown } from "./known-or-unknown.ts";
import { admitClients } from "./protocol/messages/client-filter.ts";
import { clientName } from "./protocol/messages/cluster-and-jobs.ts";
import { defaultLimits } from "./rest/client.ts";
import { exchange } from "./rest/send-one-http-request.ts";
import { parseStrictJson } from "./rest/strict-json.ts";

/** Counts and closes the client connections of a member. No method throws. */
export interface EngineClients {
  /**
   * Counts the connections that do not belong to members, excluding the one for this request. The connection of a
   * health probe is counted for the short time that it is open.
   */
  connected(address: MemberAddress, signal: AbortSignal): Promise<Answer<number>>;
  /**
   * Closes the connections of all clients except the operator's. They may reconnect at once unless something else
   * blocks them.
   */
  disconnect(target: MemberTarget, signal: AbortSignal): Promise<Answer<"Done">>;
}

const clusterSchema = z.object({ connectionCount: z.int().positive() });

export function createEngineClients(addresses: AddressPolicy = podAddressPolicy()): EngineClients {
  const ask = requester(addresses, { connectMillis: 3_000, totalMillis: 10_000, receivedBytes: 64 * 1024 });
  return {
    async connected(address, signal) {
      const refusal = addresses.refusal(address);
      if (refusal) return unknown("Refused", `the operator does not connect to this address: ${refusal}`);
      const reply = await exchange(address, { method: "GET", path: "/hazelcast/rest/cluster" }, defaultLimits, signal);
      if (!reply.known) return reply;
      const parsed = clusterSchema.safeParse(tryParseJson(reply.value.body));
      return parsed.success
        ? known(parsed.data.connectionCount - 1)
        : unknown("Malformed", "the response has no connection count");
    },
    async disconnect(target, signal) {
      const disconnected = await ask(target, signal, async (session) => {
        await session.request(admitClients([clientName]));
        await session.request(admitClients(undefined));
      });
      if (disconnected.known) return known("Done");
      // The first request above installs a client filter that admits only the operator, and the second removes it.
      // After a failure, try the removal again: a client that the filter rejects does not retry, unlike one that the
      // network blocks.
      const filterRemoved = await ask(target, signal, (session) => session.request(admitClients(undefined)));
      return filterRemoved.known ? disconnected : filterRemoved;
    },
  };
}

function tryParseJson(body: Uint8Array): unknown {
  try {
    return parseStrictJson(body);
  } catch {
    return undefined;
  }
}
