import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { userKubeconfig } from "../../../cluster/certificates.ts";
import { PermanentFailure, until } from "../../../cluster/run.ts";

const sources = join(import.meta.dirname, "../../../../src/main.ts");
const leaderTimeoutMillis = 240_000;
/** The number of log characters that are kept. */
const logLength = 10_000;

/** The operator as a process outside the cluster, which can be killed at any time. */
export interface OperatorProcess {
  /** Sends SIGKILL and resolves when the process has exited. */
  kill(): Promise<void>;
  /** Returns the end of the log. */
  log(): string;
}

interface OperatorCommand {
  readonly argv: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** This is more than the number of times that an overloaded machine lets the lease expire during a long test. */
const maxRestarts = 20;

/**
 * Runs the operator from source for one namespace, as the API server user `user` with full permissions. The lease is
 * short, so that a new process does not wait long after a kill. A process that exits by itself, for example after
 * losing its lease, is restarted as a kubelet would restart it.
 * @param more additional flags, without the leading dashes.
 * @param command the command to run instead of the sources.
 * @throws Error with the operator's log if it is not the leader within four minutes, which a busy machine may need.
 */
export async function startOperatorProcess(
  user: string,
  namespace: string,
  more: Readonly<Record<string, string>> = {},
  command?: OperatorCommand,
): Promise<OperatorProcess> {
  const supervised = await launchOperatorProcess(user, namespace, more, command);
  const isLeading = () => {
    if (supervised.givenUp) throw new PermanentFailure("it ends again and again");
    return Promise.resolve(supervised.log().includes(" identity=") ? true : undefined);
  };
  try {
    await until("the operator to lead", isLeading, { timeoutMillis: leaderTimeoutMillis });
  } catch (error) {
    await supervised.kill();
    throw new Error(`${String(error)}\n${supervised.log()}`, { cause: error });
  }
  return supervised;
}

/** Like `startOperatorProcess`, but resolves before the operator has done anything, so that no step escapes a kill. */
export async function launchOperatorProcess(
  user: string,
  namespace: string,
  more: Readonly<Record<string, string>> = {},
  command: OperatorCommand = { argv: [process.execPath, sources] },
): Promise<OperatorProcess & { readonly givenUp: boolean }> {
  const kubeconfig = await userKubeconfig(user, ["system:masters"]);
  const options = {
    kubeconfig,
    "watch-namespaces": namespace,
    "pod-name": user,
    "pod-namespace": namespace,
    "leader-election-lease-duration": "12s",
    "leader-election-renew-deadline": "10s",
    "leader-election-retry-period": "1s",
    "log-format": "text",
    "metrics-bind-address": "127.0.0.1:0",
    "health-bind-address": "127.0.0.1:0",
    ...more,
  };
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  return supervise({ ...command, argv: [...command.argv, ...flags] });
}

function supervise({
  argv: [program = "", ...args],
  env,
}: OperatorCommand): OperatorProcess & { readonly givenUp: boolean } {
  let logTail = "";
  let shouldRun = true;
  let restarts = 0;
  const appendLog = (text: string) => {
    logTail = `${logTail}${text}`.slice(-logLength);
  };
  const start = () => {
    // In its own session, the process gets its own share of CPU time from the kernel instead of sharing one with all
    // tests.
    const child = spawn(program, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
      detached: true,
    });
    child.stderr.setEncoding("utf8").on("data", appendLog);
    child.once("exit", (code, signal) => {
      if (!shouldRun || restarts === maxRestarts) return;
      restarts += 1;
      appendLog(`the operator ended with ${code ?? signal} and is started again\n`);
      running = start();
    });
    return child;
  };
  let running = start();
  const endWithTests = () => void running.kill("SIGKILL");
  process.once("exit", endWithTests);
  return {
    async kill() {
      shouldRun = false;
      process.off("exit", endWithTests);
      if (running.exitCode !== null || running.signalCode !== null) return;
      const ended = once(running, "exit");
      running.kill("SIGKILL");
      await ended;
    },
    log: () => logTail,
    get givenUp() {
      return restarts === maxRestarts;
    },
  };
}
