import type { Condition, JetClusterStatus } from "../../api/jet-cluster.ts";

/** What people are told when status changes. */
export interface StatusChange {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

/** Waits of the operator's own that end by themselves, before something that was asked for begins. */
const ownWaits = ["Suspended", "BudgetOpen", "Starting", "ArchiveBusy"];

/** What is worth an event: each change of Ready, an operation that goes no further, and what is likely to end badly. */
export function changesOf(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange[] {
  const risks = ["MemorySafe", "BackedUp"].map((type) => risk(type, before, after));
  const changes = [readyChange(before, after), stall(before, after), ...risks].filter((change) => change !== undefined);
  const lost = loss(before, after);
  return lost ? [...changes.filter(({ reason }) => reason !== lost.reason), lost] : changes;
}

/** A partial loss gets a warning as soon as it is recorded, and again if it becomes certain. */
function loss(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const [then, now] = [before, after].map((status) => conditionOf(status, "StateLost"));
  if (now?.reason !== "StatePartlyLost" || (then?.reason === now.reason && then.status === now.status))
    return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/** A cluster that is not ready because the operator changes it is no warning; what it is about to do is told once it is done. */
function readyChange(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, "Ready");
  const then = conditionOf(before, "Ready");
  if (!now || now.reason === "Reconciling" || (now.status === then?.status && now.reason === then.reason)) return;
  // The event CreateStatefulSet tells it.
  if (!then && now.reason === "Forming") return undefined;
  const ours = after.operation !== undefined || ownWaits.includes(now.reason);
  // The condition StateLost has caused a warning for it already.
  if (now.status === "True" && now.reason !== "Ready") return undefined;
  const expected = now.status === "True" || then === undefined || ours;
  return { type: expected ? "Normal" : "Warning", reason: now.reason, message: now.message };
}

/** Only one that Ready does not name: while an operation is under way, Ready says no more than that. */
function stall(before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, "Stalled");
  const then = conditionOf(before, "Stalled");
  if (now?.status !== "True" || now.reason === conditionOf(after, "Ready")?.reason) return undefined;
  if (then?.status === "True" && then.reason === now.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

/** The cluster is Ready all the while: without an event it goes unnoticed. */
function risk(type: string, before: JetClusterStatus | undefined, after: JetClusterStatus): StatusChange | undefined {
  const now = conditionOf(after, type);
  if (now?.status !== "False" || conditionOf(before, type)?.reason === now.reason) return undefined;
  if (now.reason === conditionOf(after, "Ready")?.reason) return undefined;
  return { type: "Warning", reason: now.reason, message: now.message };
}

function conditionOf(status: JetClusterStatus | undefined, type: string): Condition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}
