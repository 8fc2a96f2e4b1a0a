import * as z from "zod";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "./addresses.ts";
import { type Answer, known, unknown } from "./answer.ts";
import { exchange } from "./http-exchange.ts";
import { type Asked, asker } from "./jobs.ts";
import { admitClients } from "./protocol/client-filter.ts";
import { clientName } from "./protocol/messages.ts";
import { defaultLimits } from "./rest.ts";
import { parseStrictJson } from "./strict-json.ts";

/** Counts and closes the client connections of a member. No method throws. */
export interface EngineClients {
  /**
   * Counts the connections that do not belong to members, excluding the one for this request. Probes are briefly
   * included in the count.
   */
  connected(address: MemberAddress, signal: AbortSignal): Promise<Answer<number>>;
  /**
   * Closes the connections of all clients except the operator's. They may reconnect at once unless something else
   * blocks them.
   */
  disconnect(asked: Asked, signal: AbortSignal): Promise<Answer<"Done">>;
}

const clusterSchema = z.object({ connectionCount: z.int().positive() });

export function createEngineClients(addresses: AddressPolicy = podAddressPolicy()): EngineClients {
  const ask = asker(addresses, { connectMillis: 3_000, totalMillis: 10_000, receivedBytes: 64 * 1024 });
  return {
    async connected(address, signal) {
      const refusal = addresses.refusal(address);
      if (refusal) return unknown("Refused", `${refusal} is never asked`);
      const reply = await exchange(address, { method: "GET", path: "/hazelcast/rest/cluster" }, defaultLimits, signal);
      if (!reply.known) return reply;
      const told = clusterSchema.safeParse(read(reply.value.body));
      return told.success ? known(told.data.connectionCount - 1) : unknown("Malformed", "no number of connections");
    },
    async disconnect(asked, signal) {
      const cut = await ask(asked, signal, async (talk) => {
        await talk.ask(admitClients([clientName]));
        await talk.ask(admitClients(undefined));
      });
      if (cut.known) return known("Done");
      // The filter must not stay in place. A client that the filter rejects does not retry, unlike one that the network
      // blocks.
      const undone = await ask(asked, signal, (talk) => talk.ask(admitClients(undefined)));
      return undone.known ? cut : undone;
    },
  };
}

function read(body: Uint8Array): unknown {
  try {
    return parseStrictJson(body);
  } catch {
    return undefined;
  }
}
