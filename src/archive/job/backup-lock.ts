import { rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

/** The holder is presumed dead after this many missed heartbeats. */
const maxMissedHeartbeats = 15;

/**
 * Waits until no other backup is using the directory, and locks it. Kubernetes does not prevent a manual backup from
 * overlapping a scheduled one, and each would remove the other's files as leftovers. The holder touches the lock file
 * regularly and waiters watch it for changes, so no clocks are compared.
 */
export async function acquireLock(
  directory: string,
  signal: AbortSignal,
  heartbeatMillis = 1_000,
): Promise<AsyncDisposable> {
  const file = join(directory, "in-use");
  let [seen, missed] = [0, 0];
  while (await isLockHeld(file)) {
    const touched = (await stat(file).catch(() => undefined))?.mtimeMs ?? 0;
    missed = touched === seen ? missed + 1 : 0;
    seen = touched;
    if (missed > maxMissedHeartbeats) break;
    await pause(heartbeatMillis, undefined, { signal });
  }
  const touch = () => utimes(file, new Date(), new Date()).catch(() => {});
  await touch();
  const heartbeat = setInterval(touch, heartbeatMillis);
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(heartbeat);
      await rm(file).catch(() => {});
    },
  };
}

/**
 * Tries to create the lock file, and returns true if it already exists. Other errors are ignored, because the backup
 * itself frees space on a full volume or reports a full or read-only one.
 */
function isLockHeld(file: string): Promise<boolean> {
  return writeFile(file, "", { flag: "wx" }).then(
    () => false,
    (error: NodeJS.ErrnoException) => error.code === "EEXIST",
  );
}
