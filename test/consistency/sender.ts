/** Chooses and records the operations of one client. It never repeats one, and changes only its own keys. */

import { setTimeout as sleep } from "node:timers/promises";
import { isAcknowledged } from "./checker.ts";
import type { WorkloadClient } from "./clients.ts";
import { type Operation, type OperationKind, valueAfter } from "./operations.ts";

export interface Structures {
  readonly map: string;
  /** Without any, the workload uses only the map. */
  readonly queues: readonly string[];
}

export interface Sender {
  /** Writes the entries and items that are changed first, so that both sides of a split know them. */
  fill(): Promise<void>;
  /** Does not wait for the response, so that an unreachable member holds up no request to another. */
  sendNext(): void;
}

/** A change would hide the loss of its insert, so of three inserted keys one is updated, one deleted and one kept. */
const cycle = ["insert", "update", "insert", "delete", "insert", "offer", "poll"] as const;
/** At the default rate, the initial contents last for about 80 s. */
const initial = { batches: 12, inserts: 30, offers: 10 };
const maxPending = 1_000;
/** Each poll without a response excuses a missing item, so a queue gets one at a time, and a rest after a failure. */
const restMillis = 10_000;

export function createSender(client: WorkloadClient, structures: Structures, operations: Operation[]): Sender {
  const send = sendersByKind(client, structures, operations);
  let turn = 0;
  let pending = 0;
  return {
    async fill() {
      const repeat = (length: number, kind: OperationKind) => Array.from({ length }, send[kind]);
      for (let batch = 0; batch < initial.batches; batch += 1) {
        await Promise.all([...repeat(initial.inserts, "insert"), ...repeat(initial.offers, "offer")]);
      }
    },
    sendNext() {
      if (pending >= maxPending) return;
      pending += 1;
      void send[cycle[turn++ % cycle.length]!]().then(() => pending--);
    },
  };
}

function sendersByKind(
  client: WorkloadClient,
  { map, queues }: Structures,
  operations: Operation[],
): Record<OperationKind, () => Promise<void>> {
  const send = (request: Request) => sendAndRecord(client, request, operations);
  const changeable: string[] = [];
  const pollable = [...queues];
  let inserts = 0;
  let offers = 0;
  const change = async (kind: "update" | "delete") => {
    const key = changeable.shift();
    if (key !== undefined) await send({ kind, structure: map, key });
  };
  return {
    async insert() {
      const number = inserts++;
      const key = `${client.name}-${number}`;
      if (isAcknowledged(await send({ kind: "insert", structure: map, key })) && number % 3 > 0) changeable.push(key);
    },
    update: () => change("update"),
    delete: () => change("delete"),
    async offer() {
      const structure = queues[offers % queues.length];
      if (structure !== undefined) await send({ kind: "offer", structure, key: `${client.name}-${offers++}` });
    },
    async poll() {
      const structure = pollable.shift();
      if (structure === undefined) return;
      if (!isAcknowledged(await send({ kind: "poll", structure }))) await sleep(restMillis, undefined, { ref: false });
      pollable.push(structure);
    },
  };
}

type Request = Pick<Operation, "kind" | "structure" | "key">;

async function sendAndRecord(client: WorkloadClient, request: Request, operations: Operation[]): Promise<Operation> {
  const { kind, structure, key = "" } = request;
  const sent: Operation = { ...request, client: client.name, sentAt: Date.now(), outcome: "Pending" };
  const index = operations.push(sent) - 1;
  const command = kind === "insert" || kind === "update" ? "set" : kind;
  const result = await client.call(command, structure, key, valueAfter[kind] ?? "").then(
    ([item]) => ({ outcome: "Acknowledged" as const, ...(item !== undefined && { key: item }) }),
    (error: Error) => ({ outcome: "Failed" as const, error: error.message.slice(0, 200) }),
  );
  operations[index] = { ...sent, ...result, endedAt: Date.now() };
  return operations[index];
}
