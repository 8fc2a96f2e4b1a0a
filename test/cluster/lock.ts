import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { cacheDirectory } from "./paths.ts";

/**
 * Runs `work` under a lock that is shared by all processes on this machine that use the same cache. The kernel releases
 * the lock when its process exits for any reason.
 * @throws Error if the lock cannot be acquired within an hour
 */
export async function withLock<T>(name: string, work: () => Promise<T>): Promise<T> {
  const directory = join(cacheDirectory, "locks");
  mkdirSync(directory, { recursive: true });
  const release = await acquire(join(directory, name));
  try {
    return await work();
  } finally {
    await release();
  }
}

const lockTimeoutSeconds = 3_600;

/**
 * A child process holds the lock for as long as its stdin is open, that is, until the lock is released or this process
 * exits.
 */
async function acquire(file: string): Promise<() => Promise<void>> {
  const script = "echo held; exec cat > /dev/null";
  const child = spawn("flock", ["--timeout", String(lockTimeoutSeconds), file, "sh", "-c", script], {
    stdio: ["pipe", "pipe", "inherit"],
    // Keep Ctrl-C from reaching the child, so that this process still holds the lock while it cleans up.
    detached: true,
  });
  await waitUntilAcquired(child, file);
  return async () => {
    const ended = child.exitCode === null && child.signalCode === null ? once(child, "exit") : undefined;
    child.stdin.end();
    await ended;
  };
}

function waitUntilAcquired(child: ChildProcess, file: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once("error", (error) => reject(new Error(`the lock ${file}: flock could not be started`, { cause: error })));
    child.once("exit", (code) =>
      reject(new Error(`the lock ${file}: not free within ${lockTimeoutSeconds} s (${code})`)),
    );
    child.stdout?.once("data", () => resolve());
  });
}
