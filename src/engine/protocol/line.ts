import { connect, type Socket } from "node:net";
import type { MemberAddress } from "../addresses.ts";
import { MalformedError, NoAnswerError } from "./errors.ts";
import type { MessageReader } from "./frames.ts";
import { encodeMessage, encodeMessages, type Incoming, type Message, readAnswer, readIncoming } from "./message.ts";

/** Three characters say which protocol follows: the member's port speaks several. */
const protocol = Buffer.from("CP2");

interface Waiting {
  resolve(incoming: Incoming): void;
  reject(error: Error): void;
}

/** Takes one long answer piece by piece. */
export interface Receiver {
  /** @returns whether there is room for more. The chunk is written to again afterwards. @throws MalformedError, EngineError */
  push(chunk: Buffer): boolean;
  fail(error: Error): void;
}

/** The socket, with the answers that are awaited on it. Fails once, for everybody who waits and everybody who asks later. */
export class Line {
  readonly socket: Socket;
  readonly #reader: MessageReader;
  readonly #answers = new Map<bigint, Waiting>();
  readonly #events = new Map<number, Incoming[]>();
  readonly #listeners = new Map<number, Waiting>();
  #connecting: { resolve(): void; reject(error: Error): void } | undefined;
  #pausing: { resolve(): void; reject(error: Error): void } | undefined;
  #failure: Error | undefined;
  #correlation = 0n;
  #receiver: Receiver | undefined;
  #dropsEvents = false;
  #hasWritten = false;

  /** Begins to connect. @param memory what is taken from the socket comes into it, and is copied from there before the next read */
  constructor({ host, port }: MemberAddress, reader: MessageReader, memory: Buffer) {
    const callback = (length: number) => this.#receive(memory.subarray(0, length));
    const onread = { buffer: memory, callback };
    const socket = connect({ host, port, noDelay: true, onread });
    this.socket = socket;
    this.#reader = reader;
    socket.on("error", (error: NodeJS.ErrnoException) => this.fail(new NoAnswerError(wordsFor(error))));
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

  async ask<T>(message: Message<T>): Promise<T> {
    this.#correlation += 1n;
    const correlation = this.#correlation;
    const incoming = await this.#wait(this.#answers, correlation, () =>
      this.#write(encodeMessage(message, correlation)),
    );
    return readAnswer(message, incoming);
  }

  /** As `ask` for each, by one write and one promise. None may have anything `encoded`. */
  async askAll<T>(messages: readonly Message<T>[]): Promise<T[]> {
    if (this.#failure) throw this.#failure;
    if (messages.length === 0) return [];
    const first = this.#correlation + 1n;
    const answers = new Array<Incoming>(messages.length);
    await new Promise<void>((done, reject) => {
      let left = messages.length;
      const resolve = (incoming: Incoming) => {
        answers[Number(incoming.correlation - first)] = incoming;
        if (--left === 0) done();
      };
      const waiting = { resolve, reject };
      for (let index = 0; index < messages.length; index++) this.#answers.set(++this.#correlation, waiting);
      this.#write([encodeMessages(messages, first)]);
    });
    return messages.map((message, index) => readAnswer(message, answers[index] as Incoming));
  }

  /**
   * Asks the last question of this line: all that comes from now on goes to the receiver as it comes. When that has no room for more the
   * member waits, until `socket.resume()`.
   */
  askLast(message: Message<unknown>, receiver: Receiver): void {
    if (this.#failure) throw this.#failure;
    this.#correlation += 1n;
    this.#receiver = receiver;
    this.#write(encodeMessage(message, this.#correlation));
  }

  /** Answers that are still awaited. */
  get awaited(): number {
    return this.#answers.size;
  }

  event(type: number): Promise<Incoming> {
    const come = this.#events.get(type)?.shift();
    return come ? Promise.resolve(come) : this.#wait(this.#listeners, type, () => {});
  }

  /** Until `wake` events are dropped, which the next conversation would take for news, and no memory is held for answers. */
  rest(): void {
    this.#dropsEvents = true;
    if (this.#events.size > 0) this.#events.clear();
    this.#reader.shrink();
  }

  wake(): void {
    this.#dropsEvents = false;
  }

  pause(millis: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const over = new Promise<void>((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      this.#pausing = { resolve, reject };
      timer = setTimeout(resolve, millis);
    });
    return over.finally(() => clearTimeout(timer));
  }

  /** Ends the line. The first reason counts. */
  fail(error: Error): void {
    if (this.#failure) return;
    this.#failure = error;
    this.socket.destroy();
    for (const waiting of [...this.#answers.values(), ...this.#listeners.values()]) waiting.reject(error);
    this.#receiver?.fail(error);
    this.#connecting?.reject(error);
    this.#pausing?.reject(error);
  }

  /** Questions that are asked together go out together: a packet for each of thousands would be most of the work on them. */
  #write(parts: readonly Buffer[]): void {
    if (this.socket.writableCorked === 0) {
      this.socket.cork();
      process.nextTick(() => this.socket.uncork());
    }
    if (!this.#hasWritten) this.socket.write(protocol);
    this.#hasWritten = true;
    for (const part of parts) this.socket.write(part);
  }

  #wait<K>(where: Map<K, Waiting>, key: K, send: () => void): Promise<Incoming> {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      where.set(key, { resolve, reject });
      send();
    });
  }

  /** @returns whether there is room for more */
  #receive(chunk: Buffer): boolean {
    if (this.#failure) return true;
    try {
      if (this.#receiver) return this.#receiver.push(chunk);
      for (const message of this.#reader.push(chunk)) this.#deliver(readIncoming(message));
    } catch (error) {
      // Whatever a member sends is its own mistake: any other error would count as one of ours, and end the process.
      this.fail(error instanceof MalformedError ? error : new MalformedError("an answer that cannot be read"));
    }
    return true;
  }

  #deliver(incoming: Incoming): void {
    if (incoming.event) {
      this.#tell(incoming);
      return;
    }
    const waiting = this.#answers.get(incoming.correlation);
    if (!waiting) throw new MalformedError("an answer without a question");
    this.#answers.delete(incoming.correlation);
    waiting.resolve(incoming);
  }

  #tell(event: Incoming): void {
    if (this.#dropsEvents) return;
    const waiting = this.#listeners.get(event.type);
    this.#listeners.delete(event.type);
    if (waiting) {
      waiting.resolve(event);
      return;
    }
    const come = this.#events.get(event.type) ?? [];
    come.push(event);
    this.#events.set(event.type, come);
  }
}

function wordsFor(error: NodeJS.ErrnoException): string {
  if (error.code === "ECONNREFUSED") return "connection refused";
  if (error.code === "ECONNRESET") return "connection reset";
  return error.code ?? "the connection failed";
}
