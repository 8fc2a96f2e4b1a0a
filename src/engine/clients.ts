import * as z from "zod";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "./addresses.ts";
import { type Answer, known, unknown } from "./answer.ts";
import { exchange } from "./http-exchange.ts";
import { type Asked, asker } from "./jobs.ts";
import { admitClients } from "./protocol/client-filter.ts";
import { clientName } from "./protocol/messages.ts";
import { defaultLimits } from "./rest.ts";
import { parseStrictJson } from "./strict-json.ts";

/** Who is connected to a member. No method throws. */
export interface EngineClients {
  /** Connections that are no member's, without the one that asks. Probes are among them for a moment. */
  connected(address: MemberAddress, signal: AbortSignal): Promise<Answer<number>>;
  /** Ends the connections of all clients but our own, which may come back at once unless something else keeps them out. */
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
      // A client that the list refuses, and not the network, does not try again: it must not stay.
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
