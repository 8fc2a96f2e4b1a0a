import type { Millis, Refusal } from "../core/evidence/observation.ts";
import { AlreadyExistsError, isRefusal } from "../kube/errors.ts";
import { CommandRefused } from "./engine-commands.ts";

/**
 * The value to write is unavailable until the user changes something. This is reported and retried like a rejected
 * write.
 */
export class CannotBeWritten extends Error {
  readonly said = this.message;
}

/** The first delay before a rejected write is retried. It doubles with each attempt. */
const firstPauseMillis = 2_000;
const longestPauseMillis = 60_000;

/**
 * Groups rejections by the part of the reconcile that writes. Children are written in every reconcile but an effect
 * only in some, so a scope that a reconcile does not reach keeps its rejections. A rejected status write can only be
 * logged, and it blocks nothing.
 */
type Scope = "children" | "effect" | "status";

interface Seen {
  readonly now: Millis;
  /** The generation of the spec. After an edit, all writes are retried immediately. */
  readonly generation: number | undefined;
}

interface Known extends Seen {
  readonly refusal: Refusal;
  readonly tries: number;
}

/** Tracks the writes of one reconcile. */
export interface Writes {
  /**
   * Runs a write unless it is backing off.
   * @returns undefined if the API server or the engine rejects the write, or rejected it recently.
   * @throws any other error.
   */
  attempt<T>(what: Omit<Refusal, "says">, write: () => Promise<T>): Promise<T | undefined>;
  /** Returns the writes that were rejected in this reconcile or are still backing off. */
  refused(): readonly Refusal[];
  /**
   * Stores the rejections for the next observation.
   * @param interrupted if true, writes that this reconcile did not reach keep their previous rejections.
   * @returns true if the rejections have changed.
   */
  end(brokeOff?: boolean): boolean;
}

/**
 * The API server writes and engine commands that were rejected as of the last reconcile. They are part of the next
 * observation so that status reports them, and each is retried with backoff. They are held in memory only and are
 * rediscovered after a restart.
 */
export interface Refusals {
  of(key: string): readonly Refusal[];
  begin(key: string, scope: Scope, seen: Seen): Writes;
  forget(key: string): void;
}

export function createRefusals(
  onRefused: (key: string, refusal: Refusal) => void,
  /**
   * Returns monotonic time in milliseconds. The backoff starts when the rejection arrives, because a webhook may take
   * as long to reject a write as all the delays together.
   */
  elapsed: () => Millis = () => 0,
): Refusals {
  const byCluster = new Map<string, Record<Scope, readonly Known[]>>();
  const knownOf = (key: string) => byCluster.get(key) ?? { children: [], effect: [], status: [] };
  return {
    of: (key) => [...knownOf(key).children, ...knownOf(key).effect].map(({ refusal }) => refusal),
    begin(key, scope, seen) {
      const before = knownOf(key)[scope];
      const after: Known[] = [];
      const tried = new Set<string>();
      const began = elapsed();
      return {
        async attempt(what, write) {
          const last = before.find(({ refusal }) => idOf(refusal) === idOf(what));
          tried.add(idOf(what));
          if (last && !isDue(last, seen)) {
            after.push(last);
            return undefined;
          }
          try {
            return await write();
          } catch (error) {
            const isOurs = error instanceof CommandRefused || error instanceof CannotBeWritten;
            if (!isRefusal(error) && !isTaken(what, error) && !isOurs) throw error;
            const refusal = { ...what, says: error.said || error.message };
            if (refusal.says !== last?.refusal.says) onRefused(key, refusal);
            after.push({ ...seen, now: seen.now + elapsed() - began, refusal, tries: (last?.tries ?? 0) + 1 });
            return undefined;
          }
        },
        refused: () => after.map(({ refusal }) => refusal),
        end(brokeOff = false) {
          if (brokeOff) after.push(...before.filter(({ refusal }) => !tried.has(idOf(refusal))));
          const all = { ...knownOf(key), [scope]: after };
          if (Object.values(all).every((refused) => refused.length === 0)) byCluster.delete(key);
          else byCluster.set(key, all);
          return textOf(before) !== textOf(after);
        },
      };
    },
    forget: (key) => void byCluster.delete(key),
  };
}

const idOf = ({ object, effect }: Omit<Refusal, "says">) => `${object} ${effect ?? ""}`;

/**
 * Returns whether creating a child failed because its name is in use. PVCs are the only children that are created
 * instead of applied, and an existing one without the operator's label is not in the cache.
 */
function isTaken({ effect }: Omit<Refusal, "says">, error: unknown): error is AlreadyExistsError {
  return effect === undefined && error instanceof AlreadyExistsError;
}

function isDue(last: Known, seen: Seen): boolean {
  const pause = Math.min(firstPauseMillis * 2 ** (last.tries - 1), longestPauseMillis);
  // A previous attempt that lies in the future means that the clock has been set back.
  return seen.generation !== last.generation || Math.abs(seen.now - last.now) >= pause;
}

function textOf(known: readonly Known[]): string {
  return JSON.stringify(known.map(({ refusal }) => refusal));
}
