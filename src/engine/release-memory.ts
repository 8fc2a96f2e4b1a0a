/** Node 20 has no `ArrayBuffer.transfer`. There, the garbage collector frees the buffer later. */
type Transferable = ArrayBuffer & { transfer?(length: number): ArrayBuffer };

/**
 * Gives the memory of a large buffer back now. Else it stays until V8 collects everything, which it does, while all else
 * stands, each time that half of `--max-old-space-size` was taken outside of its heap: a third of a save's CPU
 * (docs/decisions/0021). Who looks at the buffer afterwards, or at a view of it, gets a TypeError or nothing, never other
 * bytes. Nothing native may still be at work on it: it would not notice.
 * @param buffer that is not needed any more, or any view of it; small ones may share their memory and are left to V8
 */
export function releaseMemory({ buffer }: Buffer): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength > Buffer.poolSize) (buffer as Transferable).transfer?.(0);
}
