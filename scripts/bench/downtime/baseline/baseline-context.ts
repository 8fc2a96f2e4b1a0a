import {
  type DesiredContext,
  helperPodContext,
  type OperatorSettings,
} from "../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { newestEngine } from "../../../../test/e2e/support/members/engines.ts";
import type { SideContext } from "../side.ts";
import type { Step } from "../steps.ts";

export interface Baseline extends SideContext {
  readonly settings: OperatorSettings;
  /** Records that a step has begun. Like the operator's log message, it follows the call that begins the step. */
  begin(step: Step): void;
  /** Returns a number that no helper Job has had. */
  nextAttempt(): number;
}

/** Returns the input of the operator's builders, for the current spec. */
export function desiredContext({ cluster, settings }: Baseline): DesiredContext {
  const requested = cluster.requested();
  return helperPodContext(requested, requested.spec.version ?? newestEngine, settings);
}
