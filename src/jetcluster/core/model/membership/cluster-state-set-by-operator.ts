/** Determines whether the operator itself caused a cluster state other than ACTIVE. */

import type { Millis } from "../../../../lib/millis.ts";
import type { LedgerOperation, StopOperation } from "../../ledger/operation.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { MemberFacts } from "./member-facts.ts";

/**
 * How long after an aborted stop the cluster may still become PASSIVE. Snapshots can take hours, but the abort does not
 * finish before they have ended (`noPassivePending`). After that, the engine's transaction takes at most a minute, and
 * the operator gets another minute to notice the change.
 */
export const latePassiveMillis: Millis = 120_000;

/** Returns whether the member is in a cluster state that a stop sets temporarily, while it proceeds or is aborted. */
export function isInStopState(member: MemberFacts): boolean {
  return member.known && (member.clusterState === "PASSIVE" || member.clusterState === "NO_MIGRATION");
}

/** Whether the operator has requested PASSIVE, or is reverting it, in each step of a stop. */
const isPassiveStep: Record<StopOperation["step"], boolean> = {
  Preparing: false,
  SuspendingJobs: false,
  Quiescing: true,
  Saving: true,
  Halting: true,
  Reactivating: true,
  ResumingJobs: true,
};

/**
 * Returns whether the operator moved the cluster out of ACTIVE and will move it back. Setting the cluster to ACTIVE in
 * the meantime aborts the stop.
 */
export function isStateSetByOperator({ now, members, ledger }: ClusterContext): boolean {
  const changed = members.filter((member) => member.known && member.clusterState !== "ACTIVE");
  if (!ledger || changed.length === 0 || !changed.every(isInStopStateOrTransition)) return false;
  if (ledger.operation && changesClusterState(ledger.operation)) return true;
  const { askedPassive, finishedAt } = ledger.lastOperation ?? {};
  return askedPassive === true && now - Date.parse(finishedAt ?? "") <= latePassiveMillis;
}

function isInStopStateOrTransition(member: MemberFacts): boolean {
  return isInStopState(member) || (member.known && member.clusterState === "IN_TRANSITION");
}

/**
 * Members that restart from their volumes are PASSIVE until all have joined. Members that an archive is restored into
 * are never PASSIVE.
 */
function changesClusterState(operation: LedgerOperation): boolean {
  switch (operation.kind) {
    case "Form":
      return false;
    case "Stop":
      return isPassiveStep[operation.step];
    case "Start":
      return operation.lossless === true && operation.archive === undefined;
  }
}
