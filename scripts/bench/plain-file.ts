import { execFileSync } from "node:child_process";
import { open } from "node:fs/promises";

const chunk = Buffer.alloc(1024 * 1024, 1);

/**
 * Writes `bytes` bytes sequentially and flushes them to disk with fdatasync.
 * @returns the elapsed milliseconds
 */
export async function writePlainFile(path: string, bytes: number): Promise<number> {
  const began = performance.now();
  const handle = await open(path, "w");
  for (let at = 0; at < bytes; at += chunk.length) {
    await handle.write(chunk, 0, Math.min(chunk.length, bytes - at));
  }
  await handle.datasync();
  await handle.close();
  return performance.now() - began;
}

/**
 * Reads the file from disk rather than from the page cache.
 * @returns the elapsed milliseconds
 */
export async function readPlainFile(path: string): Promise<number> {
  evictFromPageCache([path]);
  const began = performance.now();
  const handle = await open(path, "r");
  const into = Buffer.alloc(chunk.length);
  while ((await handle.read(into, 0, into.length)).bytesRead > 0);
  await handle.close();
  return performance.now() - began;
}

export function evictFromPageCache(paths: readonly string[]): void {
  for (const path of paths) execFileSync("dd", [`if=${path}`, "iflag=nocache", "count=0", "status=none"]);
}
