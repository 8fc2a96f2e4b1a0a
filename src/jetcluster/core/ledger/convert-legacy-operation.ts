import type { Ledger, MembershipChange, WrittenLedger } from "./ledger.ts";
import { isLegacyKind, isOperation, type OperationRecord } from "./operation.ts";

/**
 * Returns the running operation, or the equivalent record of a membership change, from which the status and events learn
 * its kind. Ledgers up to version 6 store that record, and the first release stores nothing else. Its kinds have these steps:
 * - Grow: Joining, Withdrawing.
 * - Shrink and Roll: SuspendingJobs, then Leaving or Replacing, then RefreshingQuorum and ResumingJobs.
 */
export function currentOperation(ledger: Ledger): OperationRecord | undefined {
  const { changing, operation } = ledger;
  return changing ? toLegacyOperation(ledger, changing) : operation;
}

/** Removes the legacy record. If an earlier release wrote only the record, `changing` is derived from it. */
export function withoutLegacyOperation({ operation, ...ledger }: WrittenLedger): Ledger {
  if (!operation || ledger.changing) return ledger;
  if (isLegacyKind(operation.kind)) return { ...ledger, changing: fromLegacyOperation(operation) };
  // `readLedger` reports such a record as damaged before it gets here.
  if (!isOperation(operation)) throw new Error(`${operation.step} is not a step of ${operation.kind}`);
  return { ...ledger, operation };
}

function toLegacyOperation({ formedSize = 0, quorumBase }: Ledger, changing: MembershipChange): OperationRecord {
  const { since, at, replicas, to, suspended, lossAccepted, rollout } = changing;
  const commonFields = {
    replicas,
    startedAt: at,
    begunAt: since,
    ...(suspended && { jobs: suspended }),
    ...(lossAccepted !== undefined && to >= lossAccepted && { lossAccepted: true }),
  };
  const rolloutFields = rollout && { retemplated: rollout };
  if (to < replicas || replicas < formedSize) {
    const step = suspended && replicas >= formedSize ? "SuspendingJobs" : "Leaving";
    return { kind: "Shrink", from: Math.max(formedSize, replicas), to, step, ...commonFields, ...rolloutFields };
  }
  if (suspended || (rollout && replicas === formedSize)) {
    const step = !rollout ? "RefreshingQuorum" : suspended ? "SuspendingJobs" : "Replacing";
    return { kind: "Roll", from: Math.max(replicas, quorumBase), to, step, ...commonFields };
  }
  const step = quorumBase > replicas ? "Withdrawing" : "Joining";
  return { kind: "Grow", from: Math.min(formedSize, replicas), to, step, ...commonFields, ...rolloutFields };
}

function fromLegacyOperation(record: OperationRecord): MembershipChange {
  const { kind, step, startedAt, begunAt, replicas, to, jobs, lossAccepted, retemplated } = record;
  const isOver = step === "RefreshingQuorum" || step === "ResumingJobs";
  const left = isOver ? replicas : to;
  return {
    since: begunAt ?? startedAt,
    at: startedAt,
    replicas,
    to: left,
    ...(jobs?.length && { suspended: jobs }),
    ...(lossAccepted && { lossAccepted: left }),
    ...((retemplated || (kind === "Roll" && !isOver)) && { rollout: true }),
  };
}
