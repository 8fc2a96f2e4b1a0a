import type { Duplex } from "node:stream";
import type { MemberAddress } from "../allowed-address-policy.ts";
import { NoAnswerError } from "./errors.ts";
import { MessageReader } from "./frames.ts";
import type { Incoming, Message } from "./message.ts";
import { type Authenticated, authenticate } from "./messages/cluster-and-jobs.ts";
import { ProtocolSocket, tcpTransport } from "./socket.ts";

/** The limits of one session. */
export interface SessionLimits {
  readonly connectMillis: number;
  /** The time from the first packet to the last response. */
  readonly totalMillis: number;
  /** The maximum number of bytes that the member may send during the whole session. */
  readonly receivedBytes: number;
}

/** The read buffer that all sessions share, because there are many sessions and most responses are small. */
const readBuffer = Buffer.allocUnsafeSlow(16 * 1024);
const sessionClosedError = new NoAnswerError("the session is closed");

/** An open, authenticated connection to one member. */
export interface ProtocolSession {
  /** What the member reported about itself and its cluster during authentication. */
  readonly peer: Authenticated;
  /** @throws EngineError, MalformedError, NoAnswerError */
  request<T>(message: Message<T>): Promise<T>;
  /** Returns the next event of this type, which may have arrived already. */
  event(type: number): Promise<Incoming>;
  /**
   * Waits with the connection open.
   * @throws NoAnswerError as soon as the session ends
   */
  pause(millis: number): Promise<void>;
}

export interface SessionRequest {
  readonly address: MemberAddress;
  readonly clusterName: string;
  readonly limits: SessionLimits;
  readonly signal: AbortSignal;
  /** The labels of a new connection. */
  readonly labels?: readonly string[];
  /** See `MemberTarget`. */
  readonly sharesConnections?: boolean;
}

export interface OpenSession {
  readonly connection: ProtocolSocket;
  readonly session: ProtocolSession;
}

interface ConnectionReuse {
  /** Used instead of a new connection. */
  readonly open: OpenSession | undefined;
  /** Is offered the connection after a success, and returns whether it takes it over. */
  keep(open: OpenSession): boolean;
}

/**
 * Opens a connection to one member, runs `action`, and closes the connection unless `reuse` keeps it. There are no
 * pings and no timers other than the deadlines, so nothing remains when the promise settles. The member logs a line or
 * two for each new connection.
 * @throws NoAnswerError, MalformedError, EngineError
 */
export async function withSession<T>(
  request: SessionRequest,
  action: (session: ProtocolSession) => Promise<T>,
  reuse?: ConnectionReuse,
): Promise<T> {
  const { limits, signal } = request;
  if (signal.aborted) throw new NoAnswerError("cancelled by the caller");
  const connection = reuse?.open?.connection ?? openSocket(request);
  const onAbort = () => connection.fail(new NoAnswerError("cancelled by the caller"));
  const failAfter = (what: string, millis: number) =>
    setTimeout(() => connection.fail(new NoAnswerError(`${what} within ${millis} ms`)), millis);
  const connectTimer = failAfter("no connection", limits.connectMillis);
  const totalTimer = failAfter("no complete response", limits.totalMillis);
  signal.addEventListener("abort", onAbort, { once: true });
  let isKept = false;
  try {
    if (!reuse?.open) await connection.connected();
    clearTimeout(connectTimer);
    const session =
      reuse?.open?.session ?? (await authenticateSession(connection, request.clusterName, request.labels));
    const result = await action(session);
    isKept = reuse?.keep({ connection, session }) ?? false;
    return result;
  } finally {
    clearTimeout(connectTimer);
    clearTimeout(totalTimer);
    signal.removeEventListener("abort", onAbort);
    if (!isKept) connection.fail(sessionClosedError);
  }
}

/** Creates the socket and starts connecting. */
function openSocket({ address, limits }: SessionRequest): ProtocolSocket {
  return new ProtocolSocket(tcpTransport(address, readBuffer), new MessageReader(limits.receivedBytes));
}

/**
 * Authenticates on a connected socket.
 * @throws the same errors as `ProtocolSession.request`
 */
export async function authenticateSession(
  connection: ProtocolSocket<Duplex>,
  clusterName: string,
  labels?: readonly string[],
): Promise<ProtocolSession> {
  return {
    peer: await connection.request(authenticate(clusterName, labels)),
    request: (message) => connection.request(message),
    event: (type) => connection.event(type),
    pause: (millis) => connection.pause(millis),
  };
}
