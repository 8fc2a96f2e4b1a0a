import type { KubeClient, ObjectRef } from "../client/client.ts";
import type { CallOptions } from "../client/send-with-retries.ts";
import { type Clock, systemClock } from "../clock.ts";
import { AlreadyExistsError, ConflictError, NotFoundError } from "../errors.ts";
import { resources } from "../resource-types.ts";
import { createLeaseRecord, type Lease, leaseChanges } from "./lease.ts";

export interface LeaseHolderOptions {
  readonly namespace: string;
  readonly name: string;
  readonly identity: string;
  readonly clock?: Clock | undefined;
}

/** Acquires, renews and releases one Lease. The caller decides when. */
export interface LeaseHolder {
  /** True if the last write was accepted and no other holder has been seen since. */
  readonly holds: boolean;
  /**
   * The monotonic time at which the last accepted write was sent. No other replica can start counting the lease
   * duration earlier than this.
   */
  readonly renewedAt: number;
  /** The holder that the lease named when it was last seen, or an empty string if there was none. */
  readonly seenHolder: string;
  /**
   * True if the lease was released when `readBaseline` read it and was unchanged when it was acquired. No other
   * replica has led in between.
   */
  readonly wasVacant: boolean;
  /**
   * Reads the lease and records whether it is vacant.
   * @throws if the request fails.
   */
  readBaseline(call: CallOptions): Promise<void>;
  /**
   * @returns false if another replica holds the lease or acquired it first.
   * @throws if a request fails.
   */
  acquire(call: CallOptions): Promise<boolean>;
  /** Like `acquire`, but needs only one write if the lease has not changed. */
  renew(call: CallOptions): Promise<boolean>;
  /**
   * Releases the lease.
   * @throws the same errors as any write.
   */
  release(call: CallOptions): Promise<void>;
}

const fieldManager = "jet-operator-leader-election";

export function createLeaseHolder(client: KubeClient, options: LeaseHolderOptions, leaseMillis: number): LeaseHolder {
  const clock = options.clock ?? systemClock;
  return new KubeLeaseHolder(client, options, clock, leaseChanges(options, leaseMillis, clock));
}

class KubeLeaseHolder implements LeaseHolder {
  readonly #client: KubeClient;
  readonly #clock: Clock;
  readonly #identity: string;
  readonly #ref: ObjectRef;
  readonly #changes: ReturnType<typeof leaseChanges>;
  readonly #record: ReturnType<typeof createLeaseRecord>;
  /** The lease as the API server returned it. The next renewal is conditional on its resourceVersion. */
  #held: Lease | undefined;
  #renewedAt = Number.NEGATIVE_INFINITY;
  /** The resourceVersion at which `readBaseline` found the lease without a holder. */
  #vacantAt: string | undefined;
  wasVacant = false;

  constructor(
    client: KubeClient,
    { namespace, name, identity }: LeaseHolderOptions,
    clock: Clock,
    changes: ReturnType<typeof leaseChanges>,
  ) {
    this.#client = client;
    this.#clock = clock;
    this.#identity = identity;
    this.#ref = { resource: resources.leases, namespace, name };
    this.#changes = changes;
    this.#record = createLeaseRecord(clock);
  }

  get holds(): boolean {
    return this.#held !== undefined;
  }

  get renewedAt(): number {
    return this.#renewedAt;
  }

  get seenHolder(): string {
    return this.#record.holder();
  }

  async readBaseline(call: CallOptions): Promise<void> {
    const lease = await this.#read(call);
    this.#vacantAt = lease?.spec?.holderIdentity ? undefined : lease?.metadata.resourceVersion;
  }

  async acquire(call: CallOptions): Promise<boolean> {
    const lease = await this.#read(call);
    // The following write succeeds only on this resourceVersion.
    this.wasVacant = this.#vacantAt !== undefined && lease?.metadata.resourceVersion === this.#vacantAt;
    if (!lease) return this.#tryWrite(this.#changes.first(), call);
    this.#record.recordObserved(lease);
    if (this.#record.heldByOther(this.#identity)) {
      this.#held = undefined;
      return false;
    }
    return this.#tryWrite(this.#changes.taken(lease), call);
  }

  async renew(call: CallOptions): Promise<boolean> {
    if (this.#held && (await this.#tryWrite(this.#changes.renewed(this.#held), call))) return true;
    // The lease changed, either through another replica or through a renewal by this process whose response was lost.
    // Read it again.
    return this.acquire(call);
  }

  async release(call: CallOptions): Promise<void> {
    const lease = this.#held;
    this.#held = undefined;
    if (lease) await this.#client.replace(this.#ref, this.#changes.released(lease), { fieldManager }, call);
  }

  async #read(call: CallOptions): Promise<Lease | undefined> {
    try {
      return await this.#client.get<Lease>(this.#ref, call);
    } catch (error) {
      if (error instanceof NotFoundError) return undefined;
      throw error;
    }
  }

  /** @returns false if the lease has changed since it was last seen. */
  async #tryWrite(lease: Lease, call: CallOptions): Promise<boolean> {
    const sentAt = this.#clock.monotonic();
    try {
      this.#held = await (lease.metadata.resourceVersion === undefined
        ? this.#client.create<Lease>(this.#ref, lease, { fieldManager }, call)
        : this.#client.replace<Lease>(this.#ref, lease, { fieldManager }, call));
    } catch (error) {
      const changed = [ConflictError, AlreadyExistsError, NotFoundError].some((kind) => error instanceof kind);
      if (changed) return false;
      throw error;
    }
    this.#renewedAt = sentAt;
    this.#record.recordObserved(this.#held);
    return true;
  }
}
