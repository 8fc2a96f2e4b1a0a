import type { JetClusterStatus } from "../api/jet-cluster.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { underRefusals } from "../core/plan/refused.ts";
import type { Step } from "../core/plan/step.ts";
import { sameJson } from "./same-json.ts";

/** Written to the API server at once, and the next pass follows as soon as it is seen. Members may take their time. */
const briefEffects: readonly string[] = ["AddFinalizer", "CreateStatefulSet", "WriteLedger"];
/** However many of them follow each other, status is behind no longer than this. */
const behindAtMostMillis = 10_000;

/** When a pass writes the status that it has found. */
export type StatusTiming =
  | { readonly write: "Now" }
  /** Unless one of them is written: then the next pass follows at once. */
  | { readonly write: "AfterChildren" }
  /** Not this pass. Another one has to follow within that time. */
  | { readonly write: "Later"; readonly withinMillis: number };

export interface BriefStatus {
  timingOf(key: string, observation: Observation, step: Step, status: JetClusterStatus): StatusTiming;
  /** Status is not behind any more, or the cluster is gone. */
  forget(key: string): void;
}

/**
 * A cluster that comes up would have its status written at each of a dozen steps. What is said first of a new one is written at once, as
 * a webhook may hold up the writes that follow, and so is all that befalls one that was Ready.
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
  // Who waits for Ready connects next: the Service lets clients in by then.
  if (readyIn(status)?.status === "True") return "AfterChildren";
  const ledger = ledgerOf(observation);
  const isNew = ledger !== undefined && ledger.formedSize === undefined;
  return isNew && step.kind === "wait" && !hasTrouble(observation) ? "Later" : "Now";
}

/** Children are all that follow it, and status would say that they have. */
function isHarmlessEdit({ cluster }: Observation, step: Step, status: JetClusterStatus): boolean {
  const isEdited = cluster.status?.observedGeneration !== status.observedGeneration;
  return isEdited && step.kind === "done" && readyIn(status)?.status === "True";
}

const readyIn = (status: JetClusterStatus | undefined) => status?.conditions?.find(({ type }) => type === "Ready");

function hasTrouble({ pods, troubles }: Observation): boolean {
  return troubles.length > 0 || pods.some(({ trouble, ended }) => trouble !== undefined || ended !== undefined);
}
