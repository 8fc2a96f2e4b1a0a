/** The ledger transitions of the lock that a JetJob holds while it replaces its job. */

import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import type { JobLock, Ledger } from "./ledger.ts";
import { withNextEpoch } from "./transition-helpers.ts";

export function withJobLock(ledger: Ledger, jobLock: JobLock): Ledger {
  return { ...withNextEpoch(ledger), jobLock };
}

export function withoutJobLock(ledger: Ledger, at: string): Ledger {
  const { jobLock: _, ...rest } = withNextEpoch(ledger);
  return { ...rest, jobLockReleasedAt: at };
}

/**
 * Adds the lock that the status reports to a rebuilt ledger, because its holder may be replacing its job. A lock that
 * is no longer requested is released as usual.
 */
export function withRecoveredJobLock(ledger: Ledger, status: JetClusterStatus | undefined): Ledger {
  return status?.jobLock ? { ...ledger, jobLock: status.jobLock } : ledger;
}
