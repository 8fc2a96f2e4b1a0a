import process from "node:process";
import { inParallel } from "../../src/archive/async/parallel.ts";
import { type ClusterMaps, openClusterMaps } from "../../src/engine/maps/client.ts";
import { batchSource } from "./entries.ts";
import { runOfficialClient } from "./official-client.ts";
import type { PlainTask } from "./plain-task.ts";

const { signal } = new AbortController();

async function read(maps: ClusterMaps, { map, streams }: PlainTask): Promise<number> {
  const reader = maps.reader(map);
  let entries = 0;
  const partitions = Array.from({ length: maps.partitionCount }, (_, partition) => async () => {
    for await (using batch of reader.partition(partition)) entries += batch.length;
  });
  await inParallel(partitions, streams, signal);
  return entries;
}

type Sources = readonly ReturnType<typeof batchSource>[];

async function write(maps: ClusterMaps, { map, streams, first, end }: PlainTask, sources: Sources): Promise<number> {
  const writer = maps.writer(map);
  const share = Math.ceil((end - first) / streams);
  const parts = sources.map((batches, part) => async () => {
    const from = first + part * share;
    for (const batch of batches(from, Math.min(end, from + share))) await writer.add(batch);
  });
  await inParallel(parts, streams, signal);
  await writer.finish();
  return end - first;
}

async function runRawClient(task: PlainTask): Promise<number> {
  const members = task.members.map((host) => ({ host, port: 5701 }));
  const maps = await openClusterMaps({ clusterName: task.clusterName, members, signal });
  if (task.kind === "write") await maps.createProxy(task.map);
  const count = task.kind === "write" ? task.streams : 0;
  const sources = Array.from({ length: count }, () => batchSource({ valueBytes: task.valueBytes }));
  const began = performance.now();
  const entries = await (task.kind === "read" ? read(maps, task) : write(maps, task, sources));
  const millis = performance.now() - began;
  maps.close();
  if (entries !== task.end - task.first) throw new Error(`${entries} entries, not ${task.end - task.first}`);
  return millis;
}

const task = JSON.parse(process.argv[2] ?? "") as PlainTask;
console.log(JSON.stringify(await (task.by === "raw" ? runRawClient(task) : runOfficialClient(task))));
