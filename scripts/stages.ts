import { spawn } from "node:child_process";

/** A named step of a script. */
export interface Stage {
  readonly name: string;
  readonly run: () => Promise<void>;
}

/** Thrown when a stage fails. The stage's output has already been printed. */
export class StageFailed extends Error {}

/** Runs the stages in order and stops at the first failure. Prints the start and the duration of each stage. */
export async function runStages(stages: readonly Stage[]): Promise<void> {
  const started = Date.now();
  for (const [index, stage] of stages.entries()) {
    const began = Date.now();
    console.log(`\n── ${index + 1}/${stages.length} ${stage.name}`);
    await stage.run();
    const now = Date.now();
    console.log(`── ${stage.name}: done in ${inSeconds(now - began)}, ${inSeconds(now - started)} in all`);
  }
}

/** Returns a stage that runs these at the same time. A failure waits for the others, so that no process is left behind. */
export function together(stages: readonly Stage[]): Stage {
  return {
    name: stages.map(({ name }) => name).join("; "),
    async run() {
      const runs = stages.map((stage) => stage.run());
      await Promise.allSettled(runs);
      await Promise.all(runs);
    },
  };
}

const inSeconds = (millis: number) => `${Math.round(millis / 1000)} s`;

/**
 * Returns a controller that aborts when this process receives a termination signal. Child processes would otherwise
 * keep running.
 */
export function abortOnTerminationSignal(): AbortController {
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => stopping.abort(new StageFailed(`stopped by ${signal}`)));
  }
  return stopping;
}

export interface CommandOptions {
  /** The name of the command in error messages. The default is its command line. */
  readonly name?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly timeoutMillis?: number;
  /** Terminates the program when aborted. */
  readonly signal?: AbortSignal;
}

/** Time between SIGTERM and SIGKILL. */
const killGraceMillis = 30_000;

/**
 * Runs a program with this process's stdout and stderr. On timeout or abort, the program receives SIGTERM, and SIGKILL
 * if it does not exit.
 * @throws StageFailed if it exits with a code other than 0, times out or is aborted
 */
export function command(argv: readonly string[], options: CommandOptions = {}): Promise<void> {
  const { name = argv.join(" "), env, timeoutMillis = 1_800_000, signal } = options;
  const [program = "", ...args] = argv;
  if (signal?.aborted) return Promise.reject(new StageFailed(String(signal.reason)));
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ["ignore", "inherit", "inherit"], env: { ...process.env, ...env } });
    let why = "";
    let kill: NodeJS.Timeout | undefined;
    const terminate = (reason: string) => {
      why ||= `: ${reason}`;
      child.kill("SIGTERM");
      kill ??= setTimeout(() => child.kill("SIGKILL"), killGraceMillis);
    };
    const onAbort = () => terminate(signal?.reason instanceof Error ? signal.reason.message : "stopped");
    signal?.addEventListener("abort", onAbort);
    const timer = setTimeout(() => terminate(`not done in ${timeoutMillis / 60_000} minutes`), timeoutMillis);
    const done = () => {
      clearTimeout(timer);
      clearTimeout(kill);
      signal?.removeEventListener("abort", onAbort);
    };
    child.once("error", (error) => {
      done();
      reject(new StageFailed(`${program} could not be started: ${error.message}`));
    });
    child.once("exit", (code, exitSignal) => {
      done();
      if (code === 0) resolve();
      else reject(new StageFailed(`${name} ended with ${exitSignal ?? code}${why}`));
    });
  });
}
