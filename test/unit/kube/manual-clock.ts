import type { Clock } from "../../../src/kube/clock.ts";

export interface ManualClock extends Clock {
  /** Advances the clock. Due timers fire in order, and promises settle between them. */
  pass(millis: number): Promise<void>;
  /** Advances the clock without firing timers, as if the process were paused. */
  freeze(millis: number): void;
}

/** Returns a clock that advances only when the test advances it. */
export function manualClock(random = 0.5): ManualClock {
  let now = 1_000_000;
  const timers = new Set<{ at: number; callback: () => void }>();
  return {
    monotonic: () => now,
    wall: () => now,
    random: () => random,
    after(millis, callback) {
      const timer = { at: now + millis, callback };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
    freeze(millis) {
      now += millis;
    },
    async pass(millis) {
      const end = now + millis;
      await settle();
      for (;;) {
        const [next] = [...timers].filter((timer) => timer.at <= end).sort((a, b) => a.at - b.at);
        if (!next) break;
        timers.delete(next);
        now = Math.max(now, next.at);
        next.callback();
        await settle();
      }
      now = Math.max(now, end);
      await settle();
    },
  };
}

/** Yields to the event loop so that pending callbacks and promises can run. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await new Promise<void>((resolve) => setImmediate(resolve));
}
