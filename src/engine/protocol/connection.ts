import type { MemberAddress } from "../addresses.ts";
import { NoAnswerError } from "./errors.ts";
import { MessageReader } from "./frames.ts";
import { Line } from "./line.ts";
import type { Incoming, Message } from "./message.ts";
import { type Authenticated, authenticate } from "./messages.ts";

/** The limits of one session. */
export interface ConversationLimits {
  readonly connectMillis: number;
  /** The time from the first packet to the last response. */
  readonly totalMillis: number;
  /** The maximum number of bytes that the member may send during the whole session. */
  readonly receivedBytes: number;
}

/** The read buffer that all sessions share, because there are many sessions and most responses are small. */
const received = Buffer.allocUnsafeSlow(16 * 1024);
const over = new NoAnswerError("the conversation is over");

/** An open, authenticated connection to one member. */
export interface Conversation {
  /** What the member reported about itself and its cluster during authentication. */
  readonly peer: Authenticated;
  /** @throws EngineError, MalformedError, NoAnswerError */
  ask<T>(message: Message<T>): Promise<T>;
  /** Returns the next event of this type, which may have arrived already. */
  event(type: number): Promise<Incoming>;
  /**
   * Waits with the connection open.
   * @throws NoAnswerError as soon as the session ends
   */
  pause(millis: number): Promise<void>;
}

export interface ConversationRequest {
  readonly address: MemberAddress;
  readonly clusterName: string;
  readonly limits: ConversationLimits;
  readonly signal: AbortSignal;
}

/**
 * Opens a connection to one member, runs `action`, and always closes the connection. There are no pings and no timers
 * other than the deadlines, so nothing remains when the promise settles. The member logs a line or two for each such
 * connection.
 * @throws NoAnswerError, MalformedError, EngineError
 */
export async function converse<T>(request: ConversationRequest, talk: (with_: Conversation) => Promise<T>): Promise<T> {
  const { limits, signal } = request;
  if (signal.aborted) throw new NoAnswerError("given up by the asker");
  const line = lineTo(request);
  const abandon = () => line.fail(new NoAnswerError("given up by the asker"));
  const late = (what: string, millis: number) =>
    setTimeout(() => line.fail(new NoAnswerError(`${what} within ${millis} ms`)), millis);
  const connectTimer = late("no connection", limits.connectMillis);
  const totalTimer = late("no complete answer", limits.totalMillis);
  signal.addEventListener("abort", abandon, { once: true });
  try {
    await line.connected();
    clearTimeout(connectTimer);
    return await talk(await greet(line, request.clusterName));
  } finally {
    clearTimeout(connectTimer);
    clearTimeout(totalTimer);
    signal.removeEventListener("abort", abandon);
    line.fail(over);
  }
}

/** Creates the socket and starts connecting. */
export function lineTo({ address, limits }: ConversationRequest): Line {
  return new Line(address, new MessageReader(limits.receivedBytes), received);
}

/**
 * Authenticates on a connected socket.
 * @throws the same errors as `ProtocolSession.ask`
 */
export async function greet(line: Line, clusterName: string): Promise<Conversation> {
  return {
    peer: await line.ask(authenticate(clusterName)),
    ask: (message) => line.ask(message),
    event: (type) => line.event(type),
    pause: (millis) => line.pause(millis),
  };
}
