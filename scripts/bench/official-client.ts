import { Client } from "hazelcast-client";
import Long from "long";
import { inParallel } from "../../src/archive/async/parallel.ts";
import { entryBytes } from "./entries.ts";

import type { PlainTask } from "./plain-task.ts";

/** Size of the keys and values in one client call. The client splits the call among the members. */
const batchBytes = 4_000_000;
const { signal } = new AbortController();

/**
 * Reads or writes through the official Node client as an application would, with deserialized objects rather than
 * bytes.
 * @returns the elapsed milliseconds
 */
export async function runOfficialClient(task: PlainTask): Promise<number> {
  const client = await Client.newHazelcastClient({
    clusterName: task.clusterName,
    network: { clusterMembers: task.members.map((host) => `${host}:5701`) },
    properties: { "hazelcast.logging.level": "OFF" },
  });
  try {
    const map = await client.getMap<Long, Buffer>(task.map);
    const value = Buffer.alloc(task.valueBytes, "sample.KeyState{count=1,sum=2,last=3}");
    const batches = keyBatches(task);
    const began = performance.now();
    const steps = batches.map((keys) => async () => {
      if (task.kind === "write") return map.putAll(keys.map((key) => [key, value]));
      const found = await map.getAll([...keys]);
      if (found.length !== keys.length) throw new Error(`${found.length} entries, not ${keys.length}`);
    });
    await inParallel(steps, task.streams, signal);
    return performance.now() - began;
  } finally {
    await client.shutdown();
  }
}

/** Builds the keys in the engine's type before timing starts. */
function keyBatches(task: PlainTask): readonly (readonly Long[])[] {
  const size = Math.max(1, Math.floor(batchBytes / entryBytes(task)));
  const count = Math.ceil((task.end - task.first) / size);
  return Array.from({ length: count }, (_, batch) => {
    const from = task.first + batch * size;
    return Array.from({ length: Math.min(size, task.end - from) }, (_entry, index) => Long.fromNumber(from + index));
  });
}
