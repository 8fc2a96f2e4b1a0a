import type { KubeClient } from "./client.ts";
import { type Clock, sleep, systemClock } from "./clock.ts";
import { createLeaseHolder, type LeaseHolder } from "./lease-holder.ts";

export interface LeaderElectionOptions {
  readonly namespace: string;
  /** Name of the Lease. */
  readonly name: string;
  /** Who we are: unique for each process, readable for people (pod name and a random part). */
  readonly identity: string;
  /** Others may take the lease this long after its last renewal that they saw. */
  readonly leaseMillis?: number | undefined;
  /** Without a renewal for this long we stop. Shorter than the lease: the difference is the safety gap. */
  readonly renewDeadlineMillis?: number | undefined;
  readonly retryMillis?: number | undefined;
  readonly clock?: Clock | undefined;
  /** Told of each try that failed; it is tried again. */
  readonly onFailed?: ((error: unknown) => void) | undefined;
}

/**
 * One writer among several processes, by a Lease. Not fencing by itself: what protects is that `mayWrite` turns false
 * before another replica may lead, that it is asked before every write, and that destructive writes have preconditions.
 */
export interface LeaderElection {
  /** Reads the lease, for `followsAnother`. Never throws. */
  look(signal: AbortSignal): Promise<void>;
  /** After `lead`: another replica may have written since `look`. */
  readonly followsAnother: boolean;
  /** Resolves once this process leads; failures are tried again. @throws the signal's reason. */
  lead(signal: AbortSignal): Promise<void>;
  /** Aborted with a LeaseLostError when the lease is lost; the process should end then. */
  readonly lost: AbortSignal;
  /** True while the last renewal is younger than the renew deadline, by the monotonic clock. Ask before every write. */
  mayWrite(): boolean;
  /** Gives the lease back, after the last write: a successor need not wait for it to run out. Never throws. */
  release(): Promise<void>;
}

export class LeaseLostError extends Error {
  /** @param cause of the last renewal that failed, if it did. */
  constructor(why: string, cause?: unknown) {
    super(`the lease is lost: ${why}`, { cause });
    this.name = "LeaseLostError";
  }
}

/** client-go's usual times. */
const defaults = { leaseMillis: 15_000, renewDeadlineMillis: 10_000, retryMillis: 2_000 };
/** Retries are up to this much longer, so that candidates do not try in step. */
const jitter = 0.2;

/** @throws RangeError when the times do not leave a safety gap. */
export function createLeaderElection(client: KubeClient, options: LeaderElectionOptions): LeaderElection {
  const times = timesOf(options);
  return new LeaseElection(createLeaseHolder(client, options, times.leaseMillis), times, options);
}

class LeaseElection implements LeaderElection {
  readonly #holder: LeaseHolder;
  readonly #times: Times;
  readonly #clock: Clock;
  readonly #onFailed: (error: unknown) => void;
  readonly #lost = new AbortController();
  readonly #released = new AbortController();
  #renewing: Promise<void> = Promise.resolve();

  constructor(holder: LeaseHolder, times: Times, { clock, onFailed }: LeaderElectionOptions) {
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

  look(signal: AbortSignal): Promise<void> {
    const timeoutMillis = this.#times.renewDeadlineMillis / 2;
    return this.#holder.look({ signal, timeoutMillis, urgent: true }).catch(() => undefined);
  }

  mayWrite(): boolean {
    const given = this.#lost.signal.aborted || this.#released.signal.aborted;
    return !given && this.#holder.holds && this.#remaining() > 0;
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
    // A renewal on its way would make the release a conflict.
    await this.#renewing;
    if (!this.#holder.holds || this.#remaining() <= 0) return;
    const timeoutMillis = this.#times.renewDeadlineMillis / 2;
    await this.#holder.giveBack({ timeoutMillis, urgent: true }).catch(() => undefined);
  }

  /** Milliseconds until we may no longer write. */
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
        // Tried again until the renew deadline.
        this.#onFailed(error);
      }
    }
  }

  #lose(why: string, cause?: unknown): void {
    this.#lost.abort(new LeaseLostError(why, cause));
  }
}

type Times = Readonly<typeof defaults>;

function timesOf(options: LeaderElectionOptions): Times {
  const times = {
    leaseMillis: options.leaseMillis ?? defaults.leaseMillis,
    renewDeadlineMillis: options.renewDeadlineMillis ?? defaults.renewDeadlineMillis,
    retryMillis: options.retryMillis ?? defaults.retryMillis,
  };
  const { leaseMillis, renewDeadlineMillis, retryMillis } = times;
  if (leaseMillis > renewDeadlineMillis && renewDeadlineMillis > retryMillis * (1 + jitter)) return times;
  throw new RangeError(
    `lease ${leaseMillis} ms, renew deadline ${renewDeadlineMillis} ms, retry ${retryMillis} ms: accepted is lease > renew deadline > ${1 + jitter} × retry`,
  );
}
