import type { BlockedBy } from "../../api/jet-cluster.ts";
import { clientAccess } from "../evidence/client-access.ts";
import type { Millis, Observation } from "../evidence/observation.ts";
import { ledgerOf } from "../plan/evidence.ts";
import { plan } from "../plan/plan.ts";
import type { Postponed, Step } from "../plan/step.ts";
import { assess } from "../status/assessment.ts";
import { statusOf } from "../status/status.ts";
import { notKnown } from "./not-known.ts";
import { after, later } from "./outcome.ts";
import { type ForecastStep, type OpenWindow, toldOf } from "./told.ts";

export interface Forecast {
  readonly steps: readonly ForecastStep[];
  /** Actions that the user must take before or between the steps, as the status will report them. */
  readonly waits: readonly BlockedBy[];
  /**
   * How the forecast ends.
   * - `Blocked`: the operator refuses the next step.
   * - `Waits`: the operator waits for something that none of its own steps brings about.
   * - `NeverBegins`: no maintenance window ever opens.
   */
  readonly ends: "Done" | "Blocked" | "Waits" | "NeverBegins";
  readonly obstacles: readonly BlockedBy[];
  /** Whether clients are blocked at the end, as they are when the cluster is stopped. */
  readonly clientsOut: boolean;
  /** What cannot be predicted without applying the change. Each entry is a clause. */
  readonly notKnown: readonly string[];
}

/** More steps than the largest cluster needs. */
const mostSteps = 5_000;
/**
 * Simulated time per step. Members that start this far apart are never mistaken for a simultaneous loss of several
 * members.
 */
const stepMillis: Millis = 20_000;
/** Longer than any delay after which the operator retries a failed action. */
const retryMillis: Millis = 90_000;

/**
 * Predicts what the operator will do if nothing fails. It calls the real planner for each step and simulates the result
 * of that step.
 * @param present the current state of the cluster, with the desired spec
 */
export function forecast(present: Observation): Forecast {
  const way: Way = { seen: present, steps: [], waits: [], window: undefined, before: undefined, hasWaited: false };
  for (let count = 0; count < mostSteps; count += 1) {
    const step = plan(way.seen);
    const ends = endOf(way, step);
    if (ends) {
      const obstacles = ends === "Done" ? [] : obstaclesOf(way.seen, step);
      const { steps, waits, seen } = way;
      return { steps, waits, ends, obstacles, clientsOut: areClientsOut(seen), notKnown: notKnown(present, steps) };
    }
    goOn(way, step);
    way.before = step;
  }
  throw new Error(`no end after ${mostSteps} steps`);
}

/** The progress of the simulation. */
interface Way {
  seen: Observation;
  readonly steps: ForecastStep[];
  readonly waits: BlockedBy[];
  /** The maintenance window that has opened since the last step. */
  window: OpenWindow | undefined;
  before: Step | undefined;
  /** Whether the same wait has lasted long enough for a retry. */
  hasWaited: boolean;
}

function isSameWait(before: Step | undefined, step: Step): boolean {
  return before?.kind === "wait" && step.kind === "wait" && before.for.check === step.for.check;
}

function endOf({ before, hasWaited }: Way, step: Step): Forecast["ends"] | undefined {
  switch (step.kind) {
    case "blocked":
      return "Blocked";
    case "wait":
      return hasWaited && isSameWait(before, step) ? "Waits" : undefined;
    case "done":
      if (step.postponed) return step.postponed.window.opensAt === undefined ? "NeverBegins" : undefined;
      return before?.kind === "done" ? "Done" : undefined;
    default:
      return undefined;
  }
}

function obstaclesOf(seen: Observation, step: Step): readonly BlockedBy[] {
  return statusOf(assess(seen, step)).blockedBy ?? [];
}

function areClientsOut({ statefulSet }: Observation): boolean {
  return clientAccess(ledgerOf({ statefulSet })) === "closed";
}

function goOn(way: Way, step: Step): void {
  const { seen } = way;
  if (step.kind === "effect") {
    const next = after(seen, step.effect);
    const told = toldOf(step, seen, next);
    if (told) {
      way.steps.push({ ...told, ...(way.window && { window: way.window }) });
      way.window = undefined;
    }
    way.seen = { ...next, now: seen.now + stepMillis };
  } else if (step.kind === "wait") {
    const isAgain = isSameWait(way.before, step);
    if (step.for.command !== undefined && !isAgain) way.waits.push(...obstaclesOf(seen, step));
    way.seen = { ...later(seen), now: seen.now + (isAgain ? retryMillis : stepMillis) };
    way.hasWaited = isAgain;
  } else if (step.kind === "done") {
    way.window = openingOf(step.postponed);
    way.seen = { ...seen, now: way.window?.opensAt ?? seen.now + settledMillis(seen) };
  }
}

function openingOf(postponed: Postponed | undefined): OpenWindow | undefined {
  return postponed?.window.opensAt === undefined ? undefined : postponed.window;
}

/** In steady state, waiting jobs are resumed only after the complete membership has been stable for this long. */
function settledMillis({ cluster }: Observation): Millis {
  return cluster.spec.splitBrain.settleSeconds * 1_000 + stepMillis;
}
