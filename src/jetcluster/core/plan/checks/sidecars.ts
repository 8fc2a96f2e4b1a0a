import type { Observation, PodFacts } from "../../model/observation.ts";
import { nextWindow } from "../../model/spec/maintenance-windows.ts";
import { desiredReplicas } from "../../model/spec/replicas.ts";
import { isStopRequested, needsFullRestart, podSpecChanged } from "../../model/spec/spec-diff.ts";
import { observedLedger } from "../step/effect.ts";
import { outdatedPods } from "./outdated-pods.ts";

/**
 * Whether an unready sidecar can be ignored, because the member works and the pod is about to be removed or replaced.
 * An unready sidecar blocks the rolling update that introduced it, but neither the edit that fixes it nor a stop.
 */
export function isSidecarExcused(observation: Observation, pod: PodFacts): boolean {
  if (!pod.readyButForSidecar || pod.terminating) return false;
  const { spec } = observation.cluster;
  const { operation, changing } = observedLedger(observation) ?? {};
  if (isStopRequested(observation) || operation?.kind === "Stop" || pod.ordinal >= desiredReplicas(spec)) return true;
  const usesRollingUpdate = changing?.rollout || Boolean(spec.maintenanceWindows?.length);
  const willBeReplaced = podSpecChanged(observation) || (usesRollingUpdate && outdatedPods(observation).includes(pod));
  const isRepair = anySidecarFails(observation) && !needsFullRestart(observation);
  return willBeReplaced && (changing?.rollout || isRepair || !nextWindow(observation));
}

/**
 * Whether a sidecar has terminated or cannot start. A sidecar that is only briefly unready is no reason to start an
 * update outside the maintenance windows.
 */
export function anySidecarFails({ pods }: Observation): boolean {
  return pods.some((pod) => pod.readyButForSidecar && pod.otherContainer?.failure !== undefined);
}
