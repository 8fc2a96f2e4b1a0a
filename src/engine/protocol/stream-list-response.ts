import { EngineError, MalformedError, NoAnswerError, withLocation } from "./errors.ts";
import { MessageReader } from "./frames.ts";
import type { ChannelRequest } from "./long-lived-member-connection.ts";
import type { Message } from "./message.ts";
import { authenticate, ping } from "./messages/cluster-and-jobs.ts";
import { ProtocolSocket, type Receiver, tcpTransport } from "./socket.ts";
import type { SpareConnections } from "./spare-connections.ts";
import { ListSplitter } from "./split-large-list-response.ts";

export interface ListRequest extends ChannelRequest {
  /** A request whose response is a single list. */
  readonly message: Message<unknown>;
  readonly batchBytes: number;
  /** The number of consecutive elements that form one entry: 2 for a key and its value. */
  readonly elementsPerEntry: 1 | 2;
  /** Only for requests with the same signal and cluster. */
  readonly spare: SpareConnections<ListConnection>;
}

export interface ListConnection {
  readonly connection: ProtocolSocket;
  close(): void;
}

/** Reading from the member pauses while this many lists are waiting to be consumed. */
const maxQueuedLists = 2;
const readBytes = 256 * 1024;
/** The size limit for the authentication response. */
const authenticationBytes = 1024 * 1024;

/**
 * Streams a response that consists of one list, which may not fit in memory, by yielding it as several short lists. The
 * request has a connection to itself. Backpressure makes the member wait while the caller processes a short list.
 * @throws NoAnswerError, MalformedError or EngineError, each naming the member
 */
export async function* streamList(request: ListRequest): AsyncGenerator<Buffer, void, void> {
  const { address, limits, message, spare } = request;
  const member = `${address.host}:${address.port}`;
  const kept = spare.take(member);
  const isKept = kept !== undefined && !kept.connection.socket.destroyed;
  const { connection, close } = isKept ? kept : openListConnection(request);
  const lists = new ListQueue(
    new ListSplitter(message, { ...limits, batchBytes: request.batchBytes }, request.elementsPerEntry),
  );
  const onIdle = () =>
    lists.hasCapacity && connection.fail(new NoAnswerError(`no data received for ${limits.idleMillis} ms`));
  connection.socket.setTimeout(limits.idleMillis).on("timeout", onIdle);
  let pings: NodeJS.Timeout | undefined;
  let isReusable = false;
  try {
    if (!isKept) {
      await connection.connected();
      await connection.request(authenticate(request.clusterName));
    }
    connection.requestAlone(message, lists);
    for (let list = await lists.next(); list; list = await lists.next()) {
      if (lists.hasCapacity) connection.socket.resume();
      // The engine closes the connection of a client that is silent for five minutes, even while the client is still
      // reading.
      pings ??= setInterval(() => connection.request(ping).catch(() => {}), limits.idleMillis / 2).unref();
      yield list;
    }
    // The response to a ping would be mistaken for the next list.
    isReusable = connection.pendingCount === 0;
  } catch (error) {
    throw withLocation(`member ${member}`, error);
  } finally {
    clearInterval(pings);
    connection.socket.off("timeout", onIdle);
    if (isReusable) spare.keep(member, { connection, close });
    else close();
  }
}

/** Starts connecting. */
function openListConnection({ address, signal }: ListRequest): ListConnection {
  const connection = new ProtocolSocket(
    tcpTransport(address, Buffer.allocUnsafeSlow(readBytes)),
    new MessageReader(authenticationBytes),
  );
  const onAbort = () => connection.fail(new NoAnswerError("cancelled by the caller"));
  signal.addEventListener("abort", onAbort, { once: true });
  connection.socket.once("close", () => signal.removeEventListener("abort", onAbort));
  if (signal.aborted) onAbort();
  return { connection, close: () => connection.fail(new NoAnswerError("the connection was closed by the client")) };
}

/** A bounded queue of lists between the socket and the consumer. */
class ListQueue implements Receiver {
  readonly #response: ListSplitter;
  readonly #waiting: Buffer[] = [];
  #failure: Error | undefined;
  #wake: (() => void) | undefined;

  constructor(parser: ListSplitter) {
    this.#response = parser;
  }

  get hasCapacity(): boolean {
    return this.#waiting.length < maxQueuedLists;
  }

  push(chunk: Buffer): boolean {
    try {
      this.#waiting.push(...this.#response.push(chunk));
    } catch (error) {
      const isKnown = error instanceof EngineError || error instanceof MalformedError;
      this.fail(isKnown ? error : new MalformedError("the response cannot be read"));
    }
    this.#wake?.();
    return this.hasCapacity;
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.#wake?.();
  }

  /**
   * @returns the next list, or undefined after the last one
   * @throws the error that ended the response early
   */
  async next(): Promise<Buffer | undefined> {
    for (;;) {
      const list = this.#waiting.shift();
      if (list) return list;
      if (this.#response.isComplete) return undefined;
      if (this.#failure) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
