import type { JetClusterStatus } from "../api/jet-cluster.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { underRefusals } from "../core/plan/refused.ts";
import type { Step } from "../core/plan/step.ts";
import type { Observer } from "./observer.ts";
import { type PassResult, restMillis } from "./quiet-looks.ts";
import { quietTime } from "./quiet-time.ts";
import type { Refusals } from "./refusals.ts";

/** While something moves. */
export const movingMillis = 1_500;

interface Parts {
  readonly observer: Pick<Observer, "untilEvents">;
  readonly refusals: Pick<Refusals, "of">;
}

interface Passed {
  readonly key: string;
  readonly observation: Observation;
  readonly step: Step;
  /** What the observation gives. */
  readonly status: JetClusterStatus;
  /** What the API server has by now. */
  readonly shown: JetClusterStatus | undefined;
}

/** After a pass that has changed nothing but status. */
export function nextLook(parts: Parts, pass: Passed): PassResult & { readonly requeueAfterMillis: number } {
  const { key, observation, shown, step, status } = pass;
  if (underRefusals(observation, step).step.kind === "wait") {
    return {
      requeueAfterMillis: waitsForFirstPod(observation)
        ? Math.max(movingMillis, parts.observer.untilEvents(key))
        : movingMillis,
    };
  }
  if (isUnconfirmed(pass)) return { requeueAfterMillis: movingMillis };
  const opens = untilWindow(pass);
  const isDone = step.kind === "done" && parts.refusals.of(key).length === 0;
  const cluster = { ...observation.cluster, ...(shown && { status: shown }) };
  const quiet = isDone ? quietTime({ ...observation, cluster }, status) : undefined;
  return {
    requeueAfterMillis: Math.min(restMillis, opens),
    ...(quiet !== undefined && { quietMillis: Math.min(quiet, opens) }),
  };
}

/** There is no member to ask, and Kubernetes tells when there is one: only events can have news. */
function waitsForFirstPod(observation: Observation): boolean {
  const { pods, refused } = observation;
  const isForming = ledgerOf(observation)?.operation?.kind === "Form";
  return isForming && refused.length === 0 && pods.every(({ address }) => address === undefined);
}

/** A change that waits for a maintenance window begins when that opens. */
function untilWindow({ observation, step }: Passed): number {
  const opensAt = step.kind === "done" ? step.postponed?.window.opensAt : undefined;
  return opensAt === undefined ? Number.POSITIVE_INFINITY : opensAt - observation.now;
}

/** Status would call the jobs unknown until the next pass. */
function isUnconfirmed({ observation: { jobs } }: Passed): boolean {
  return jobs?.known === false && jobs.unconfirmed !== undefined;
}
