import { type ChildProcess, execFile } from "node:child_process";
import { readFileSync } from "node:fs";

export interface Measured {
  readonly output: string;
  /** Peak resident memory. */
  readonly peakBytes: number;
  /** CPU time across all threads. */
  readonly cpuMillis: number;
}

const sampleIntervalMillis = 25;
/** Derived from `USER_HZ`, which is the same on every Linux that Node supports. */
const millisPerTick = 10;

/**
 * Runs a program to completion while sampling its resource usage from /proc.
 * @param started receives the child process
 * @throws if the exit code is not 0
 */
export async function runMeasured(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  started?: (child: ChildProcess) => void,
): Promise<Measured> {
  const [program = "", ...args] = argv;
  let peakBytes = 0;
  let cpuMillis = 0;
  const output = await new Promise<string>((resolve, reject) => {
    const child = execFile(program, args, { env, timeout: 600_000 }, (error, stdout, stderr) => {
      clearInterval(timer);
      if (error) reject(new Error(`${argv.join(" ")}: ${error.message}\n${stdout}${stderr}`));
      else resolve(stdout);
    });
    started?.(child);
    const timer = setInterval(() => {
      const seen = readProcessUsage(child.pid);
      // Keep only the last sample. Early samples describe the shell before it execs the program.
      if (seen) [peakBytes, cpuMillis] = seen;
    }, sampleIntervalMillis);
  });
  return { output, peakBytes, cpuMillis };
}

/** Returns undefined if the process has exited. */
export function readProcessUsage(pid: number | undefined): readonly [peakBytes: number, cpuMillis: number] | undefined {
  try {
    const peak = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    // Skip the command name, which may contain spaces. The array starts at the third field.
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
    if (peak === undefined) return undefined;
    return [1_024 * Number(peak), millisPerTick * (Number(fields[11]) + Number(fields[12]))];
  } catch {
    return undefined;
  }
}
