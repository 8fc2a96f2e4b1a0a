import type { MemberAddress } from "../allowed-address-policy.ts";
import { connectionPoolSizes } from "../connection-pool-sizes.ts";
import { mayStayOpen } from "../kept-tls-connections.ts";
import { type OpenSession, withSession } from "./authenticated-session.ts";
import { NoAnswerError } from "./errors.ts";

/**
 * An unused connection is closed after this time. It is longer than the interval between two requests in steady state,
 * and shorter than the minute after which a member drops a silent client.
 */
const idleMillis = 50_000;
/** Longer than the interval between two reconciles of a stopping cluster, each of which drains its members again. */
const drainMillis = 30_000;
const maxIdlePerMember = 8;

/**
 * Keeps connections open between sessions. Opening the connection is most of the cost of a short session, and the
 * member logs each one. A connection serves one session at a time, so concurrent callers cannot fail each other.
 */
export interface SessionPool {
  /**
   * Runs the action on an idle connection or a new one. The session's `peer` is what the member reported when the
   * connection was opened. Any failure closes the connection.
   */
  readonly withSession: typeof withSession;
  hasIdle(address: MemberAddress): boolean;
  closeIdle(address: MemberAddress): void;
  /** Closes the idle connections to a member, and for a while every other one as soon as its session ends. */
  drain(address: MemberAddress): void;
}

interface IdleSession extends OpenSession {
  readonly clusterName: string;
  /** Takes it out of the pool without closing it. */
  remove(): void;
}

function createSessionPool(maxIdle: number): SessionPool {
  const idle = new Map<string, IdleSession[]>();
  const draining = new Map<string, NodeJS.Timeout>();
  let idleCount = 0;
  const idleAt = (key: string) => idle.get(key) ?? [];
  const keep = (key: string, clusterName: string, { connection, session }: OpenSession) => {
    const isFull = idleCount >= maxIdle || idleAt(key).length >= maxIdlePerMember;
    if (isFull || draining.has(key) || !connection.socket.writable || !mayStayOpen(connection.socket)) return false;
    const remove = () => {
      clearTimeout(timer);
      connection.socket.off("close", remove);
      idle.set(
        key,
        idleAt(key).filter((other) => other !== entry),
      );
      if (idleAt(key).length === 0) idle.delete(key);
      idleCount--;
    };
    const entry = { connection, session, clusterName, remove };
    const timer = setTimeout(close, idleMillis, entry).unref();
    connection.rest();
    connection.socket.unref().on("close", remove);
    // The newest is used first, so that the additional connections of a burst expire.
    idle.set(key, [entry, ...idleAt(key)]);
    idleCount++;
    return true;
  };
  const closeIdle = (address: MemberAddress) => idleAt(addressKey(address)).forEach(close);
  return {
    withSession(request, action) {
      const { address, clusterName, limits, signal } = request;
      if (signal.aborted) return withSession(request, action);
      const key = addressKey(address);
      const open = idleAt(key).find((each) => each.clusterName === clusterName && each.connection.socket.writable);
      open?.remove();
      open?.connection.wake(limits.receivedBytes);
      return withSession(request, action, { open, keep: (used) => keep(key, clusterName, used) }).catch(
        (error: unknown) => {
          // If this connection died unnoticed, so did the others, and a retry must not wait for each of them.
          if (error instanceof NoAnswerError) closeIdle(address);
          throw error;
        },
      );
    },
    hasIdle: (address) => idle.has(addressKey(address)),
    closeIdle,
    drain(address) {
      const key = addressKey(address);
      clearTimeout(draining.get(key));
      draining.set(key, setTimeout(() => draining.delete(key), drainMillis).unref());
      closeIdle(address);
    },
  };
}

/** The only pool of the process, so that draining a member covers the connections of every controller. */
export const sessionPool = createSessionPool(connectionPoolSizes().jobs);

/** Uses the pool only for a target that shares connections. */
export const withSharedSession: typeof withSession = (request, action) =>
  request.sharesConnections ? sessionPool.withSession(request, action) : withSession(request, action);

const addressKey = ({ host, port }: MemberAddress) => `${host} ${port}`;

function close({ connection, remove }: IdleSession): void {
  remove();
  connection.fail(new NoAnswerError("the session is closed"));
}
