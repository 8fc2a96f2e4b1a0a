import { join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { createJobControl, type JobControl } from "../../test/integration/archive/jobs.ts";
import { clusterName, startCluster, type TestMember } from "../../test/integration/engine/members.ts";
import { engineVersion } from "./archive-results.ts";
import { readProcessUsage, runMeasured } from "./measured-process.ts";

import type { PlainTask } from "./plain-task.ts";

export const network = "10.77.0";
const map = "bench";
/** CPU time per second up to which the members count as idle. A PASSIVE member with a thousand maps uses 200, and the compiler 1,000. */
const idleCpuMillis = 300;

/** The cluster under measurement. */
export interface BenchCluster extends AsyncDisposable {
  readonly members: readonly TestMember[];
  readonly hosts: readonly string[];
  readonly changeState: JobControl["changeState"];
  /** Runs a command on a member. The commands are defined in test/integration/engine/java/TestMember.java. */
  command(line: string): Promise<string>;
  /** Total CPU time that the members have used. */
  cpuMillis(): number;
  /** Empties the map. */
  clear(): Promise<void>;
  /**
   * Waits until the members are idle. After each new kind of work, the JIT compiler occupies a whole CPU for up to 30
   * seconds. Long-running members are past that stage, so measurements must not include it.
   * @throws if the members are still busy after two minutes
   */
  rest(): Promise<void>;
  /**
   * Runs a client that does no file I/O in a separate process.
   * @returns milliseconds from the first request to the last response
   */
  plainClient(task: Omit<PlainTask, "clusterName" | "members" | "map">): Promise<number>;
}

/** @param classPath entries for the members' class path in addition to the engine */
export async function startBenchCluster(
  size = 3,
  classPath: readonly string[] = [],
  subnet = network,
  heap = "4g",
  javaOptions: readonly string[] = [],
): Promise<BenchCluster> {
  const cluster = await startCluster({
    version: engineVersion,
    size,
    classPath,
    heap,
    network: subnet,
    // Use the JVM's default compilers and garbage collector, and a heap that does not have to grow.
    javaOptions: [`-Xms${heap}`, ...javaOptions],
    // The ratios are valid on a busy machine too, where three members can take longer to start than the tests allow.
    startMillis: 600_000,
  });
  const jobs = createJobControl(cluster);
  await jobs.safe(size);
  const hosts = cluster.members.map(({ address }) => address.host);
  const command = async (line: string) => (await cluster.members[0]?.command(line)) ?? "";
  const program = join(import.meta.dirname, "plain-client.ts");
  const cpuMillis = () => cluster.members.reduce((sum, { pid }) => sum + (readProcessUsage(pid)?.[1] ?? 0), 0);
  const rest = async () => {
    for (let polls = 0, before = cpuMillis(); polls < 120; polls++) {
      await setTimeout(1_000);
      const now = cpuMillis();
      if (now - before <= idleCpuMillis) return;
      before = now;
    }
    throw new Error("the members did not become idle");
  };
  return {
    rest,
    members: cluster.members,
    hosts,
    changeState: jobs.changeState,
    command,
    cpuMillis,
    async clear() {
      await command(`clear ${map}`);
    },
    async plainClient(task) {
      await rest();
      const all: PlainTask = { ...task, clusterName, members: hosts, map };
      const { output } = await runMeasured([process.execPath, program, JSON.stringify(all)], process.env);
      return JSON.parse(output) as number;
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}
