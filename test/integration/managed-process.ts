import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";

/** A child process that can be stopped, paused and restarted. It is killed when this process exits for any reason. */
export interface ManagedProcess {
  start(): void;
  /** Signals the process and waits until it has exited. Sends SIGKILL if it does not exit in time. */
  stop(signal?: "SIGTERM" | "SIGKILL"): Promise<void>;
  /** Freezes the process. It keeps its connections open but does not respond. */
  pause(): void;
  resume(): void;
  readonly pid: number | undefined;
  /** Returns the end of the log, for error messages. */
  logTail(): string;
}

const stopGraceMillis = 20_000;
const tailCharacters = 4_000;

export function managedProcess(argv: readonly string[], logFile: string): ManagedProcess {
  let child: ChildProcess | undefined;
  const alive = () => child !== undefined && child.exitCode === null && child.signalCode === null;
  return {
    get pid() {
      return alive() ? child?.pid : undefined;
    },
    start() {
      if (alive()) return;
      const log = openSync(logFile, "a");
      // The kernel kills the child when the thread that started it ends, even by SIGKILL, so no test run leaves a
      // server behind.
      child = spawn("setpriv", ["--pdeathsig", "KILL", "--", ...argv], { stdio: ["ignore", log, log] });
      child.on("error", () => undefined);
      closeSync(log);
    },
    async stop(signal = "SIGTERM") {
      const stopping = child;
      if (!stopping || !alive()) return;
      const ended = new Promise<void>((resolve) => stopping.once("exit", () => resolve()));
      stopping.kill("SIGCONT");
      stopping.kill(signal);
      const killTimer = setTimeout(() => stopping.kill("SIGKILL"), stopGraceMillis);
      await ended;
      clearTimeout(killTimer);
    },
    pause: () => void child?.kill("SIGSTOP"),
    resume: () => void child?.kill("SIGCONT"),
    logTail: () => readFileSync(logFile, "utf8").slice(-tailCharacters),
  };
}
