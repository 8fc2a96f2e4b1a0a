import { until } from "../cluster/run.ts";
import type { ClientSides } from "../consistency/client-pod.ts";
import type { Environment } from "./environment.ts";
import type { StepResult } from "./history.ts";
import type { Observer } from "./observer.ts";
import type { Step } from "./schedule.ts";

export interface StepContext {
  readonly step: Step;
  /** The episode's number, which makes labels and names unique. */
  readonly episode: number;
  readonly environment: Environment;
  readonly observer: Observer;
  readonly sides: ClientSides;
}

/** Performs a step. A fault has ended and a node is schedulable again when it returns, even if it throws. */
export type StepRunner = (context: StepContext) => Promise<StepResult>;

export function choose<T>(candidates: readonly T[], { choice }: Pick<Step, "choice">): T | undefined {
  return candidates[choice % candidates.length];
}

/** Repeats an idempotent request until it succeeds, because the API server may be down at any time. */
export async function withRetries(what: string, request: () => Promise<unknown>): Promise<void> {
  await until(what, () => request().then(() => true), { timeoutMillis: 180_000, everyMillis: 1_000 });
}
