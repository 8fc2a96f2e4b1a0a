/** Says how long a deletion waits. Without `spec.deletion.timeoutSeconds`, it has a limit only if it can lose nothing. */

import type { Millis } from "../../../../lib/millis.ts";
import { toClaimRecord } from "../../ledger/pvc-recovery-annotation.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { unfinishedJobs } from "../jobs/job-status-queries.ts";

/** How long a deletion that can lose nothing waits for an orderly stop, for example while a pod is stuck on a dead node. */
export const orderlyStopSeconds = 600;

/** The timeout starts when the operator first sees the deletion, because an operator that was down has not tried to save anything. */
export function isDeletionOverdue(context: ClusterContext): boolean {
  const { cluster, ledger, now, deletionSeenAt } = context;
  const { timeoutSeconds } = cluster.spec.deletion;
  const since: Millis = deletionSeenAt ?? Date.parse(cluster.metadata.deletionTimestamp ?? "");
  if (timeoutSeconds !== undefined) return now - since > timeoutSeconds * 1_000;
  if (!hasOnlyMembersLeft(context)) return false;
  // A long save must not use up the time for the members to end, after which its archive is uploaded.
  const stepBegan = ledger?.operation?.step === "Halting" ? Date.parse(ledger.operation.startedAt) : since;
  return now - Math.max(since, stepBegan) > orderlyStopSeconds * 1_000;
}

/** Whether members remain, but hold nothing that a further wait could save. */
function hasOnlyMembersLeft(context: ClusterContext): boolean {
  const { ledger } = context;
  if (!ledger || ledger.stopped) return false;
  const isSaved = ledger.operation?.step === "Halting" || toClaimRecord(ledger, "").stopped === true;
  return ledger.formedSize === undefined || isSaved || isKnownToBeEmpty(context);
}

/** A deletion changes the generation, which makes the operator measure the state again. */
export function isKnownToBeEmpty(context: ClusterContext): boolean {
  const { jobs, stateSize: size } = context;
  if (!jobs?.known || unfinishedJobs(context).length > 0 || !size?.known || size.outdated) return false;
  return (
    !size.users &&
    !size.hasStructures &&
    !size.sqlObjects &&
    size.lacking.length === 0 &&
    size.notKept?.length === 0 &&
    size.bytes === 0
  );
}
