/**
 * A rollout records its next step before it sends that step's command. Observing the cluster again in between would
 * prolong the pause of the output, so the command may be planned from the deep observation that led to the write.
 */

import type { JobObservation } from "../core/model/observation.ts";
import type { EffectStep, JobStep } from "../core/plan/step/step.ts";
import { maxObservationAgeMillis } from "./timing.ts";

export interface ExecutedStep {
  readonly observation: JobObservation;
  readonly step: JobStep;
  /** The time from the beginning of the observation until the step was executed. */
  readonly ageMillis: number;
}

/** Returns the cancellation or submission that follows a write of the ledger, or undefined to observe again first. */
export function commandAfterWrite(
  { observation: before, step: executed, ageMillis }: ExecutedStep,
  plan: (observation: JobObservation) => JobStep,
): { readonly observation: JobObservation; readonly step: EffectStep } | undefined {
  if (executed.kind !== "effect" || executed.effect.kind !== "WriteLedger" || ageMillis > maxObservationAgeMillis)
    return undefined;
  const { ledger } = executed.effect;
  const { rollout } = ledger;
  if (rollout?.step !== "Canceling" && rollout?.step !== "Submitting") return undefined;
  // The observation has the report of the preparation that the previous ledger named.
  if (before.ledger.kind !== "ledger" || before.ledger.ledger.rollout?.preparation !== rollout.preparation)
    return undefined;
  const observation: JobObservation = { ...before, ledger: { kind: "ledger", ledger } };
  const step = plan(observation);
  const isCommand = step.kind === "effect" && (step.effect.kind === "Cancel" || step.effect.kind === "Submit");
  return isCommand ? { observation, step } : undefined;
}
