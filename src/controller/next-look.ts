import type { JetClusterStatus } from "../api/jet-cluster.ts";
import type { Observation } from "../core/evidence/observation.ts";
import { ledgerOf } from "../core/plan/evidence.ts";
import { underRefusals } from "../core/plan/refused.ts";
import type { Step } from "../core/plan/step.ts";
import type { Observer } from "./observer.ts";
import { type PassResult, restMillis } from "./quiet-looks.ts";
import { quietTime } from "./quiet-time.ts";
import type { Refusals } from "./refusals.ts";

/** The requeue delay while an operation is in progress. */
export const movingMillis = 1_500;

interface Parts {
  readonly observer: Pick<Observer, "untilEvents">;
  readonly refusals: Pick<Refusals, "of">;
}

interface Passed {
  readonly key: string;
  readonly observation: Observation;
  readonly step: Step;
  /** The status computed from the observation. */
  readonly status: JetClusterStatus;
  /** The status that the API server currently has. */
  readonly shown: JetClusterStatus | undefined;
}

/** Computes when to requeue after a reconcile that changed nothing except status. */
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

/**
 * Returns whether a new cluster has no member to poll yet. A pod update triggers a reconcile when there is one, so
 * until then only Kubernetes events can provide new information.
 */
function waitsForFirstPod(observation: Observation): boolean {
  const { pods, refused } = observation;
  const isForming = ledgerOf(observation)?.operation?.kind === "Form";
  return isForming && refused.length === 0 && pods.every(({ address }) => address === undefined);
}

/** Returns the time until the maintenance window opens, which is when a postponed change begins. */
function untilWindow({ observation, step }: Passed): number {
  const opensAt = step.kind === "done" ? step.postponed?.window.opensAt : undefined;
  return opensAt === undefined ? Number.POSITIVE_INFINITY : opensAt - observation.now;
}

/**
 * Returns whether the job list still needs confirmation. Status reports the jobs as unknown until the next reconcile.
 */
function isUnconfirmed({ observation: { jobs } }: Passed): boolean {
  return jobs?.known === false && jobs.unconfirmed !== undefined;
}
