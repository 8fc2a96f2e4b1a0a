/**
 * Lets clients insert, update, delete, offer and poll, and records each outcome for checker.ts.
 *
 *     const pod = await startClientPod(cluster, { name: "clients" });
 *     using client = await pod.startClient({ language: "Node" });
 *     using workload = await startWorkload([client]);
 *     // Cause a fault, and wait for the recovery.
 *     expect(findAnomalies(await workload.audit())).toEqual([]);
 */

import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../cluster/run.ts";
import { isAcknowledged } from "./checker.ts";
import type { WorkloadClient } from "./clients.ts";
import type { Audit, Operation } from "./operations.ts";
import { createSender, type Structures } from "./sender.ts";

export interface WorkloadOptions extends Partial<Structures> {
  /** The rate of each client. The default is 10. */
  readonly operationsPerSecond?: number;
}

export interface Workload extends Disposable {
  /** All operations so far, in the order in which they were sent. */
  readonly operations: readonly Operation[];
  /**
   * Waits until every client has a new acknowledgment.
   * @throws Error with a client's last error if that takes more than three minutes
   */
  waitForProgress(): Promise<void>;
  /**
   * Pauses the clients, reads the structures, and lets the clients continue.
   * @throws Error if no client can read them
   */
  audit(): Promise<Audit>;
  /** Sends no more operations, as disposing does. The clients stay connected, and `audit` keeps working. */
  stop(): void;
}

/** A queue lives in one partition, so it takes several for a fault of one member to affect any. */
export function structuresNamed(prefix: string): Structures {
  return { map: `${prefix}-map`, queues: Array.from({ length: 8 }, (_, index) => `${prefix}-queue-${index}`) };
}

/** Resolves when the structures, which must be empty, have their initial contents. A fault may begin at once. */
export async function startWorkload(
  clients: readonly WorkloadClient[],
  options: WorkloadOptions = {},
): Promise<Workload> {
  const { operationsPerSecond = 10, ...structures } = { ...structuresNamed("workload"), ...options };
  const operations: Operation[] = [];
  const senders = clients.map((client) => createSender(client, structures, operations));
  await within(300_000, "writing the initial contents", Promise.all(senders.map((sender) => sender.fill())));
  let runningAudits = 0;
  const timer = setInterval(() => {
    if (runningAudits === 0) for (const sender of senders) sender.sendNext();
  }, 1_000 / operationsPerSecond);
  const stop = () => clearInterval(timer);
  return {
    operations,
    waitForProgress: () => waitForProgress(clients, operations),
    audit() {
      runningAudits += 1;
      return audit(clients, structures, operations).finally(() => {
        runningAudits -= 1;
      });
    },
    stop,
    [Symbol.dispose]: stop,
  };
}

async function waitForProgress(clients: readonly WorkloadClient[], operations: readonly Operation[]): Promise<void> {
  const { length } = operations;
  for (const { name } of clients) {
    const hasProgressed = async () => {
      const own = operations.slice(length).filter(({ client }) => client === name);
      if (own.some(isAcknowledged)) return true;
      throw new Error(own.findLast(({ error }) => error)?.error ?? "no response");
    };
    await until(`an acknowledgment for the client ${name}`, hasProgressed, { timeoutMillis: 180_000 });
  }
}

async function audit(clients: readonly WorkloadClient[], structures: Structures, recorded: readonly Operation[]) {
  // Pending operations are allowed, but the checker can expect nothing of them.
  const end = Date.now() + 6_000;
  while (Date.now() < end && recorded.some(({ outcome }) => outcome === "Pending")) await sleep(100);
  // The copy comes first, because the contents may lack an operation that is acknowledged while they are read.
  const operations = [...recorded];
  return { operations, ...(await callAny(clients, (client) => readContents(client, structures))) };
}

/** Reads with one client after another, because a client may need a long time to reconnect after a fault. */
export async function callAny<T>(
  clients: readonly WorkloadClient[],
  read: (client: WorkloadClient) => Promise<T>,
): Promise<T> {
  const errors: unknown[] = [];
  for (const client of clients) {
    try {
      return await within(30_000, "reading", read(client));
    } catch (error) {
      errors.push(error);
    }
  }
  throw new Error(`no client can read the structures: ${errors.join("; ")}`);
}

async function readContents({ call }: WorkloadClient, { map, queues }: Structures): Promise<Omit<Audit, "operations">> {
  const entries = (await call("entries", map)).map((entry) => entry.split("="));
  const items = await Promise.all(queues.map(async (queue) => [queue, await call("items", queue)]));
  return { maps: { [map]: Object.fromEntries(entries) }, queues: Object.fromEntries(items) };
}

function within<T>(millis: number, what: string, work: Promise<T>): Promise<T> {
  const timeout = sleep(millis, undefined, { ref: false }).then(() => {
    throw new Error(`${what} took more than ${millis / 1_000} s`);
  });
  return Promise.race([work, timeout]);
}
