import type { MemoryUsage } from "../../../../api/jetcluster/memory-status.ts";
import type { AgentReport } from "../../../../hazelcast/heap-sample.ts";

export interface MemoryFacts {
  /** The last measurement. It outlasts a stop and an operator restart, and is undefined if members report no metrics. */
  readonly usage: MemoryUsage | undefined;
  /** Why the measurement cannot be relied on yet for the current spec and members. */
  readonly pending?: string;
  /** True if a member did not respond to the last measurement. */
  readonly hasFailed?: boolean;
  /** The reports that came with the last measurement. A member that has just started may have none yet. */
  readonly agents?: readonly PodAgentReport[];
  /** The running members that recently had an OutOfMemoryError. */
  readonly outOfMemory?: readonly OutOfMemoryReport[];
}

export interface OutOfMemoryReport {
  readonly pod: string;
  /** The member's largest migration unit, unless that is small. */
  readonly unit?: { readonly kind: string; readonly name: string };
}

export interface PodAgentReport extends AgentReport {
  readonly podUid: string;
}
