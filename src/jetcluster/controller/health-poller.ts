import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../../kube/clock.ts";
import type { Reconcile, ReconcileResult } from "../../kube/queue/controller.ts";
import type { Observer } from "./observe/observer.ts";

/** How often members are polled in steady state. */
export const idlePollMillis = 10_000;
/**
 * How many clusters are polled concurrently. Responses that arrive together are processed together, but each poll may
 * need its own connection.
 */
const maxConcurrentPolls = 32;

export interface ClusterReconcileResult extends ReconcileResult {
  /**
   * Set when the cluster is idle. For this long, health polls replace reconciles, because only the members can change
   * without notifying the operator.
   */
  readonly quietMillis?: number | undefined;
}

export interface HealthPoller {
  /** Runs a full reconcile, never concurrently with a health poll of the same cluster. */
  readonly reconcile: Reconcile;
  /** Polls every idle cluster once. */
  lookAtAll(signal: AbortSignal): Promise<void>;
  /**
   * Polls all idle clusters every `idlePollMillis` until the signal aborts. The polls are batched because waking the
   * process costs more than polling a cluster.
   */
  run(signal: AbortSignal): Promise<void>;
}

export interface HealthPollerDependencies {
  readonly pass: (key: string, signal: AbortSignal) => Promise<ClusterReconcileResult>;
  readonly observer: Pick<Observer, "saySame">;
  readonly clock: Clock;
  /** Called when a cluster needs a reconcile. It is not polled again until that has run. */
  readonly onNews: (key: string) => void;
  readonly onError: (key: string, error: unknown) => void;
}

/**
 * Polls the members of idle clusters between reconciles, only to check that nothing has changed. A reconcile compares
 * all actual and desired state, which costs ten times as much. Polls do not use the controller's workers, so an
 * unresponsive member does not delay edits.
 */
export function createHealthPoller({ pass, observer, clock, onNews, onError }: HealthPollerDependencies): HealthPoller {
  /** When the next resync of each idle cluster is due. */
  const dueAt = new Map<string, number>();
  const pollsInFlight = new Map<string, Promise<void>>();
  const pollCluster = async (key: string, signal: AbortSignal) => {
    const isSame = await observer.saySame(key, signal).catch((error: unknown) => {
      onError(key, error);
      return false;
    });
    pollsInFlight.delete(key);
    if (!isSame && dueAt.delete(key)) onNews(key);
  };
  const pollSequentially = async (keys: Iterable<string>, signal: AbortSignal) => {
    for (const key of keys) {
      if (signal.aborted || !dueAt.has(key)) continue;
      const polling = pollCluster(key, signal);
      pollsInFlight.set(key, polling);
      await polling;
    }
  };
  const lookAtAll = async (signal: AbortSignal) => {
    const keys = [...dueAt.keys()].values();
    await Promise.all(
      Array.from({ length: Math.min(maxConcurrentPolls, dueAt.size) }, () => pollSequentially(keys, signal)),
    );
  };
  return {
    async reconcile(key, signal) {
      const due = dueAt.get(key);
      dueAt.delete(key);
      await pollsInFlight.get(key);
      const { quietMillis, ...result } = await pass(key, signal);
      if (quietMillis === undefined) return result;
      // An event-triggered reconcile may skip the job list, so it must not postpone the scheduled resync.
      const now = clock.monotonic();
      const requeueAfterMillis = due !== undefined && due > now ? Math.min(due - now, quietMillis) : quietMillis;
      dueAt.set(key, now + requeueAfterMillis);
      return { ...result, requeueAfterMillis };
    },
    lookAtAll,
    async run(signal) {
      // Every concurrent poll adds a listener to the signal.
      setMaxListeners(0, signal);
      while (!signal.aborted) {
        const next = clock.monotonic() + idlePollMillis;
        await lookAtAll(signal);
        await sleep(clock, Math.max(0, next - clock.monotonic()), signal).catch(() => {});
      }
    },
  };
}
