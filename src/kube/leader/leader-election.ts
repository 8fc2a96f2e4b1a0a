import type { KubeClient } from "../client/client.ts";
import { type Clock, sleep, systemClock } from "../clock.ts";
import { createLeaseHolder, type LeaseHolder } from "./acquire-renew-release-lease.ts";

export interface LeaderElectionOptions {
  readonly namespace: string;
  /** The name of the Lease. */
  readonly name: string;
  /**
   * The identity of this process. It must be unique and should be readable, such as the pod name with a random suffix.
   */
  readonly identity: string;
  /** Other candidates may take the lease this long after the last renewal that they observed. */
  readonly leaseMillis?: number | undefined;
  /**
   * The leader stops after this long without a renewal. It is shorter than the lease duration, and the difference is
   * the safety margin.
   */
  readonly renewDeadlineMillis?: number | undefined;
  readonly retryMillis?: number | undefined;
  readonly clock?: Clock | undefined;
  /** Called for each failed attempt. The attempt is then retried. */
  readonly onFailed?: ((error: unknown) => void) | undefined;
}

/**
 * Elects one writer among several processes by using a Lease. A Lease alone does not keep a former leader from writing.
 * Safety depends on three things: `mayWrite` turns false before another replica can lead, it is checked before every
 * write, and destructive writes have preconditions.
 */
export interface LeaderElection {
  /** Reads the lease to establish the baseline for `followsAnother`. Never throws. */
  readBaseline(signal: AbortSignal): Promise<void>;
  /** Whether another replica may have written since `readBaseline` was called. It is valid after `lead` resolves. */
  readonly followsAnother: boolean;
  /**
   * Resolves once this process is the leader. Failures are retried.
   * @throws the signal's reason.
   */
  lead(signal: AbortSignal): Promise<void>;
  /** Aborted with a LeaseLostError when the lease is lost. The process should then exit. */
  readonly lost: AbortSignal;
  /**
   * Returns true while the last renewal is within the renew deadline, by the monotonic clock. Check it before every
   * write.
   */
  mayWrite(): boolean;
  /**
   * Releases the lease so that a successor need not wait for it to expire. Call it after the last write. Never throws.
   */
  release(): Promise<void>;
}

export class LeaseLostError extends Error {
  /** @param cause the error of the last renewal, if it failed. */
  constructor(why: string, cause?: unknown) {
    super(`lost the leader lease: ${why}`, { cause });
    this.name = "LeaseLostError";
  }
}

/** The usual client-go timings. */
const defaults = { leaseMillis: 15_000, renewDeadlineMillis: 10_000, retryMillis: 2_000 };
/** Retry delays are extended by up to this fraction, so that candidates do not retry in lockstep. */
const jitter = 0.2;

/** @throws RangeError if the timings leave no safety margin. */
export function createLeaderElection(client: KubeClient, options: LeaderElectionOptions): LeaderElection {
  const times = resolveTimings(options);
  return new LeaseElection(createLeaseHolder(client, options, times.leaseMillis), times, options);
}

class LeaseElection implements LeaderElection {
  readonly #holder: LeaseHolder;
  readonly #times: ElectionTimings;
  readonly #clock: Clock;
  readonly #onFailed: (error: unknown) => void;
  readonly #lost = new AbortController();
  readonly #released = new AbortController();
  #renewing: Promise<void> = Promise.resolve();

  constructor(holder: LeaseHolder, times: ElectionTimings, { clock, onFailed }: LeaderElectionOptions) {
    this.#holder = holder;
    this.#times = times;
    this.#clock = clock ?? systemClock;
    this.#onFailed = onFailed ?? (() => {});
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  get followsAnother(): boolean {
    return !this.#holder.wasVacant;
  }

  readBaseline(signal: AbortSignal): Promise<void> {
    const timeoutMillis = this.#times.renewDeadlineMillis / 2;
    return this.#holder.readBaseline({ signal, timeoutMillis, urgent: true }).catch(() => undefined);
  }

  mayWrite(): boolean {
    const hasEnded = this.#lost.signal.aborted || this.#released.signal.aborted;
    return !hasEnded && this.#holder.holds && this.#remaining() > 0;
  }

  async lead(signal: AbortSignal): Promise<void> {
    const timeoutMillis = this.#times.renewDeadlineMillis / 2;
    for (;;) {
      const won = await this.#holder.acquire({ signal, timeoutMillis, urgent: true }).catch((error: unknown) => {
        if (!signal.aborted) this.#onFailed(error);
        return false;
      });
      if (won && this.mayWrite()) break;
      await sleep(this.#clock, this.#times.retryMillis * (1 + jitter * this.#clock.random()), signal);
    }
    this.#renewing = this.#renewForever();
  }

  async release(): Promise<void> {
    this.#released.abort(new Error("released"));
    // Wait for a renewal in flight, which would make the release fail with a conflict.
    await this.#renewing;
    if (!this.#holder.holds || this.#remaining() <= 0) return;
    const timeoutMillis = this.#times.renewDeadlineMillis / 2;
    await this.#holder.release({ timeoutMillis, urgent: true }).catch(() => undefined);
  }

  /** Returns the milliseconds until this process may no longer write. */
  #remaining(): number {
    return this.#holder.renewedAt + this.#times.renewDeadlineMillis - this.#clock.monotonic();
  }

  async #renewForever(): Promise<void> {
    const released = this.#released.signal;
    let failure: unknown;
    while (!released.aborted) {
      const pause = Math.max(0, Math.min(this.#times.retryMillis, this.#remaining()));
      await sleep(this.#clock, pause, released).catch(() => undefined);
      if (released.aborted) return;
      const remaining = this.#remaining();
      if (remaining <= 0) return this.#lose(`not renewed for ${this.#times.renewDeadlineMillis / 1_000} s`, failure);
      const timeoutMillis = Math.min(this.#times.renewDeadlineMillis / 2, remaining);
      try {
        const renewed = await this.#holder.renew({ timeoutMillis, urgent: true });
        if (!renewed) return this.#lose(`now held by ${this.#holder.seenHolder || "no replica"}`);
        failure = undefined;
      } catch (error) {
        failure = error;
        // The renewal is retried until the renew deadline.
        this.#onFailed(error);
      }
    }
  }

  #lose(why: string, cause?: unknown): void {
    this.#lost.abort(new LeaseLostError(why, cause));
  }
}

type ElectionTimings = Readonly<typeof defaults>;

function resolveTimings(options: LeaderElectionOptions): ElectionTimings {
  const times = {
    leaseMillis: options.leaseMillis ?? defaults.leaseMillis,
    renewDeadlineMillis: options.renewDeadlineMillis ?? defaults.renewDeadlineMillis,
    retryMillis: options.retryMillis ?? defaults.retryMillis,
  };
  const { leaseMillis, renewDeadlineMillis, retryMillis } = times;
  if (leaseMillis > renewDeadlineMillis && renewDeadlineMillis > retryMillis * (1 + jitter)) return times;
  throw new RangeError(
    `lease ${leaseMillis} ms, renew deadline ${renewDeadlineMillis} ms, retry ${retryMillis} ms: expected lease > renew deadline > ${1 + jitter} × retry`,
  );
}
