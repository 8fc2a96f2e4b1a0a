import type { MemberAddress } from "../addresses.ts";
import { connectionPoolSizes } from "../connection-limits.ts";
import { NoAnswerError } from "./errors.ts";
import { authenticateSession, openSocket, type ProtocolSession, type SessionRequest } from "./session.ts";
import type { ProtocolSocket } from "./socket.ts";

/**
 * Longer than the interval between two requests in steady state, and shorter than the minute after which a member drops
 * a silent client.
 */
const idleMillis = 50_000;

/**
 * Keeps connections open between sessions. Opening the connection is most of the cost of a short session, and the
 * member logs each one.
 */
export interface SessionPool {
  /**
   * Runs `action` on the pooled connection, opening it if necessary. `peer` dates from when the connection was opened,
   * and the byte limit applies to the connection's whole lifetime. Any failure closes the connection.
   */
  converse<T>(request: SessionRequest, action: (session: ProtocolSession) => Promise<T>): Promise<T>;
  has(address: MemberAddress): boolean;
  hangUp(address: MemberAddress): void;
}

interface PooledSession {
  readonly line: ProtocolSocket;
  readonly clusterName: string;
  readonly conversation: Promise<ProtocolSession>;
  readonly idle: NodeJS.Timeout;
}

export function createSessionPool(maxConnections = connectionPoolSizes().jobs): SessionPool {
  const sessions = new Map<string, PooledSession>();
  const open = (request: SessionRequest): PooledSession => {
    const { clusterName } = request;
    const [key, line] = [addressKey(request.address), openSocket(request)];
    const idle = setTimeout(close, idleMillis, line).unref();
    line.socket.unref().on("close", () => {
      clearTimeout(idle);
      if (sessions.get(key)?.line === line) sessions.delete(key);
    });
    const pooled = {
      line,
      clusterName,
      idle,
      conversation: line.connected().then(() => authenticateSession(line, clusterName)),
    };
    close(sessions.get(key)?.line);
    sessions.set(key, pooled);
    return pooled;
  };
  return {
    async converse(request, action) {
      const { address, clusterName, limits, signal } = request;
      if (signal.aborted) throw new NoAnswerError("cancelled by the caller");
      const found = sessions.get(addressKey(address));
      const isReusable = found?.clusterName === clusterName && !found.line.socket.destroyed;
      const { line, conversation, idle } = isReusable ? found : open(request);
      const timer = setTimeout(close, limits.totalMillis, line, `no complete response within ${limits.totalMillis} ms`);
      const onAbort = () => close(line, "cancelled by the caller");
      signal.addEventListener("abort", onAbort);
      idle.refresh();
      line.wake();
      try {
        return await action(await conversation);
      } catch (error) {
        close(line);
        throw error;
      } finally {
        clearTimeout(timer);
        signal.removeEventListener("abort", onAbort);
        line.rest();
        if (!isReusable && sessions.size > maxConnections) close(line);
      }
    },
    has: (address) => sessions.has(addressKey(address)),
    hangUp: (address) => close(sessions.get(addressKey(address))?.line),
  };
}

const addressKey = ({ host, port }: MemberAddress) => `${host} ${port}`;

function close(line: ProtocolSocket | undefined, reason = "the session is closed"): void {
  line?.fail(new NoAnswerError(reason));
}
