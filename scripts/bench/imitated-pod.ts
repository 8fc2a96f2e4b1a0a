/**
 * Node loads this into every thread of the archive program, so that a small machine behaves like a larger one. Slow
 * threads leave the real CPUs to the members, as if each thread had a CPU of its own.
 */

import { subscribe } from "node:diagnostics_channel";
import { mkdirSync, readlinkSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

export interface Imitation {
  /** The number of CPUs that the program sees. */
  readonly cpus: number | undefined;
  /** Each thread gets a cgroup of version 1 below `group`. */
  readonly quota: { readonly percent: number; readonly group: string } | undefined;
  /** The combined rate of all reads and writes, as on a volume without a page cache. */
  readonly volumeBytesPerSecond: number | undefined;
  /** Receives the number of bytes that were read from files. */
  readonly report: string;
}

const { cpus, quota, volumeBytesPerSecond, report } = JSON.parse(process.env["JET_BENCH_POD"] ?? "") as Imitation;
const quotaMicros = 2_000;

if (cpus !== undefined) {
  os.availableParallelism = () => cpus;
  syncBuiltinESMExports();
}

function limitThisThread(): void {
  if (!quota) return;
  const thread = basename(readlinkSync("/proc/thread-self"));
  const group = join(quota.group, thread);
  mkdirSync(group, { recursive: true });
  writeFileSync(join(group, "cpu.cfs_period_us"), String(Math.round((100 * quotaMicros) / quota.percent)));
  writeFileSync(join(group, "cpu.cfs_quota_us"), String(quotaMicros));
  writeFileSync(join(group, "tasks"), thread);
}

// A pod starts its threads before the cluster stops, so the quota begins with a thread's first connection or file.
let isLimited = false;
function beginWork(): void {
  if (!isLimited) limitThisThread();
  isLimited = true;
}
subscribe("net.client.socket", beginWork);

if (isMainThread) setEnvironmentData("volume", new BigInt64Array(new SharedArrayBuffer(16)));
const volume = getEnvironmentData("volume") as BigInt64Array;
const [busyUntil, bytesRead] = [0, 1];

async function transfer(bytes: number): Promise<void> {
  beginWork();
  if (volumeBytesPerSecond === undefined) return;
  const nanos = BigInt(Math.round((1e9 * bytes) / volumeBytesPerSecond));
  const [now, before] = [process.hrtime.bigint(), Atomics.load(volume, busyUntil)];
  if (before < now) Atomics.compareExchange(volume, busyUntil, before, now);
  await pause(Math.max(0, Number(Atomics.add(volume, busyUntil, nanos) + nanos - now) / 1e6));
}

const sample = await open(import.meta.filename);
const handles = Object.getPrototypeOf(sample) as Record<
  "read" | "writev",
  (...args: unknown[]) => Promise<Transferred>
>;
type Transferred = { readonly bytesRead?: number; readonly bytesWritten?: number };
await sample.close();
for (const method of ["read", "writev"] as const) {
  const original = handles[method];
  handles[method] = async function (this: FileHandle, ...args) {
    const result = await original.apply(this, args);
    Atomics.add(volume, bytesRead, BigInt(result.bytesRead ?? 0));
    await transfer(result.bytesRead ?? result.bytesWritten ?? 0);
    return result;
  };
}

if (isMainThread) process.on("exit", () => writeFileSync(report, String(volume[bytesRead])));
