import { isMarkedAsUntransferable } from "node:worker_threads";

/** False for small buffers, which may be shared constants, and for Node's pool. */
export function isOwnMemory(memory: ArrayBufferLike): memory is ArrayBuffer {
  return memory instanceof ArrayBuffer && memory.byteLength > 8_192 && !isMarkedAsUntransferable(memory);
}

/**
 * Frees the memory of a large buffer immediately. Otherwise it stays allocated until V8 runs a full, stop-the-world
 * collection. V8 does that whenever half of `--max-old-space-size` has been allocated outside its heap, which accounts
 * for a third of a save's CPU time (docs/design/archives.md#copying). Later access to the buffer or a view of it throws a TypeError
 * or returns nothing, but never returns other bytes. No native code may still be using the buffer, because it would not
 * notice.
 * @param buffer a buffer that is no longer needed, or any view of it. Small buffers may share their memory and are left
 * to V8.
 */
export function releaseMemory({ buffer }: Buffer): void {
  if (isOwnMemory(buffer)) buffer.transfer(0);
}
