import type { Ledger } from "../ledger/ledger.ts";
import type { Observation } from "./observation.ts";
import { type Engine, engineCapabilities } from "./spec/engine-capabilities.ts";

/**
 * Returns the ledger, which is the operator's record of this cluster in an annotation of the StatefulSet. Returns
 * undefined if it cannot be read.
 */
export function observedLedger({ statefulSet }: Pick<Observation, "statefulSet">): Ledger | undefined {
  const reading = statefulSet?.ledger;
  return reading?.kind === "ledger" ? reading.ledger : undefined;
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
