import { randomUUID } from "node:crypto";
import type { Message } from "../message.ts";
import { intField } from "../message-field-codec.ts";

const modes = { all: 0, named: 1 } as const;
const byClientName = 1;

/**
 * Sets which clients the member admits from now on. The member immediately closes the connections of all other clients
 * (`ClientEngineImpl.applySelector`, 4.2 to 5.7).
 * @param names the client names to admit, or undefined to admit all clients, which is the initial state
 */
export function admitClients(names: readonly string[] | undefined): Message<undefined> {
  const entries = (names ?? []).map((name) => [intField(byClientName), Buffer.from(name)]);
  return {
    type: 0x200d00,
    fixed: [intField(names ? modes.named : modes.all)],
    // The first field is a tag that identifies the list of clients, and it must be new each time. If it equals the
    // previous tag, the member assumes that the list is already in effect.
    fields: [Buffer.from(randomUUID()), entries],
    read: () => undefined,
  };
}
