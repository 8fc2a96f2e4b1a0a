import * as z from "zod";
import { MalformedError } from "../errors.ts";
import type { Message } from "../message.ts";
import { textAt } from "../message-field-codec.ts";
import { clientName } from "./cluster-and-jobs.ts";

const client = z.object({ uuid: z.string(), clientType: z.string().nullish(), name: z.string().nullish() });
const memberState = z.object({ timedMemberState: z.object({ memberState: z.object({ clients: z.array(client) }) }) });
const managementCenterType = "MCJVM";

/** Lists the UUIDs of a member's clients, other than Management Center and this program. It needs no REST API. */
export const connectedClients: Message<string[]> = {
  type: 0x200b00,
  read(_, fields) {
    try {
      const { clients } = memberState.parse(JSON.parse(textAt(fields, 0))).timedMemberState.memberState;
      return clients
        .filter(({ name, clientType }) => name !== clientName && clientType !== managementCenterType)
        .map(({ uuid }) => uuid);
    } catch (cause) {
      throw new MalformedError("the member's state has no list of clients", { cause });
    }
  },
};
