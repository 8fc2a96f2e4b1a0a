import type { Ledger, OperationRecord, SuspendedJob } from "../../../src/jetcluster/core/ledger/ledger.ts";
import { withLegacyOperation, withoutLegacyOperation } from "../../../src/jetcluster/core/ledger/legacy-operation.ts";
import { withNextEpoch } from "../../../src/jetcluster/core/ledger/transition-helpers.ts";
import { enterStep as enterStepOf } from "../../../src/jetcluster/core/ledger/transitions.ts";

/** What f63df2d writes in the middle of a growth, a shrink and a roll, as it is read today. */

/** With these fields of its record. */
export function recorded(ledger: Ledger, record: Partial<OperationRecord>): Ledger {
  const { changing: _, operation, ...written } = withLegacyOperation(ledger);
  const { from = 0, to = 0, replicas = 0, kind = "Grow", step = "Joining", startedAt = "" } = operation ?? {};
  return withoutLegacyOperation({
    ...written,
    operation: { from, to, replicas, kind, step, startedAt, ...operation, ...record },
  });
}

/** As one that begins, in place of any other. */
function begun(
  { operation: _, changing: __, ...ledger }: Ledger,
  record: Omit<OperationRecord, "startedAt">,
  startedAt: string,
) {
  return recorded({ ...withNextEpoch(ledger) }, { ...record, startedAt });
}

export function beginGrow(ledger: Ledger, { from, to }: { from: number; to: number }, at: string): Ledger {
  const quorumBase = Math.max(ledger.quorumBase, to);
  return begun({ ...ledger, quorumBase }, { kind: "Grow", from, to, replicas: to, step: "Joining" }, at);
}

export function retemplateGrow(ledger: Ledger, version: string): Ledger {
  return recorded({ ...withNextEpoch(ledger), version }, { retemplated: true });
}

export function withdrawGrow(ledger: Ledger, keep: number, startedAt: string): Ledger {
  return recorded(withNextEpoch(ledger), { to: keep, replicas: keep, step: "Withdrawing", startedAt });
}

export function beginShrink(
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
  return begun(ledger, { kind: "Shrink", from, to, replicas: jobs.length > 0 ? from : from - 1, step, ...more }, at);
}

export function takeNextAway(ledger: Ledger, startedAt: string): Ledger {
  const replicas = (ledger.changing?.replicas ?? 0) - 1;
  return recorded(withNextEpoch(ledger), { replicas, step: "Leaving", startedAt });
}

export function letJobsGo(ledger: Ledger, startedAt: string): Ledger {
  return recorded(withNextEpoch(ledger), { to: ledger.changing?.replicas ?? 0, step: "ResumingJobs", startedAt });
}

export function beginRoll(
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
  return begun({ ...ledger, ...accepted, version }, { kind: "Roll", ...sizes, step, ...more }, at);
}

export function enterStep(ledger: Ledger, step: OperationRecord["step"], startedAt: string): Ledger {
  return ledger.changing ? recorded(withNextEpoch(ledger), { step, startedAt }) : enterStepOf(ledger, step, startedAt);
}
