import type { MemoryUsage } from "../../../../api/jetcluster/memory-status.ts";

export interface MemoryFacts {
  /** The last measurement. It outlasts a stop and an operator restart, and is undefined if members report no metrics. */
  readonly usage: MemoryUsage | undefined;
  /** Why the measurement cannot be relied on yet for the current spec and members. */
  readonly pending?: string;
  /** True if a member did not respond to the last measurement. */
  readonly hasFailed?: boolean;
  /** The running members that recently had an OutOfMemoryError. */
  readonly outOfMemory?: readonly OutOfMemoryReport[];
}

export interface OutOfMemoryReport {
  readonly pod: string;
  /** The member's largest migration unit, unless that is small. */
  readonly unit?: { readonly kind: string; readonly name: string };
}
