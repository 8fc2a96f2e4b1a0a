import type { Condition, JetClusterStatus } from "../../api/jet-cluster.ts";

/** A Kubernetes event that reports a change of the status. */
export interface StatusChange {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

/** Reasons for routine waits, which end without intervention before a requested operation begins. */
const ownWaits = ["Suspended", "BudgetOpen", "Starting", "ArchiveBusy"];

/** Returns the events for a status update: every change of Ready, a stalled operation, and new risks. */
export function changesOf(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange[] {
  const risks = ["MemorySafe", "BackedUp"].map((type) => risk(type, before, after));
  const changes = [readyChange(before, after), stall(before, after), ...risks].filter((change) => change !== undefined);
  const lost = loss(before, after);
  return lost ? [...changes.filter(({ reason }) => reason !== lost.reason), lost] : changes;
}

/** Emits a warning as soon as a partial loss is recorded, and again if the loss becomes certain. */
function loss(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const [then, now] = [before, after].map((status) => conditionOf(status, "StateLost"));
  if (now?.reason !== "StatePartlyLost" || (then?.reason === now.reason && then.status === now.status))
    return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/**
 * Reports a change of Ready. It is not a warning if the operator's own operation caused it. An action that is only
 * planned is reported after it is done.
 */
function readyChange(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, "Ready");
  const then = conditionOf(before, "Ready");
  if (!now || now.reason === "Reconciling" || (now.status === then?.status && now.reason === then.reason)) return;
  // The CreateStatefulSet event already reports this.
  if (!then && now.reason === "Forming") return undefined;
  const ours = after.operation !== undefined || ownWaits.includes(now.reason);
  // The StateLost condition has already caused a warning for this.
  if (now.status === "True" && now.reason !== "Ready") return undefined;
  const expected = now.status === "True" || then === undefined || ours;
  return { type: expected ? "Normal" : "Warning", reason: now.reason, message: now.message };
}

/** Reports a stall whose reason differs from that of Ready. During an operation, Ready names only the operation. */
function stall(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, "Stalled");
  const then = conditionOf(before, "Stalled");
  if (now?.status !== "True" || now.reason === conditionOf(after, "Ready")?.reason) return undefined;
  if (then?.status === "True" && then.reason === now.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/** Reports a condition that became False. The cluster stays Ready, so the risk would go unnoticed without an event. */
function risk(type: string, before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, type);
  if (now?.status !== "False" || conditionOf(before, type)?.reason === now.reason) return undefined;
  if (now.reason === conditionOf(after, "Ready")?.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

function conditionOf(status: JetClusterStatus | undefined, type: string): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}
