import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../kube/clock.ts";
import type { Reconcile, ReconcileResult } from "../kube/controller.ts";
import type { Observer } from "./observer.ts";

/** How often members are asked at rest. */
export const restMillis = 10_000;
/** Clusters that are asked at a time. Answers that come together are read together; each may need a connection of its own. */
const lanes = 32;

export interface PassResult extends ReconcileResult {
  /** Nothing is to be done or waited for: this long only members can have news that nobody tells the operator. */
  readonly quietMillis?: number | undefined;
}

export interface QuietLooks {
  /** A whole pass, never at the same time as a look at its cluster. */
  readonly reconcile: Reconcile;
  /** Asks each cluster at rest once. */
  lookAtAll(signal: AbortSignal): Promise<void>;
  /** Does so every `restMillis`, until the signal aborts: to wake the process costs more than to ask a cluster. */
  run(signal: AbortSignal): Promise<void>;
}

export interface QuietLooksParts {
  readonly pass: (key: string, signal: AbortSignal) => Promise<PassResult>;
  readonly observer: Pick<Observer, "saySame">;
  readonly clock: Clock;
  /** The cluster needs a pass, and is not looked at until then. */
  readonly onNews: (key: string) => void;
  readonly onError: (key: string, error: unknown) => void;
}

/**
 * Between two passes over a cluster at rest its members are asked whether they say the same as before, and no more. A pass compares
 * everything that there is with everything that is wanted, which costs ten times as much. Looks take none of the controller's workers,
 * so a member that is silent keeps no edit waiting.
 */
export function createQuietLooks({ pass, observer, clock, onNews, onError }: QuietLooksParts): QuietLooks {
  /** When the next pass is due, of clusters at rest. */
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
      // A pass that comes in between need not ask for what the one that was due would: it puts that off by nothing.
      const now = clock.monotonic();
      const requeueAfterMillis = due !== undefined && due > now ? Math.min(due - now, quietMillis) : quietMillis;
      dueAt.set(key, now + requeueAfterMillis);
      return { ...result, requeueAfterMillis };
    },
    lookAtAll,
    async run(signal) {
      // Each lane listens to it.
      setMaxListeners(0, signal);
      while (!signal.aborted) {
        const next = clock.monotonic() + restMillis;
        await lookAtAll(signal);
        await sleep(clock, Math.max(0, next - clock.monotonic()), signal).catch(() => {});
      }
    },
  };
}
