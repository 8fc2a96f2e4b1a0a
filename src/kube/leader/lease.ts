import type { Clock } from "../clock.ts";
import { apiVersionOf, type KubeObject, resources } from "../resource-types.ts";

export interface LeaseSpec {
  holderIdentity?: string;
  leaseDurationSeconds?: number;
  acquireTime?: string;
  renewTime?: string;
  leaseTransitions?: number;
}

export interface Lease extends KubeObject {
  spec?: LeaseSpec;
}

/** A candidate's record of the lease: its content, and when the candidate first saw that content by its own clock. */
export interface LeaseRecord {
  recordObserved(lease: Lease): void;
  holder(): string;
  /**
   * Returns whether another replica holds the lease and its duration has not elapsed since the last observed change.
   */
  heldByOther(identity: string): boolean;
}

/**
 * Creates an empty record of the lease. The record never compares the lease's timestamps with local time, because the
 * clocks of two machines may differ by days.
 */
export function createLeaseRecord(clock: Clock): LeaseRecord {
  let spec: LeaseSpec = {};
  let text = "";
  let seenAt = 0;
  return {
    recordObserved(lease) {
      const now = JSON.stringify([lease.metadata.uid, lease.metadata.resourceVersion, lease.spec]);
      if (now === text) return;
      text = now;
      spec = lease.spec ?? {};
      seenAt = clock.monotonic();
    },
    holder: () => spec.holderIdentity ?? "",
    heldByOther(identity) {
      const holder = spec.holderIdentity ?? "";
      if (holder === "" || holder === identity) return false;
      return clock.monotonic() < seenAt + (spec.leaseDurationSeconds ?? 0) * 1_000;
    },
  };
}

/** Builds the Lease objects to write for creating, acquiring, renewing and releasing the lease. */
export function leaseChanges(
  { namespace, name, identity }: { readonly namespace: string; readonly name: string; readonly identity: string },
  leaseMillis: number,
  clock: Clock,
) {
  const leaseDurationSeconds = Math.ceil(leaseMillis / 1_000);
  const now = () => new Date(clock.wall()).toISOString().replace("Z", "000Z");
  const ownSpec = (acquireTime: string, leaseTransitions: number): LeaseSpec => ({
    holderIdentity: identity,
    leaseDurationSeconds,
    acquireTime,
    renewTime: now(),
    leaseTransitions,
  });
  return {
    first: (): Lease => ({
      apiVersion: apiVersionOf(resources.leases),
      kind: resources.leases.kind,
      metadata: { namespace, name },
      spec: ownSpec(now(), 0),
    }),
    taken(lease: Lease): Lease {
      const { spec = {} } = lease;
      const isAlreadyHolder = spec.holderIdentity === identity;
      const transitions = (spec.leaseTransitions ?? 0) + (isAlreadyHolder ? 0 : 1);
      return { ...lease, spec: ownSpec((isAlreadyHolder && spec.acquireTime) || now(), transitions) };
    },
    renewed: (lease: Lease): Lease => ({ ...lease, spec: { ...lease.spec, renewTime: now() } }),
    released: (lease: Lease): Lease => ({
      ...lease,
      spec: { ...lease.spec, holderIdentity: "", leaseDurationSeconds: 1, renewTime: now() },
    }),
  };
}
