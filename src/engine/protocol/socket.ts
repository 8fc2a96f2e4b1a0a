import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { MemberAddress } from "../allowed-address-policy.ts";
import { openConnection } from "../open-connection.ts";
import { MalformedError, NoAnswerError } from "./errors.ts";
import type { MessageReader } from "./frames.ts";
import { encodeMessage, encodeMessages, type Incoming, type Message, readIncoming, readResponse } from "./message.ts";

/** The first three bytes on a connection select the protocol, because the member's port serves several protocols. */
const protocolPrefix = Buffer.from("CP2");

interface PendingResponse {
  resolve(incoming: Incoming): void;
  reject(error: Error): void;
}

/** Receives one long response in chunks. */
export interface Receiver {
  /**
   * The chunk is overwritten after this call returns.
   * @returns whether the receiver can accept more data
   * @throws MalformedError, EngineError
   */
  push(chunk: Buffer): boolean;
  fail(error: Error): void;
}

/** Opens a connection that passes its data to `receive`, which returns whether it can accept more. */
type Transport<Stream> = (receive: (chunk: Buffer) => boolean) => Stream;

/** @param readBuffer receives the data from the socket, which is copied out before the next read */
export function tcpTransport(address: MemberAddress, readBuffer: Buffer): Transport<Socket> {
  return (receive) => {
    const callback = (length: number) => receive(readBuffer.subarray(0, length));
    return openConnection(address, { buffer: readBuffer, callback });
  };
}

/**
 * A socket and its pending requests. It fails only once: the same error rejects all pending requests and all later
 * ones.
 */
export class ProtocolSocket<Stream extends Duplex = Socket> {
  readonly socket: Stream;
  readonly #reader: MessageReader;
  readonly #pendingResponses = new Map<bigint, PendingResponse>();
  readonly #events = new Map<number, Incoming[]>();
  readonly #listeners = new Map<number, PendingResponse>();
  #connecting: { resolve(): void; reject(error: Error): void } | undefined;
  #pausing: { resolve(): void; reject(error: Error): void } | undefined;
  #failure: Error | undefined;
  #correlation = 0n;
  #receiver: Receiver | undefined;
  #dropsEvents = false;
  #hasWritten = false;

  /** Starts connecting. */
  constructor(transport: Transport<Stream>, reader: MessageReader) {
    const socket = transport((chunk) => this.#receive(chunk));
    this.socket = socket;
    this.#reader = reader;
    socket.on("error", (error: NodeJS.ErrnoException) => this.fail(new NoAnswerError(describeSocketError(error))));
    socket.on("close", () => this.#failure ?? this.fail(new NoAnswerError("closed by the member")));
  }

  connected(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      this.#connecting = { resolve, reject };
      this.socket.once("connect", resolve);
    });
  }

  async request<T>(message: Message<T>): Promise<T> {
    this.#correlation += 1n;
    const correlation = this.#correlation;
    const incoming = await this.#wait(this.#pendingResponses, correlation, () =>
      this.#write(encodeMessage(message, correlation)),
    );
    return readResponse(message, incoming);
  }

  /**
   * Equivalent to calling `request` for each message, but with one write and one promise. No message may have `encoded`
   * frames.
   */
  async requestAll<T>(messages: readonly Message<T>[]): Promise<T[]> {
    if (this.#failure) throw this.#failure;
    if (messages.length === 0) return [];
    const first = this.#correlation + 1n;
    const responses = new Array<Incoming>(messages.length);
    await new Promise<void>((done, reject) => {
      let left = messages.length;
      const resolve = (incoming: Incoming) => {
        responses[Number(incoming.correlation - first)] = incoming;
        if (--left === 0) done();
      };
      const waiting = { resolve, reject };
      for (let index = 0; index < messages.length; index++) this.#pendingResponses.set(++this.#correlation, waiting);
      this.#write([encodeMessages(messages, first)]);
    });
    return messages.map((message, index) => readResponse(message, responses[index] as Incoming));
  }

  /**
   * Sends a request whose response has the socket to itself. From then on, all incoming data goes directly to the
   * receiver. When the receiver is full, reading pauses until `socket.resume()` is called.
   */
  requestAlone(message: Message<unknown>, receiver: Receiver): void {
    if (this.#failure) throw this.#failure;
    this.#correlation += 1n;
    this.#receiver = receiver;
    this.#write(encodeMessage(message, this.#correlation));
  }

  /** The number of outstanding responses. */
  get pendingCount(): number {
    return this.#pendingResponses.size;
  }

  event(type: number): Promise<Incoming> {
    const queued = this.#events.get(type)?.shift();
    return queued ? Promise.resolve(queued) : this.#wait(this.#listeners, type, () => {});
  }

  /**
   * Marks the socket as idle and releases its response buffer. Events are dropped until `wake`, because the next
   * session would mistake them for current ones.
   */
  rest(): void {
    this.#dropsEvents = true;
    if (this.#events.size > 0) this.#events.clear();
    this.#reader.shrink();
  }

  /** Begins another session, in which the member may send `receivedBytes`. */
  wake(receivedBytes: number): void {
    this.#reader.renewLimits(receivedBytes);
    this.#dropsEvents = false;
  }

  pause(millis: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const elapsed = new Promise<void>((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      this.#pausing = { resolve, reject };
      timer = setTimeout(resolve, millis);
    });
    return elapsed.finally(() => clearTimeout(timer));
  }

  /** Closes the socket and rejects everything that is pending. Only the first error is kept. */
  fail(error: Error): void {
    if (this.#failure) return;
    this.#failure = error;
    this.socket.destroy();
    for (const waiting of [...this.#pendingResponses.values(), ...this.#listeners.values()]) waiting.reject(error);
    this.#receiver?.fail(error);
    this.#connecting?.reject(error);
    this.#pausing?.reject(error);
  }

  /**
   * Corks the socket so that requests from the same tick are sent together. With thousands of requests, one packet per
   * request would be most of the cost.
   */
  #write(parts: readonly Buffer[]): void {
    if (this.socket.writableCorked === 0) {
      this.socket.cork();
      process.nextTick(() => this.socket.uncork());
    }
    if (!this.#hasWritten) this.socket.write(protocolPrefix);
    this.#hasWritten = true;
    for (const part of parts) this.socket.write(part);
  }

  #wait<K>(where: Map<K, PendingResponse>, key: K, send: () => void): Promise<Incoming> {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      where.set(key, { resolve, reject });
      send();
    });
  }

  /** @returns whether more data can be accepted */
  #receive(chunk: Buffer): boolean {
    if (this.#failure) return true;
    try {
      if (this.#receiver) return this.#receiver.push(chunk);
      for (const message of this.#reader.push(chunk)) this.#deliver(readIncoming(message));
    } catch (error) {
      // Report every failure to process a member's data as MalformedError. Any other error would be treated as a bug in
      // this program and would end the process.
      this.fail(error instanceof MalformedError ? error : new MalformedError("the response cannot be read"));
    }
    return true;
  }

  #deliver(incoming: Incoming): void {
    if (incoming.event) {
      this.#emitEvent(incoming);
      return;
    }
    const waiting = this.#pendingResponses.get(incoming.correlation);
    if (!waiting) throw new MalformedError("received a response without a matching request");
    this.#pendingResponses.delete(incoming.correlation);
    waiting.resolve(incoming);
  }

  #emitEvent(event: Incoming): void {
    if (this.#dropsEvents) return;
    const waiting = this.#listeners.get(event.type);
    this.#listeners.delete(event.type);
    if (waiting) {
      waiting.resolve(event);
      return;
    }
    const queued = this.#events.get(event.type) ?? [];
    queued.push(event);
    this.#events.set(event.type, queued);
  }
}

function describeSocketError(error: NodeJS.ErrnoException): string {
  if (error.code === "ECONNREFUSED") return "connection refused";
  if (error.code === "ECONNRESET") return "connection reset";
  return error.code ?? "the connection failed";
}
