import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../kube/clock.ts";
import type { Reconcile, ReconcileResult } from "../kube/controller.ts";
import type { Observer } from "./observer.ts";

/** How often members are polled in steady state. */
export const restMillis = 10_000;
/**
 * How many clusters are polled concurrently. Responses that arrive together are processed together, but each poll may
 * need its own connection.
 */
const lanes = 32;

export interface PassResult extends ReconcileResult {
  /**
   * Set when the cluster is idle. For this long, health polls replace reconciles, because only the members can change
   * without notifying the operator.
   */
  readonly quietMillis?: number | undefined;
}

export interface QuietLooks {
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

export interface QuietLooksParts {
  readonly pass: (key: string, signal: AbortSignal) => Promise<PassResult>;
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
export function createQuietLooks({ pass, observer, clock, onNews, onError }: QuietLooksParts): QuietLooks {
  /** When the next resync of each idle cluster is due. */
  const dueAt = new Map<string, number>();
  const looks = new Map<string, Promise<void>>();
  const look = async (key: string, signal: AbortSignal) => {
    const isSame = await observer.saySame(key, signal).catch((error: unknown) => {
      onError(key, error);
      return false;
    });
    looks.delete(key);
    if (!isSame && dueAt.delete(key)) onNews(key);
  };
  const lane = async (keys: Iterable<string>, signal: AbortSignal) => {
    for (const key of keys) {
      if (signal.aborted || !dueAt.has(key)) continue;
      const looking = look(key, signal);
      looks.set(key, looking);
      await looking;
    }
  };
  const lookAtAll = async (signal: AbortSignal) => {
    const keys = [...dueAt.keys()].values();
    await Promise.all(Array.from({ length: Math.min(lanes, dueAt.size) }, () => lane(keys, signal)));
  };
  return {
    async reconcile(key, signal) {
      const due = dueAt.get(key);
      dueAt.delete(key);
      await looks.get(key);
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
        const next = clock.monotonic() + restMillis;
        await lookAtAll(signal);
        await sleep(clock, Math.max(0, next - clock.monotonic()), signal).catch(() => {});
      }
    },
  };
}
