/** The data that a cluster holds while it is measured. */

import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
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

const checksum = (key: string, value: Buffer) => crc32(value.subarray(4), crc32(key));

/** Calls `work` with the keys of each batch. */
function forEachBatch(
  { mapEntries, valueBytes = 1 }: Workload,
  work: (keys: string[]) => Promise<void>,
  signal: AbortSignal,
): Promise<unknown> {
  const length = batchBytes / valueBytes;
  const keysOf = (batch: number) => Array.from({ length }, (_, index) => `${batch}-${index}`);
  const tasks = Array.from({ length: mapEntries / length }, (_, batch) => () => work(keysOf(batch)));
  return inParallel(tasks, 2, signal);
}

/** The values are random, so that an archive cannot compress them. Each begins with the checksum of its entry. */
export async function fillMap(client: Client, workload: Workload, signal: AbortSignal): Promise<void> {
  const { valueBytes = 1 } = workload;
  const map = await client.getMap<string, Buffer>(mapName);
  const write = (keys: string[]) => {
    const values = randomBytes(keys.length * valueBytes);
    const entry = (key: string, index: number): [string, Buffer] => {
      const value = values.subarray(index * valueBytes, (index + 1) * valueBytes);
      value.writeUInt32BE(checksum(key, value));
      return [key, value];
    };
    return map.setAll(keys.map(entry));
  };
  await forEachBatch(workload, write, signal);
}

/** @throws Error if an entry is missing or has changed */
export async function verifyContent(client: Client, workload: Workload, signal: AbortSignal): Promise<void> {
  const map = await client.getMap<string, Buffer>(mapName);
  const verify = async (keys: string[]) => {
    const intact = (await map.getAll(keys)).filter(([key, value]) => value.readUInt32BE() === checksum(key, value));
    if (intact.length < keys.length) throw new Error(`entries of the map ${mapName} are missing or have changed`);
  };
  await forEachBatch(workload, verify, signal);
}

/** @throws Error if entries were lost */
export async function verifyMap(client: Client, { mapEntries }: Workload): Promise<void> {
  const size = await (await client.getMap(mapName)).size();
  if (size !== mapEntries) throw new Error(`the map ${mapName} has ${size} entries; expected ${mapEntries}`);
}
