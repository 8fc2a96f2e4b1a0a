import type { JetClusterStatus } from "../api/jet-cluster.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { underRefusals } from "../core/plan/refused.ts";
import type { Step } from "../core/plan/step.ts";
import { sameJson } from "./same-json.ts";

/**
 * Effects that only write to the API server, so the next reconcile follows as soon as the cache sees the write. Effects
 * that involve members can take much longer.
 */
const briefEffects: readonly string[] = ["AddFinalizer", "CreateStatefulSet", "WriteLedger"];
/** The longest time that status may lag, however many quick effects follow each other. */
const behindAtMostMillis = 10_000;

/** When a reconcile writes the status that it has computed. */
export type StatusTiming =
  | { readonly write: "Now" }
  /**
   * Write after the children are reconciled. If a child was written, skip the status, because the next reconcile
   * follows immediately.
   */
  | { readonly write: "AfterChildren" }
  /** Do not write in this reconcile. Another reconcile must follow within `withinMillis`. */
  | { readonly write: "Later"; readonly withinMillis: number };

export interface BriefStatus {
  timingOf(key: string, observation: Observation, step: Step, status: JetClusterStatus): StatusTiming;
  /** Resets the delay. Call it when status has been written or the cluster is deleted. */
  forget(key: string): void;
}

/**
 * Delays status writes, because a starting cluster would otherwise write its status at each of a dozen steps. The first
 * status of a new cluster is written immediately, since a webhook may hold up the writes that follow. Anything that
 * happens to a Ready cluster is also reported immediately.
 */
export function createBriefStatus(): BriefStatus {
  const since = new Map<string, number>();
  return {
    timingOf(key, observation, step, status) {
      const { cluster, now } = observation;
      const write = sameJson(cluster.status, status) ? "Now" : earliest(observation, step, status);
      if (write === "Now") {
        since.delete(key);
        return { write };
      }
      const began = since.get(key) ?? now;
      since.set(key, began);
      const withinMillis = behindAtMostMillis - Math.abs(now - began);
      if (withinMillis > 0) return write === "Later" ? { write, withinMillis } : { write };
      return { write: "Now" };
    },
    forget: (key) => void since.delete(key),
  };
}

function earliest(observation: Observation, step: Step, status: JetClusterStatus): StatusTiming["write"] {
  const shown = readyIn(observation.cluster.status);
  if (!shown || underRefusals(observation, step).step !== step) return "Now";
  if (shown.status === "True") return isHarmlessEdit(observation, step, status) ? "AfterChildren" : "Now";
  if (step.kind === "effect") return briefEffects.includes(step.effect.kind) ? "Later" : "Now";
  if (shown.reason !== "Forming" || observation.refused.length > 0) return "Now";
  // A client that waits for Ready connects next, so the Service must admit clients before Ready is published.
  if (readyIn(status)?.status === "True") return "AfterChildren";
  const ledger = ledgerOf(observation);
  const isNew = ledger !== undefined && ledger.formedSize === undefined;
  return isNew && step.kind === "wait" && !hasTrouble(observation) ? "Later" : "Now";
}

/** Returns whether a spec edit affects only the children. The new status would claim that they are already updated. */
function isHarmlessEdit({ cluster }: Observation, step: Step, status: JetClusterStatus): boolean {
  const isEdited = cluster.status?.observedGeneration !== status.observedGeneration;
  return isEdited && step.kind === "done" && readyIn(status)?.status === "True";
}

const readyIn = (status: JetClusterStatus | undefined) => status?.conditions?.find(({ type }) => type === "Ready");

function hasTrouble({ pods, troubles }: Observation): boolean {
  return troubles.length > 0 || pods.some(({ trouble, ended }) => trouble !== undefined || ended !== undefined);
}
