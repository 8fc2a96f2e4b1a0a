/** Limits the memory of a whole process with a cgroup, as a pod's limit does. */

import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { until } from "../../../test/cluster/run.ts";

const root = "/sys/fs/cgroup";
const isVersion2 = existsSync(join(root, "cgroup.controllers"));
/** Instead of killing a process, the kernel can evict and reread its code for many minutes. This is about 4 GB. */
const maxRereadPages = 1_000_000;

export interface MemoryLimit {
  /** Returns a command line that runs under the limit, in the same process. */
  wrap(argv: readonly string[]): string[];
  isExceeded(): boolean;
  /** Waits for processes that are still exiting. */
  remove(): Promise<void>;
}

/** This needs root. */
export function createMemoryLimit(mebibytes: number): MemoryLimit {
  const group = join(root, isVersion2 ? "" : "memory", `jet-bench-${process.pid}`);
  const [limit, swap, events] = isVersion2
    ? (["memory.max", "memory.swap.max", "memory.events"] as const)
    : (["memory.limit_in_bytes", "memory.swappiness", "memory.oom_control"] as const);
  mkdirSync(group);
  writeFileSync(join(group, limit), `${mebibytes}M`);
  if (existsSync(join(group, swap))) writeFileSync(join(group, swap), "0");
  const count = (file: string, name: string) =>
    Number(new RegExp(`^${name} (\\d+)`, "m").exec(readFileSync(join(group, file), "utf8"))?.[1]);
  return {
    wrap: (argv) => ["sh", "-c", 'echo $$ >"$0" && exec "$@"', join(group, "cgroup.procs"), ...argv],
    isExceeded: () =>
      count(events, "oom_kill") > 0 || count("memory.stat", "workingset_refault(?:_file)?") > maxRereadPages,
    async remove() {
      const isEmpty = async () => readFileSync(join(group, "cgroup.procs"), "utf8") === "" || undefined;
      await until(`the processes of ${group} to end`, isEmpty, { timeoutMillis: 30_000 });
      rmdirSync(group);
    },
  };
}
