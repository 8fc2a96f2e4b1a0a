import type { Ledger } from "../../ledger/ledger.ts";
import { membershipViews, undividedView } from "../../model/membership/views.ts";
import type { Observation } from "../../model/observation.ts";
import { type Engine, engineCapabilities } from "../../model/spec/engine-capabilities.ts";
import type { Effect, Preconditions, Step, Warning } from "./step.ts";

/**
 * Returns a step that makes one write or engine call. The step carries preconditions from this observation, which the
 * controller compares with a fresh observation right before it acts.
 * @param message the text for the status, the event and the log
 */
export function planEffect(observation: Observation, effect: Effect, message: string, warning?: Warning): Step {
  return {
    kind: "effect",
    effect,
    because: capturePreconditions(observation),
    says: message,
    ...(warning !== undefined && { warning }),
  };
}

export function capturePreconditions(observation: Observation): Preconditions {
  return {
    clusterUid: observation.cluster.metadata.uid,
    generation: observation.cluster.metadata.generation,
    statefulSetUid: observation.statefulSet?.uid,
    ledgerEpoch: observedLedger(observation)?.epoch,
    view: undividedView(membershipViews(observation))?.key,
    pods: observation.pods
      .filter((pod) => (pod.ready || pod.readyButForSidecar) && !pod.terminating)
      .map((pod) => pod.uid),
  };
}

/**
 * Returns the ledger, which is the operator's record of this cluster in an annotation of the StatefulSet. Returns
 * undefined if it cannot be read.
 */
export function observedLedger({ statefulSet }: Pick<Observation, "statefulSet">): Ledger | undefined {
  const reading = statefulSet?.ledger;
  return reading?.kind === "ledger" ? reading.ledger : undefined;
}

/** Returns the time of the observation in the timestamp format of the API. */
export function observationTime(observation: Observation): string {
  return new Date(observation.now).toISOString();
}

/**
 * Returns the engine that the members run. `observation.engine` is the one that the spec requests, and its rollout may
 * be pending for days.
 */
export function runningEngine(observation: Pick<Observation, "statefulSet" | "engine">): Engine {
  const { engine } = observation;
  const { version = engine.version } = observedLedger(observation) ?? {};
  return version === engine.version ? engine : engineCapabilities(version, engine.edition);
}
