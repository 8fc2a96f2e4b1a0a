import { open, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

/** The holder is presumed dead when it has missed this many heartbeats in a row. */
const staleAfterHeartbeats = 16;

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
  let seen = 0;
  let missed = 0;
  while ((await createExclusively(file)) === "Exists") {
    const touched = await lastHeartbeat(file);
    missed = touched === seen ? missed + 1 : 0;
    seen = touched;
    const attempt = missed / staleAfterHeartbeats;
    if (attempt > 0 && Number.isInteger(attempt) && (await tryTakeOver(file, { seen, attempt }))) break;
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
 * Replaces a stale lock, and returns false if another backup was faster. Only the waiter that creates the claim file
 * may check the lock once more and rename the claim over it. The lock file exists throughout, so backups of earlier
 * releases, which know nothing of claims, keep waiting.
 *
 * A waiter that is killed here leaves its claim behind. Deleting that claim would be the same race again, so each
 * attempt uses a new name, and attempts are as far apart as it takes to presume a holder dead.
 * @param seen the last heartbeat of the stale lock
 */
async function tryTakeOver(file: string, { seen, attempt }: { seen: number; attempt: number }): Promise<boolean> {
  const claim = (number: number) => `${file}.claim-${number}`;
  if ((await createExclusively(claim(attempt))) === "Exists") return false;
  if ((await lastHeartbeat(file)) !== seen) {
    await rm(claim(attempt)).catch(() => {});
    return false;
  }
  // If the volume had no room for the claim, the backup adopts the stale lock file instead.
  await rename(claim(attempt), file).catch(() => {});
  for (let number = 1; number < attempt; number++) await rm(claim(number)).catch(() => {});
  return true;
}

/** Returns 0 if there is no lock. The file is opened because NFS may answer a plain `stat` from its cache. */
async function lastHeartbeat(file: string): Promise<number> {
  try {
    await using handle = await open(file);
    return (await handle.stat()).mtimeMs;
  } catch {
    // A lock that belongs to another user may be unreadable, and its holder may still be alive.
    return (await stat(file).catch(() => undefined))?.mtimeMs ?? 0;
  }
}

/**
 * Creates the file unless it exists. Callers continue after `Failed`, because the backup itself later frees space on a
 * full volume, or reports that the volume is full or read-only.
 */
function createExclusively(file: string): Promise<"Created" | "Exists" | "Failed"> {
  return writeFile(file, "", { flag: "wx" }).then(
    () => "Created",
    (error: NodeJS.ErrnoException) => (error.code === "EEXIST" ? "Exists" : "Failed"),
  );
}
