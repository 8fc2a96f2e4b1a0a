/** Writes to a map throughout a chaos run, and records which writes were acknowledged. */

import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../cluster/run.ts";
import type { EngineClient } from "../e2e/support/clients/clients.ts";
import type { History } from "./history.ts";

export interface Writers extends Disposable {
  /**
   * Waits until every client has written again. Without new writes, later episodes would prove nothing.
   * @throws Error with a client's last error if that takes more than three minutes
   */
  waitForProgress(): Promise<void>;
  /** Returns the map's keys that have the written value. */
  readKeys(): Promise<string[]>;
}

const mapName = "writes";
/** A write to an unreachable member blocks its loop, so each client has several. */
const loopsPerClient = 4;
const pauseMillis = 1_000;

export function startWriters(clients: readonly EngineClient[], { writes }: Pick<History, "writes">): Writers {
  const writers = clients.map((client, index) => ({ client, index, sent: 0, acknowledgedAt: 0, lastError: "none" }));
  let isStopped = false;
  const write = async (writer: (typeof writers)[number]) => {
    while (!isStopped) {
      writer.sent += 1;
      const key = `${writer.index}-${writer.sent}`;
      try {
        await writer.client.set(mapName, key, key);
        writer.acknowledgedAt = Date.now();
        writes.push({ key, at: writer.acknowledgedAt });
      } catch (error) {
        // A write that was not acknowledged may or may not have been applied, so nothing is expected of it.
        writer.lastError = String(error);
      }
      await sleep(pauseMillis);
    }
  };
  for (const writer of writers) for (let loop = 0; loop < loopsPerClient; loop += 1) void write(writer);
  return {
    async waitForProgress() {
      const since = Date.now();
      const allHaveWritten = async () => {
        const idle = writers.find(({ acknowledgedAt }) => acknowledgedAt < since);
        if (idle) throw new Error(`the last error of client ${idle.index} is ${idle.lastError}`);
        return true;
      };
      await until("a new write of every client", allHaveWritten, { timeoutMillis: 180_000 });
    },
    readKeys: () => readKeys(clients[0]!),
    [Symbol.dispose]() {
      isStopped = true;
    },
  };
}

async function readKeys(client: EngineClient): Promise<string[]> {
  return (await client.entries(mapName)).filter(([key, value]) => key === value).map(([key]) => String(key));
}
