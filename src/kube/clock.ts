/** The source of time and randomness for `kube`. Tests and the simulation replace it with a manual clock. */
export interface Clock {
  /**
   * Returns monotonic milliseconds, for all durations. It advances while the process is paused and ignores changes to
   * the system clock.
   */
  monotonic(): number;
  /** Returns milliseconds since the epoch. Use it only for timestamps that users read. */
  wall(): number;
  /**
   * Calls `callback` once after `millis`.
   * @returns a function that cancels the timer.
   */
  after(millis: number, callback: () => void): () => void;
  /** Returns a number between 0 and 1, for jitter. */
  random(): number;
}

export const systemClock: Clock = {
  monotonic: () => performance.now(),
  wall: () => Date.now(),
  after(millis, callback) {
    const timer = setTimeout(callback, millis);
    return () => clearTimeout(timer);
  },
  random: Math.random,
};

/** @throws the signal's reason if it is or becomes aborted. */
export function sleep(clock: Clock, millis: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const abort = () => {
      cancel();
      reject(signal?.reason);
    };
    const cancel = clock.after(millis, () => {
      signal?.removeEventListener("abort", abort);
      resolve();
    });
    signal?.addEventListener("abort", abort, { once: true });
  });
}
