/** A task that checks the signal regularly and ends when it is aborted. */
export type Task = (signal: AbortSignal) => Promise<void>;

/**
 * Runs up to `streams` tasks concurrently. When one fails, the running tasks are aborted and no more are started. The
 * error is thrown only after all tasks have ended, so none keeps running in the background.
 */
export async function inParallel(tasks: readonly Task[], streams: number, signal: AbortSignal): Promise<void> {
  // A single task needs no signal of its own, which adds up over thousands of small maps.
  if (tasks.length === 1 && !signal.aborted) return await tasks[0]?.(signal);
  const failed = new AbortController();
  const stop = AbortSignal.any([signal, failed.signal]);
  const remainingTasks = tasks.values();
  const worker = async () => {
    for (const task of remainingTasks) {
      stop.throwIfAborted();
      await task(stop);
    }
  };
  const workers = Array.from({ length: Math.min(streams, tasks.length) }, () =>
    worker().catch((error: unknown) => {
      failed.abort(error);
    }),
  );
  await Promise.all(workers);
  failed.signal.throwIfAborted();
}
