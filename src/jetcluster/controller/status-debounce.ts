import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetClusterStatus } from "../../api/jetcluster/jet-cluster.ts";
import { sameJson } from "../../lib/same-json.ts";
import { delayStatus, endStatusDelay, type StatusDelayState } from "../../runtime/status-delay.ts";
import type { Observation } from "../core/model/observation.ts";
import { observedLedger } from "../core/model/observed-ledger.ts";
import { withRejectedWrites } from "../core/plan/step/block-on-rejected-writes.ts";
import type { Step } from "../core/plan/step/step.ts";
import { maxStatusDelayMillis } from "./timing.ts";

/**
 * Effects that only write to the API server, so the next reconcile follows as soon as the cache sees the write. Effects
 * that involve members can take much longer.
 */
const quickEffects: readonly string[] = ["AddFinalizer", "CreateStatefulSet", "WriteLedger"];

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

/**
 * Delays status writes, because a starting cluster would otherwise write its status at each of a dozen steps. The first
 * status of a new cluster is written immediately, since a webhook may hold up the writes that follow. Anything that
 * happens to a Ready cluster is also reported immediately.
 */
export function debounceStatus(
  state: StatusDelayState,
  observation: Observation,
  step: Step,
  status: JetClusterStatus,
): StatusTiming {
  const { cluster, now } = observation;
  const write = sameJson(cluster.status, status) ? "Now" : chooseWriteTiming(observation, step, status);
  if (write === "Now") {
    endStatusDelay(state);
    return { write };
  }
  const withinMillis = delayStatus(state, now, maxStatusDelayMillis);
  if (withinMillis > 0) return write === "Later" ? { write, withinMillis } : { write };
  return { write: "Now" };
}

function chooseWriteTiming(observation: Observation, step: Step, status: JetClusterStatus): StatusTiming["write"] {
  const publishedReady = findReadyCondition(observation.cluster.status);
  if (!publishedReady || withRejectedWrites(observation, step).step !== step) return "Now";
  if (publishedReady.status === "True") return isChildOnlyEdit(observation, step, status) ? "AfterChildren" : "Now";
  if (step.kind === "effect") return quickEffects.includes(step.effect.kind) ? "Later" : "Now";
  if (publishedReady.reason !== "Forming" || observation.rejectedRequests.length > 0) return "Now";
  // A client that waits for Ready connects next, so the Service must admit clients before Ready is published.
  if (findReadyCondition(status)?.status === "True") return "AfterChildren";
  const ledger = observedLedger(observation);
  const isNew = ledger !== undefined && ledger.formedSize === undefined;
  return isNew && step.kind === "wait" && !hasWarningsOrPodFailures(observation) ? "Later" : "Now";
}

/** Returns whether a spec edit affects only the children. The new status would claim that they are already updated. */
function isChildOnlyEdit({ cluster }: Observation, step: Step, status: JetClusterStatus): boolean {
  const isEdited = cluster.status?.observedGeneration !== status.observedGeneration;
  return isEdited && step.kind === "done" && findReadyCondition(status)?.status === "True";
}

const findReadyCondition = (status: JetClusterStatus | undefined) => findCondition({ status }, "Ready");

function hasWarningsOrPodFailures({ pods, warningEvents }: Observation): boolean {
  return (
    warningEvents.length > 0 ||
    pods.some(({ waitingReason, ended }) => waitingReason !== undefined || ended !== undefined)
  );
}
