import type { MemberAddress } from "../allowed-address-policy.ts";
import { connectionPoolSizes } from "../connection-pool-sizes.ts";
import { authenticateSession, openSocket, type ProtocolSession, type SessionRequest } from "./authenticated-session.ts";
import { NoAnswerError } from "./errors.ts";
import type { ProtocolSocket } from "./socket.ts";

/**
 * An unused connection is closed after this time. It is longer than the interval between two requests in steady state,
 * and shorter than the minute after which a member drops a silent client.
 */
const idleMillis = 50_000;

/**
 * Keeps connections open between sessions. Opening the connection is most of the cost of a short session, and the
 * member logs each one.
 */
export interface SessionPool {
  /**
   * Runs `action` on the pooled connection, opening it if necessary. The session's `peer` is what the member reported
   * when the connection was opened, and `limits.receivedBytes` applies to the connection's whole lifetime. Any failure
   * closes the connection.
   */
  withSession<T>(request: SessionRequest, action: (session: ProtocolSession) => Promise<T>): Promise<T>;
  has(address: MemberAddress): boolean;
  closeConnection(address: MemberAddress): void;
}

interface PooledSession {
  readonly connection: ProtocolSocket;
  readonly clusterName: string;
  readonly session: Promise<ProtocolSession>;
  readonly idle: NodeJS.Timeout;
}

export function createSessionPool(maxConnections = connectionPoolSizes().jobs): SessionPool {
  const sessions = new Map<string, PooledSession>();
  const open = (request: SessionRequest): PooledSession => {
    const { clusterName } = request;
    const [key, connection] = [addressKey(request.address), openSocket(request)];
    const idle = setTimeout(close, idleMillis, connection).unref();
    connection.socket.unref().on("close", () => {
      clearTimeout(idle);
      if (sessions.get(key)?.connection === connection) sessions.delete(key);
    });
    const pooled = {
      connection,
      clusterName,
      idle,
      session: connection.connected().then(() => authenticateSession(connection, clusterName)),
    };
    close(sessions.get(key)?.connection);
    sessions.set(key, pooled);
    return pooled;
  };
  return {
    async withSession(request, action) {
      const { address, clusterName, limits, signal } = request;
      if (signal.aborted) throw new NoAnswerError("cancelled by the caller");
      const found = sessions.get(addressKey(address));
      const isReusable = found?.clusterName === clusterName && !found.connection.socket.destroyed;
      const { connection, session, idle } = isReusable ? found : open(request);
      const timer = setTimeout(
        close,
        limits.totalMillis,
        connection,
        `no complete response within ${limits.totalMillis} ms`,
      );
      const onAbort = () => close(connection, "cancelled by the caller");
      signal.addEventListener("abort", onAbort);
      idle.refresh();
      connection.wake();
      try {
        return await action(await session);
      } catch (error) {
        close(connection);
        throw error;
      } finally {
        clearTimeout(timer);
        signal.removeEventListener("abort", onAbort);
        connection.rest();
        if (!isReusable && sessions.size > maxConnections) close(connection);
      }
    },
    has: (address) => sessions.has(addressKey(address)),
    closeConnection: (address) => close(sessions.get(addressKey(address))?.connection),
  };
}

const addressKey = ({ host, port }: MemberAddress) => `${host} ${port}`;

function close(connection: ProtocolSocket | undefined, reason = "the session is closed"): void {
  connection?.fail(new NoAnswerError(reason));
}
