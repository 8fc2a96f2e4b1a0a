import type { MemberAddress } from "../allowed-address-policy.ts";
import { NoAnswerError, withLocation } from "./errors.ts";
import { MessageReader } from "./frames.ts";
import type { Message } from "./message.ts";
import { type Authenticated, authenticate, ping } from "./messages/cluster-and-jobs.ts";
import { ProtocolSocket, tcpTransport } from "./socket.ts";

/** The limits of a channel. There is no overall deadline: a channel stays open as long as data flows. */
export interface ChannelLimits {
  readonly connectMillis: number;
  /** The channel fails if a response is outstanding and no byte is sent or received for this long. */
  readonly idleMillis: number;
  /** The maximum total size of incomplete responses. No batch of entries may be larger. */
  readonly responseBytes: number;
  /** The maximum size of a key or value. */
  readonly valueBytes: number;
}

/** The size of the read buffer. A batch of entries is about a megabyte. */
const readBytes = 256 * 1024;

/** A long-lived connection to one member. Any number of requests can be in flight at once. */
export interface Channel {
  readonly address: MemberAddress;
  readonly peer: Authenticated;
  /** @throws EngineError, MalformedError or NoAnswerError, each naming the member */
  request<T>(message: Message<T>): Promise<T>;
  /** Equivalent to calling `request` for each message, but much cheaper. */
  requestAll<T>(messages: readonly Message<T>[]): Promise<T[]>;
  close(): void;
}

export interface ChannelRequest {
  readonly address: MemberAddress;
  readonly clusterName: string;
  readonly limits: ChannelLimits;
  /** Closes the channel and fails all requests in flight. */
  readonly signal: AbortSignal;
  readonly labels?: readonly string[];
}

/**
 * Opens a channel. An idle channel sends pings, because the engine closes a client connection that is silent for five
 * minutes.
 * @throws NoAnswerError, MalformedError or EngineError, each naming the member
 */
export async function openChannel({ address, clusterName, limits, signal, labels }: ChannelRequest): Promise<Channel> {
  const where = `member ${address.host}:${address.port}`;
  const withMemberName = <T>(response: Promise<T>) =>
    response.catch((error: unknown) => Promise.reject(withLocation(where, error)));
  if (signal.aborted) throw withLocation(where, new NoAnswerError("cancelled by the caller"));
  const connection = new ProtocolSocket(
    tcpTransport(address, Buffer.allocUnsafeSlow(readBytes)),
    new MessageReader(limits.responseBytes, "Message", limits.valueBytes),
  );
  const onAbort = () => connection.fail(new NoAnswerError("cancelled by the caller"));
  const connectTimer = setTimeout(
    () => connection.fail(new NoAnswerError(`no connection within ${limits.connectMillis} ms`)),
    limits.connectMillis,
  );
  const pings = setInterval(
    () => connection.pendingCount === 0 && connection.request(ping).catch(() => {}),
    limits.idleMillis / 2,
  ).unref();
  const close = () => {
    clearTimeout(connectTimer);
    clearInterval(pings);
    signal.removeEventListener("abort", onAbort);
    connection.fail(new NoAnswerError("the connection was closed by the client"));
  };
  signal.addEventListener("abort", onAbort, { once: true });
  connection.socket.once("close", close);
  connection.socket.setTimeout(limits.idleMillis, () => {
    if (connection.pendingCount > 0) connection.fail(new NoAnswerError(`no data received for ${limits.idleMillis} ms`));
  });
  try {
    await withMemberName(connection.connected());
    clearTimeout(connectTimer);
    const peer = await withMemberName(connection.request(authenticate(clusterName, labels)));
    return {
      address,
      peer,
      request: (message) => withMemberName(connection.request(message)),
      requestAll: (messages) => withMemberName(connection.requestAll(messages)),
      close,
    };
  } catch (error) {
    close();
    throw error;
  }
}
