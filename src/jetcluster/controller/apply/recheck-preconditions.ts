/** Compares the preconditions that an effect was planned with to those of a newer observation. */

import type { Effect, Preconditions } from "../../core/plan/step/step.ts";

/**
 * The cluster has changed since the observation that the effect was planned from. The effect was not executed, and the
 * cluster must be observed again.
 */
export class StaleObservationError extends Error {
  constructor(what: string) {
    super(`${what} changed after the step was planned`);
    this.name = "StaleObservationError";
  }
}

export function requireUnchanged(planned: Preconditions, now: Preconditions): void {
  if (planned.clusterUid !== now.clusterUid) throw new StaleObservationError("the JetCluster");
  if (planned.generation !== now.generation) throw new StaleObservationError("the spec");
  if (planned.statefulSetUid !== now.statefulSetUid) throw new StaleObservationError("the StatefulSet");
  if (planned.ledgerEpoch !== now.ledgerEpoch) throw new StaleObservationError("the ledger");
  if (planned.view !== now.view) throw new StaleObservationError("the members' view");
}

export function removesMembers(effect: Effect): boolean {
  return effect.kind === "DeletePod" || (effect.kind === "Scale" && effect.to < effect.from);
}

/**
 * Fails if a pod has stopped being ready since planning, because removing a member as well would leave one member fewer
 * than planned. A pod's status shows the loss immediately, while member responses may be a minute old.
 */
export function requirePodsStillReady(planned: Preconditions, now: Preconditions): void {
  if (planned.pods.some((uid) => !now.pods.includes(uid))) throw new StaleObservationError("the set of ready pods");
}
