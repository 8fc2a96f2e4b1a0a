import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { userKubeconfig } from "../cluster/certificates.ts";
import { Hopeless, until } from "../cluster/run.ts";

const sources = join(import.meta.dirname, "../../src/main.ts");
const leadMillis = 240_000;
/** Characters of its log that are kept. */
const logLength = 10_000;

/** The operator outside of the cluster, as a process that can be killed at any moment. */
export interface OperatorProcess {
  /** SIGKILL; answers when it has ended. */
  kill(): Promise<void>;
  /** What it said last. */
  log(): string;
}

interface OperatorCommand {
  readonly argv: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** More often than a lease that a starved machine let run out, over a long test. */
const mostRestarts = 20;

/**
 * Runs the operator from the sources for one namespace, as `user` of the API server with all rights. Its lease is short,
 * so that its successor need not wait long for that of one that was killed. One that ends by itself, as it does when it could not
 * keep its lease, is started again, as a kubelet would.
 * @param more further flags, without their dashes.
 * @param command what to run instead of the sources.
 * @throws Error with its log when it does not lead in four minutes, which a busy machine may take.
 */
export async function startOperatorProcess(
  user: string,
  namespace: string,
  more: Readonly<Record<string, string>> = {},
  command: OperatorCommand = { argv: [process.execPath, sources] },
): Promise<OperatorProcess> {
  const kubeconfig = await userKubeconfig(user, ["system:masters"]);
  const options = {
    ...{ kubeconfig, "watch-namespaces": namespace, "pod-name": user, "pod-namespace": namespace },
    ...{ "leader-election-lease-duration": "12s", "leader-election-renew-deadline": "10s" },
    ...{ "leader-election-retry-period": "1s", "log-format": "text" },
    ...{ "metrics-bind-address": "127.0.0.1:0", "health-bind-address": "127.0.0.1:0" },
    ...more,
  };
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const supervised = supervise({ ...command, argv: [...command.argv, ...flags] });
  const isLeading = () => {
    if (supervised.givenUp) throw new Hopeless("it ends again and again");
    return Promise.resolve(supervised.log().includes(" identity=") ? true : undefined);
  };
  try {
    await until("the operator to lead", isLeading, { timeoutMillis: leadMillis });
  } catch (error) {
    await supervised.kill();
    throw new Error(`${String(error)}\n${supervised.log()}`, { cause: error });
  }
  return supervised;
}

function supervise({
  argv: [program = "", ...args],
  env,
}: OperatorCommand): OperatorProcess & { readonly givenUp: boolean } {
  let said = "";
  let wanted = true;
  let restarts = 0;
  const hear = (text: string) => {
    said = `${said}${text}`.slice(-logLength);
  };
  const start = () => {
    // In a session of its own the kernel gives it a part of the processors of its own, not of what all tests have together.
    const child = spawn(program, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
      detached: true,
    });
    child.stderr.setEncoding("utf8").on("data", hear);
    child.once("exit", (code, signal) => {
      if (!wanted || restarts === mostRestarts) return;
      restarts += 1;
      hear(`the operator ended with ${code ?? signal} and is started again\n`);
      running = start();
    });
    return child;
  };
  let running = start();
  const endWithTests = () => void running.kill("SIGKILL");
  process.once("exit", endWithTests);
  return {
    async kill() {
      wanted = false;
      process.off("exit", endWithTests);
      if (running.exitCode !== null || running.signalCode !== null) return;
      const ended = once(running, "exit");
      running.kill("SIGKILL");
      await ended;
    },
    log: () => said,
    get givenUp() {
      return restarts === mostRestarts;
    },
  };
}
