import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../../kube/clock.ts";
import type { Reconcile, ReconcileResult } from "../../kube/queue/reconcile-workers.ts";
import type { Observer } from "./observe/observer.ts";
import type { ClusterStates, PerClusterState } from "./per-cluster-state.ts";
import { idlePollMillis } from "./timing.ts";

/**
 * How many clusters are polled concurrently. Responses that arrive together are processed together, but each poll may
 * need its own connection.
 */
const maxConcurrentPolls = 32;

export interface ClusterReconcileResult extends ReconcileResult {
  /**
   * Set when the cluster is idle. For this long, health polls replace reconciles. That is enough because watches report
   * changes to Kubernetes objects, and only the members can change without notifying the operator.
   */
  readonly resyncAfterMillis?: number | undefined;
}

export interface HealthPoller {
  /** Runs a full reconcile, never concurrently with a health poll of the same cluster. */
  readonly reconcile: Reconcile;
  /** Polls every idle cluster once. */
  pollAll(signal: AbortSignal): Promise<void>;
  /**
   * Polls all idle clusters every `idlePollMillis` until the signal aborts. The polls are batched because waking the
   * process costs more than polling a cluster.
   */
  run(signal: AbortSignal): Promise<void>;
}

export interface HealthPollerDependencies {
  readonly reconcile: (key: string, signal: AbortSignal) => Promise<ClusterReconcileResult>;
  readonly states: ClusterStates;
  readonly observer: Pick<Observer, "isUnchanged">;
  readonly clock: Clock;
  /** Called when a cluster needs a reconcile. It is not polled again until that has run. */
  readonly onChange: (key: string) => void;
  readonly onError: (key: string, error: unknown) => void;
}

/**
 * Polls the members of idle clusters between reconciles, only to check that nothing has changed. A reconcile compares
 * all actual and desired state, which costs ten times as much. Polls do not use the controller's workers, so an
 * unresponsive member does not delay edits.
 */
export function createHealthPoller(deps: HealthPollerDependencies): HealthPoller {
  const { states, clock } = deps;
  const pollAll = async (signal: AbortSignal) => {
    const idle = states.all().filter(isIdle);
    const remaining = idle.values();
    const length = Math.min(maxConcurrentPolls, idle.length);
    await Promise.all(Array.from({ length }, () => pollSequentially(deps, remaining, signal)));
  };
  return {
    async reconcile(key, signal) {
      const state = states.find(key);
      const due = state?.resyncDueAt;
      if (state) state.resyncDueAt = undefined;
      await state?.runningPoll;
      const { resyncAfterMillis, ...result } = await deps.reconcile(key, signal);
      if (resyncAfterMillis === undefined) return result;
      // An event-triggered reconcile may skip the job list, so it must not postpone the scheduled resync.
      const now = clock.monotonic();
      const requeueAfterMillis =
        due !== undefined && due > now ? Math.min(due - now, resyncAfterMillis) : resyncAfterMillis;
      states.get(key).resyncDueAt = now + requeueAfterMillis;
      return { ...result, requeueAfterMillis };
    },
    pollAll,
    async run(signal) {
      // Every concurrent poll adds a listener to the signal.
      setMaxListeners(0, signal);
      while (!signal.aborted) {
        const next = clock.monotonic() + idlePollMillis;
        await pollAll(signal);
        await sleep(clock, Math.max(0, next - clock.monotonic()), signal).catch(() => {});
      }
    },
  };
}

const isIdle = ({ resyncDueAt }: PerClusterState) => resyncDueAt !== undefined;

async function pollSequentially(
  deps: HealthPollerDependencies,
  states: Iterable<PerClusterState>,
  signal: AbortSignal,
) {
  for (const state of states) {
    if (signal.aborted || !isIdle(state)) continue;
    state.runningPoll = pollCluster(deps, state, signal);
    await state.runningPoll;
  }
}

async function pollCluster(deps: HealthPollerDependencies, state: PerClusterState, signal: AbortSignal): Promise<void> {
  const isUnchanged = await deps.observer.isUnchanged(state, signal).catch((error: unknown) => {
    deps.onError(state.key, error);
    return false;
  });
  state.runningPoll = undefined;
  if (isUnchanged || !isIdle(state)) return;
  state.resyncDueAt = undefined;
  deps.onChange(state.key);
}
