import {
  currentOperation,
  withoutLegacyOperation,
} from "../../../../src/jetcluster/core/ledger/convert-legacy-operation.ts";
import type { SuspendedJob } from "../../../../src/jetcluster/core/ledger/job-record-schemas.ts";
import type { Ledger, WrittenLedger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import type { LedgerOperation, OperationRecord } from "../../../../src/jetcluster/core/ledger/operation.ts";
import { withNextEpoch } from "../../../../src/jetcluster/core/ledger/transition-helpers.ts";
import { enterStep as enterStepOf } from "../../../../src/jetcluster/core/ledger/transitions.ts";

/**
 * Builds the ledgers that the first release, f63df2d, writes during a scale-up, a scale-down or a rolling update, in
 * the form in which the current operator reads them.
 */

/** Adds the record that ledgers up to version 6 have for a membership change. */
export function withLegacyOperation(ledger: Ledger): WrittenLedger {
  return ledger.changing ? { ...ledger, operation: currentOperation(ledger) } : ledger;
}

/** Returns the ledger with these fields set in its legacy operation record. */
export function withOperationRecord(ledger: Ledger, record: Partial<OperationRecord>): Ledger {
  const { changing: _, operation, ...written } = withLegacyOperation(ledger);
  const { from = 0, to = 0, replicas = 0, kind = "Grow", step = "Joining", startedAt = "" } = operation ?? {};
  return withoutLegacyOperation({
    ...written,
    operation: { from, to, replicas, kind, step, startedAt, ...operation, ...record },
  });
}

/** Returns the ledger with a new operation, which replaces any current one. */
function beginLegacyOperation(
  { operation: _, changing: __, ...ledger }: Ledger,
  record: Omit<OperationRecord, "startedAt">,
  startedAt: string,
) {
  return withOperationRecord({ ...withNextEpoch(ledger) }, { ...record, startedAt });
}

export function beginLegacyScaleUp(ledger: Ledger, { from, to }: { from: number; to: number }, at: string): Ledger {
  const quorumBase = Math.max(ledger.quorumBase, to);
  return beginLegacyOperation({ ...ledger, quorumBase }, { kind: "Grow", from, to, replicas: to, step: "Joining" }, at);
}

export function retemplateLegacyScaleUp(ledger: Ledger, version: string): Ledger {
  return withOperationRecord({ ...withNextEpoch(ledger), version }, { retemplated: true });
}

export function revertLegacyScaleUp(ledger: Ledger, keep: number, startedAt: string): Ledger {
  return withOperationRecord(withNextEpoch(ledger), { to: keep, replicas: keep, step: "Withdrawing", startedAt });
}

export function beginLegacyScaleDown(
  ledger: Ledger,
  { from, to }: { from: number; to: number },
  jobs: readonly SuspendedJob[],
  at: string,
): Ledger {
  const step = jobs.length > 0 ? "SuspendingJobs" : "Leaving";
  const more = {
    ...(jobs.length > 0 && { jobs: [...jobs] }),
    ...(ledger.changing?.rollout && { retemplated: true as const }),
  };
  return beginLegacyOperation(
    ledger,
    { kind: "Shrink", from, to, replicas: jobs.length > 0 ? from : from - 1, step, ...more },
    at,
  );
}

export function removeNextMember(ledger: Ledger, startedAt: string): Ledger {
  const replicas = (ledger.changing?.replicas ?? 0) - 1;
  return withOperationRecord(withNextEpoch(ledger), { replicas, step: "Leaving", startedAt });
}

export function enterResumingJobs(ledger: Ledger, startedAt: string): Ledger {
  return withOperationRecord(withNextEpoch(ledger), {
    to: ledger.changing?.replicas ?? 0,
    step: "ResumingJobs",
    startedAt,
  });
}

export function beginLegacyRollout(
  ledger: Ledger,
  roll: {
    size: number;
    version: string;
    jobs: readonly SuspendedJob[];
    acceptedLoss?: string | true;
  },
  at: string,
): Ledger {
  const { size, version, jobs, acceptedLoss } = roll;
  const accepted = typeof acceptedLoss === "string" ? { accepted: acceptedLoss } : {};
  const more = {
    ...(jobs.length > 0 && { jobs: [...jobs] }),
    ...(acceptedLoss !== undefined && { lossAccepted: true }),
  };
  const step = jobs.length > 0 ? "SuspendingJobs" : "Replacing";
  const sizes = { from: size, to: size, replicas: size };
  return beginLegacyOperation({ ...ledger, ...accepted, version }, { kind: "Roll", ...sizes, step, ...more }, at);
}

export function enterStep(ledger: Ledger, step: OperationRecord["step"], startedAt: string): Ledger {
  return ledger.changing
    ? withOperationRecord(withNextEpoch(ledger), { step, startedAt })
    : enterStepOf(ledger, step as LedgerOperation["step"], startedAt);
}
