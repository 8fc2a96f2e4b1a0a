import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import { type LossReason, recordLossReasons } from "../../../api/common/lost-records.ts";
import type { JetClusterStatus } from "../../../api/jetcluster/jet-cluster.ts";
import { autoscalingAdvice } from "../../../api/reasons/autoscaling-reasons.ts";
import { findNotice, hasNotice } from "../../../api/reasons/cluster-notices.ts";

/** A Kubernetes event that reports a change of the status. */
export interface StatusEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

/** Reasons for which Ready is expected to be False although no operation is in progress. */
const routineWaitReasons = ["Suspended", "BudgetOpen", "Starting", "ArchiveBusy", "ArchiveNotReady", "MemoryUnchecked"];

/** Returns the events for a status update: every change of Ready, a stalled operation, and new risks. */
export function eventsForStatusChange(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent[] {
  const risks = ["MemorySafe", "BackedUp", "JobsKeepingUp"].map((type) => riskEvent(type, before, after));
  const changes = [
    readyEvent(before, after),
    stalledEvent(before, after),
    ...risks,
    recommendationEvent(before, after),
  ].filter((change) => change !== undefined);
  const lost = lossEvent(before, after);
  const events = lost ? [...changes.filter(({ reason }) => reason !== lost.reason), lost] : changes;
  return [...events, ...jobLossEvents(before, after)];
}

/** Warns when a job loses records or its snapshot becomes incomplete. Such a loss outlasts its condition, so the events must record it. */
function jobLossEvents(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent[] {
  const [then, now] = [before, after].map((status) => findCondition({ status }, "JobsHealthy"));
  if (!now) return [];
  const count = (status: JetClusterStatus | undefined, code: LossReason) =>
    Number(findNotice({ status }, code)?.detail ?? 0);
  const reasons = [
    ...recordLossReasons.filter((code) => count(after, code) > count(before, code)),
    ...(now.reason === "SnapshotIncomplete" && then?.reason !== now.reason ? [now.reason] : []),
  ];
  return reasons.map((reason) => ({ type: "Warning", reason, message: now.message }));
}

/** The period changes when the split ends and when another one begins. */
const splitIn = (status: JetClusterStatus | undefined) =>
  hasNotice({ status }, "SplitOnly") && findNotice({ status }, "Split")?.detail;

/** Emits a warning as soon as a loss is recorded, and again if it becomes certain. Ready may name another problem. */
function lossEvent(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent | undefined {
  const [then, now] = [before, after].map((status) => findCondition({ status: status }, "StateLost"));
  const isLoss = now?.status === "True" || now?.reason === "StatePartlyLost";
  if (!now || !isLoss) return undefined;
  const isKnown = then?.reason === now.reason && then.status === now.status && splitIn(before) === splitIn(after);
  if (isKnown) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/**
 * Reports a change of Ready. It is not a warning if the operator's own operation caused it. The reason Reconciling
 * gets no event, because it only announces an effect, and the effect has its own event.
 */
function readyEvent(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent | undefined {
  const now = findCondition({ status: after }, "Ready");
  const then = findCondition({ status: before }, "Ready");
  if (!now || now.reason === "Reconciling" || (now.status === then?.status && now.reason === then.reason)) return;
  // The CreateStatefulSet event already reports that a new cluster is forming.
  if (!then && now.reason === "Forming") return undefined;
  const causedByOperator = after.operation !== undefined || routineWaitReasons.includes(now.reason);
  if (["PolicyNotEnforced", "ClientsNeedCertificates", "JobsWaiting"].includes(now.reason))
    return { type: "Warning", reason: now.reason, message: now.message };
  // Any other reason of a ready cluster is a loss of state, for which the StateLost condition has already caused a warning.
  if (now.status === "True" && now.reason !== "Ready") return undefined;
  const expected = now.status === "True" || then === undefined || causedByOperator;
  return { type: expected ? "Normal" : "Warning", reason: now.reason, message: now.message };
}

/** Reports a stall whose reason differs from that of Ready. During an operation, Ready names only the operation. */
function stalledEvent(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent | undefined {
  const now = findCondition({ status: after }, "Stalled");
  const then = findCondition({ status: before }, "Stalled");
  if (now?.status !== "True" || now.reason === findCondition({ status: after }, "Ready")?.reason) return undefined;
  if (then?.status === "True" && then.reason === now.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/** Reports a condition that became False. The cluster stays Ready, so the risk would go unnoticed without an event. */
function riskEvent(
  type: string,
  before: JetClusterStatus | undefined,
  after: JetClusterStatus,
): StatusEvent | undefined {
  const now = findCondition({ status: after }, type);
  const then = findCondition({ status: before }, type);
  if (now?.status !== "False" || (then?.status === "False" && then.reason === now.reason)) return undefined;
  if (now.reason === findCondition({ status: after }, "Ready")?.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/** Reports each recommendation of another size, and each cause of overload that only the user can remove. */
function recommendationEvent(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusEvent | undefined {
  const then = before?.autoscaling;
  const now = after.autoscaling;
  if (!now || (then?.reason === now.reason && then.recommendedMembers === now.recommendedMembers)) return undefined;
  const needsUser = autoscalingAdvice(now.reason) !== undefined;
  const isChange = now.recommendedMembers !== now.members;
  if (!needsUser && !isChange) return undefined;
  const size = isChange ? `From ${now.members} to ${now.recommendedMembers} members` : `Staying at ${now.members}`;
  return {
    type: needsUser ? "Warning" : "Normal",
    reason: "SizeRecommended",
    message: `${size} (${now.reason}): ${now.message}`,
  };
}
