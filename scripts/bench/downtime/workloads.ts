/** The data that a cluster holds while it is measured. */

import { randomBytes } from "node:crypto";
import type { Client } from "hazelcast-client";
import { inParallel } from "../../../src/archive/async/parallel.ts";
import type { WorkloadName } from "./settings.ts";

export interface Workload {
  readonly mapEntries: number;
  readonly valueBytes?: number;
  /** The small keys in the state of the first job. */
  readonly idleKeys: number;
  readonly snapshotIntervalSeconds: number;
  /** Two members must be able to hold all data and its backups. */
  readonly memoryLimit: string;
}

export const workloads: Readonly<Record<WorkloadName, Workload>> = {
  small: { mapEntries: 0, idleKeys: 0, snapshotIntervalSeconds: 1, memoryLimit: "700Mi" },
  maps: { mapEntries: 100_000, valueBytes: 10_000, idleKeys: 0, snapshotIntervalSeconds: 1, memoryLimit: "3Gi" },
  entries: { mapEntries: 9_000_000, valueBytes: 100, idleKeys: 0, snapshotIntervalSeconds: 1, memoryLimit: "6Gi" },
  keys: { mapEntries: 0, idleKeys: 1_000_000, snapshotIntervalSeconds: 5, memoryLimit: "1500Mi" },
};

const mapName = "ballast";
const batchBytes = 1_000_000;

/** The values are random, so that an archive cannot compress them. */
export async function fillMap(
  client: Client,
  { mapEntries, valueBytes = 1 }: Workload,
  signal: AbortSignal,
): Promise<void> {
  const map = await client.getMap<string, Buffer>(mapName);
  const batchEntries = batchBytes / valueBytes;
  const writeBatch = (batch: number) => {
    const values = randomBytes(batchEntries * valueBytes);
    const value = (index: number) => values.subarray(index * valueBytes, (index + 1) * valueBytes);
    return map.setAll(Array.from({ length: batchEntries }, (_, index) => [`${batch}-${index}`, value(index)]));
  };
  const tasks = Array.from({ length: mapEntries / batchEntries }, (_, batch) => () => writeBatch(batch));
  await inParallel(tasks, 2, signal);
}

/** @throws Error if entries were lost */
export async function verifyMap(client: Client, { mapEntries }: Workload): Promise<void> {
  const size = await (await client.getMap(mapName)).size();
  if (size !== mapEntries) throw new Error(`the map ${mapName} has ${size} entries; expected ${mapEntries}`);
}
