import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "./run.ts";

/** Identifies a process that the rig started. The start time is included because the PID alone may have been reused. */
export interface ProcessRecord {
  readonly name: string;
  readonly pid: number;
  /** See `readStartTime`. */
  readonly startTime: string;
}

export interface Processes {
  /**
   * Starts the process unless it is already running.
   * @throws Error if the program cannot be started
   */
  start(name: string, argv: readonly string[]): ProcessRecord;
  /** Sends SIGTERM, then SIGKILL after `graceMillis` (10 s by default). */
  stop(name: string, graceMillis?: number): Promise<void>;
  running(name: string): ProcessRecord | undefined;
  names(): string[];
  /** Returns the end of the process's log. */
  terminationMessage(name: string): string;
  /** Whether a process was recorded before the last reboot and has not been stopped since. */
  outlivedByMachine(): boolean;
}

/** The environment variable that marks the rig's processes. Their children, such as containerd's shims, inherit it. */
const marker = "JET_OPERATOR_TEST_CLUSTER";

/** Marks a command line so that `killMarked(owner)` kills its process. */
export const withOwnerMarker = (owner: string, argv: readonly string[]) => ["env", `${marker}=${owner}`, ...argv];

/**
 * Returns a process manager that keeps a record file and a log for each process in `directory`. The processes outlive
 * the caller.
 */
export function createProcessManager(directory: string, owner: string): Processes {
  const records = join(directory, "processes");
  mkdirSync(records, { recursive: true });
  mkdirSync(join(directory, "logs"), { recursive: true });
  const recordFile = (name: string) => join(records, `${name}.json`);
  const logFile = (name: string) => join(directory, "logs", `${name}.log`);
  const names = () => readdirSync(records).map((file) => file.replace(/\.json$/, ""));
  const recorded = (name: string): ProcessRecord | undefined => readRecord(recordFile(name));
  const running = (name: string) => {
    const record = recorded(name);
    return record && readStartTime(record.pid) === record.startTime ? record : undefined;
  };
  return {
    running,
    names,
    start(name, argv) {
      const alive = running(name);
      if (alive) return alive;
      const record = { name, ...spawnDetached(argv, logFile(name), owner) };
      writeFileSync(recordFile(name), JSON.stringify(record));
      return record;
    },
    async stop(name, graceMillis = 10_000) {
      const record = running(name);
      if (record) await stopProcess(record, graceMillis);
      rmSync(recordFile(name), { force: true });
    },
    terminationMessage: (name) => (existsSync(logFile(name)) ? readFileSync(logFile(name), "utf8").slice(-2_000) : ""),
    outlivedByMachine: () => names().some((name) => recorded(name)?.startTime.endsWith(`@${bootId()}`) === false),
  };
}

/** Treats a partially written record as missing. */
function readRecord(file: string): ProcessRecord | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as ProcessRecord;
  } catch {
    return undefined;
  }
}

/**
 * The caller's environment is not inherited, because a proxy setting in it would affect the API server's own requests.
 */
function spawnDetached(argv: readonly string[], logFile: string, owner: string): { pid: number; startTime: string } {
  const log = openSync(logFile, "a");
  const [program = "", ...args] = argv;
  const env = {
    PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    HOME: "/nonexistent",
    [marker]: owner,
  };
  const child = spawn(program, args, { detached: true, stdio: ["ignore", log, log], env });
  closeSync(log);
  child.on("error", () => undefined);
  child.unref();
  const pid = child.pid;
  const startTime = pid === undefined ? undefined : readStartTime(pid);
  if (pid === undefined || startTime === undefined) throw new Error(`${program} could not be started; see ${logFile}`);
  return { pid, startTime };
}

/**
 * Kills every process that is marked with `owner`. This catches processes whose parent died before it could record
 * them, and containerd's shims, which outlive containerd.
 */
export async function killMarked(owner: string): Promise<void> {
  const wanted = `${marker}=${owner}`;
  const find = () =>
    readdirSync("/proc").filter((name) => /^\d+$/.test(name) && readEnvironment(name).includes(wanted));
  const killRemaining = async () => {
    const left = find();
    for (const pid of left) signal(Number(pid), "SIGKILL");
    return left.length === 0 ? true : undefined;
  };
  await until(`all processes of ${owner} to end`, killRemaining, { timeoutMillis: 20_000, everyMillis: 50 });
}

function readEnvironment(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
  } catch {
    return [];
  }
}

async function stopProcess(record: ProcessRecord, graceMillis: number): Promise<void> {
  const gone = async () => (readStartTime(record.pid) === record.startTime ? undefined : true);
  signal(record.pid, "SIGTERM");
  try {
    await until(`${record.name} to end`, gone, { timeoutMillis: graceMillis, everyMillis: 50 });
  } catch {
    signal(record.pid, "SIGKILL");
    await until(`${record.name} to end`, gone, { timeoutMillis: 10_000, everyMillis: 50 });
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process has already exited.
  }
}

/**
 * Returns a value that distinguishes a process from any other with the same PID: its start time in clock ticks since
 * boot (field 22 of /proc/PID/stat), and the boot ID.
 * @returns undefined if the process does not exist or is a zombie
 */
export function readStartTime(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return fields[0] === "Z" ? undefined : `${fields[19]}@${bootId()}`;
  } catch {
    return undefined;
  }
}

const bootId = () => readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
