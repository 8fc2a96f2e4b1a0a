import { AlreadyExistsError, isWriteRejection } from "../../kube/errors.ts";
import { exponentialDelay } from "../../lib/backoff.ts";
import type { Millis, RejectedRequest } from "../core/model/observation.ts";
import { CommandRefused } from "./apply/engine-commands.ts";

/**
 * The value to write is unavailable until the user changes something. This is reported and retried like a rejected
 * write.
 */
export class ValueUnavailableError extends Error {
  readonly said = this.message;
}

/** The first delay before a rejected write is retried. It doubles with each attempt. */
const initialBackoffMillis = 2_000;
const maxBackoffMillis = 60_000;

/**
 * Groups rejections by the part of the reconcile that writes. Children are written in every reconcile but an effect
 * only in some, so a scope that a reconcile does not reach keeps its rejections. A rejected status write can only be
 * logged, and it blocks nothing.
 */
type WriteScope = "children" | "effect" | "status";

interface AttemptContext {
  readonly now: Millis;
  /** The generation of the spec. After an edit, all writes are retried immediately. */
  readonly generation: number | undefined;
}

interface RejectionRecord extends AttemptContext {
  readonly refusal: RejectedRequest;
  readonly tries: number;
}

/** Tracks the writes of one reconcile. */
export interface WriteTracker {
  /**
   * Runs a write unless it is backing off.
   * @returns undefined if the API server or the engine rejects the write, or rejected it recently.
   * @throws any other error.
   */
  attempt<T>(what: Omit<RejectedRequest, "says">, write: () => Promise<T>): Promise<T | undefined>;
  /** Returns the writes that were rejected in this reconcile or are still backing off. */
  refused(): readonly RejectedRequest[];
  /**
   * Stores the rejections for the next observation.
   * @param interrupted if true, writes that this reconcile did not reach keep their previous rejections.
   * @returns true if the rejections have changed.
   */
  end(interrupted?: boolean): boolean;
}

/**
 * The API server writes and engine commands that were rejected as of the last reconcile. They are part of the next
 * observation so that status reports them, and each is retried with backoff. They are held in memory only and are
 * rediscovered after a restart.
 */
export interface RejectedWrites {
  of(key: string): readonly RejectedRequest[];
  begin(key: string, scope: WriteScope, seen: AttemptContext): WriteTracker;
  forget(key: string): void;
}

export function createRejectedWrites(
  onRejected: (key: string, refusal: RejectedRequest) => void,
  /**
   * Returns monotonic time in milliseconds. The backoff starts when the rejection arrives, because a webhook may take
   * as long to reject a write as all the delays together.
   */
  elapsed: () => Millis = () => 0,
): RejectedWrites {
  const byCluster = new Map<string, Record<WriteScope, readonly RejectionRecord[]>>();
  const recordsFor = (key: string) => byCluster.get(key) ?? { children: [], effect: [], status: [] };
  return {
    of: (key) => [...recordsFor(key).children, ...recordsFor(key).effect].map(({ refusal }) => refusal),
    begin(key, scope, seen) {
      const before = recordsFor(key)[scope];
      const after: RejectionRecord[] = [];
      const tried = new Set<string>();
      const began = elapsed();
      return {
        async attempt(what, write) {
          const last = before.find(({ refusal }) => writeId(refusal) === writeId(what));
          tried.add(writeId(what));
          if (last && !isRetryDue(last, seen)) {
            after.push(last);
            return undefined;
          }
          try {
            return await write();
          } catch (error) {
            const isNonApiRejection = error instanceof CommandRefused || error instanceof ValueUnavailableError;
            if (!isWriteRejection(error) && !isNameConflict(what, error) && !isNonApiRejection) throw error;
            const refusal = { ...what, says: error.said || error.message };
            if (refusal.says !== last?.refusal.says) onRejected(key, refusal);
            after.push({ ...seen, now: seen.now + elapsed() - began, refusal, tries: (last?.tries ?? 0) + 1 });
            return undefined;
          }
        },
        refused: () => after.map(({ refusal }) => refusal),
        end(interrupted = false) {
          if (interrupted) after.push(...before.filter(({ refusal }) => !tried.has(writeId(refusal))));
          const all = { ...recordsFor(key), [scope]: after };
          if (Object.values(all).every((refused) => refused.length === 0)) byCluster.delete(key);
          else byCluster.set(key, all);
          return serializeRejections(before) !== serializeRejections(after);
        },
      };
    },
    forget: (key) => void byCluster.delete(key),
  };
}

const writeId = ({ object, effect }: Omit<RejectedRequest, "says">) => `${object} ${effect ?? ""}`;

/**
 * Returns whether creating a child failed because its name is in use. PVCs are the only children that are created
 * instead of applied, and an existing one without the operator's label is not in the cache.
 */
function isNameConflict({ effect }: Omit<RejectedRequest, "says">, error: unknown): error is AlreadyExistsError {
  return effect === undefined && error instanceof AlreadyExistsError;
}

function isRetryDue(last: RejectionRecord, seen: AttemptContext): boolean {
  const backoffMillis = exponentialDelay(initialBackoffMillis, last.tries - 1, maxBackoffMillis);
  // A previous attempt that lies in the future means that the clock has been set back.
  return seen.generation !== last.generation || Math.abs(seen.now - last.now) >= backoffMillis;
}

function serializeRejections(known: readonly RejectionRecord[]): string {
  return JSON.stringify(known.map(({ refusal }) => refusal));
}
