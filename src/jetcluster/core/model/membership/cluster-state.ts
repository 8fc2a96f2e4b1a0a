/** Determines whether the operator itself caused a cluster state other than ACTIVE. */

import type { LedgerOperation } from "../../ledger/ledger.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { MemberFacts, Millis } from "../observation.ts";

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

/** The steps of a stop in which the operator has requested PASSIVE or is reverting it. */
const passiveSteps = ["Quiescing", "Saving", "Halting", "Reactivating", "ResumingJobs"];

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
function changesClusterState({ kind, step, lossless, archive }: LedgerOperation): boolean {
  if (kind === "Stop") return passiveSteps.includes(step);
  return kind === "Start" && lossless === true && archive === undefined;
}
