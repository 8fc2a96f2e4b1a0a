import type { Clock } from "./clock.ts";
import { DeadlineError } from "./errors.ts";

/** A signal that aborts when its parent does, or with a DeadlineError after a timeout. */
export interface Deadline {
  readonly signal: AbortSignal;
  /** Returns the remaining milliseconds. */
  remaining(): number;
  /** Cancels the timer and stops listening to the parent signal. */
  clear(): void;
}

export function createDeadline(clock: Clock, millis: number, what: string, parent?: AbortSignal): Deadline {
  const controller = new AbortController();
  const end = clock.monotonic() + millis;
  const abortWithParent = () => controller.abort(parent?.reason);
  if (parent?.aborted) abortWithParent();
  parent?.addEventListener("abort", abortWithParent, { once: true });
  const cancel = clock.after(millis, () => controller.abort(new DeadlineError(what, millis)));
  return {
    signal: controller.signal,
    remaining: () => end - clock.monotonic(),
    clear() {
      cancel();
      parent?.removeEventListener("abort", abortWithParent);
    },
  };
}
