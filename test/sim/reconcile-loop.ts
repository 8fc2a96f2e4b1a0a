import { ApiError, NotLeaderError, TransportError } from "../../src/kube/errors.ts";
import type { ReconcileResult } from "../../src/kube/queue/reconcile-workers.ts";
import { OperatorCrash } from "./model/client.ts";
import type { Timeline, Timer } from "./model/timeline.ts";

/** The time that a key spends in the work queue. */
export const queueDelayMillis = 20;

/** The backoff of the real operator after the n-th consecutive failure, in milliseconds. */
const backOffMillis = (failures: number) => Math.min(500 * 2 ** failures, 30_000);

interface LoopParts {
  readonly timeline: Timeline;
  readonly alive: () => boolean;
  readonly onCrash: () => void;
}

/** Models the work queue for one key. Its reconciles never overlap. */
export class ReconcileLoop {
  readonly #parts: LoopParts;
  readonly #run: () => Promise<ReconcileResult>;
  #timer: { at: number; timer: Timer } | undefined;
  #running = false;
  #again = false;
  #failures = 0;

  constructor(parts: LoopParts, run: () => Promise<ReconcileResult>) {
    this.#parts = parts;
    this.#run = run;
  }

  enqueue(delay: number): void {
    if (!this.#parts.alive()) return;
    if (this.#running) {
      this.#again = true;
      return;
    }
    const at = this.#parts.timeline.now + delay;
    if (this.#timer && this.#timer.at <= at) return;
    this.#timer?.timer.cancel();
    this.#timer = {
      at,
      timer: this.#parts.timeline.after(delay, () => this.#parts.timeline.beside(this.#reconcile())),
    };
  }

  stop(): void {
    this.#timer?.timer.cancel();
  }

  async #reconcile(): Promise<void> {
    this.#timer = undefined;
    if (!this.#parts.alive()) return;
    this.#running = true;
    this.#again = false;
    let next = 0;
    try {
      const result = await this.#run();
      this.#failures = 0;
      next = result.requeueAfterMillis ?? 600_000;
    } catch (error) {
      if (error instanceof OperatorCrash) {
        if (this.#parts.alive()) this.#parts.onCrash();
        return;
      }
      if (!isRetryable(error)) throw error;
      next = backOffMillis(this.#failures++);
    }
    this.#running = false;
    this.enqueue(this.#again ? Math.min(next, 50) : next);
  }
}

/** True for errors that the real work queue retries with backoff. Any other error is a bug and ends the run. */
function isRetryable(error: unknown): boolean {
  const silent = error instanceof Error && error.name === "EngineUnreachableError";
  return silent || error instanceof NotLeaderError || error instanceof ApiError || error instanceof TransportError;
}
