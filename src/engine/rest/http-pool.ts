import { connect, type Socket } from "node:net";
import type { AddressPolicy, MemberAddress } from "../addresses.ts";
import { connectionPoolSizes } from "../connection-limits.ts";
import type { HttpLimits, HttpReply } from "./http-exchange.ts";
import { parseSimpleReply } from "./simple-reply.ts";

/**
 * A member in steady state is polled every ten seconds. One that has not been polled for this long is assumed to be
 * gone.
 */
const idleMillis = 60_000;
/**
 * After this many consecutive connections that each served fewer than two requests, pooling is suspended for the member
 * for a while. Otherwise every request would be sent twice.
 */
const poolingBackoff = { failures: 3, millis: 120_000 };

/**
 * Keeps one HTTP connection per member for read-only requests. Opening a connection costs ten times as much as a
 * request on an open one. A failure here is never interpreted: the caller repeats the request on a new connection,
 * which reports the actual error.
 */
export interface HttpPool {
  /**
   * @returns undefined if the caller must repeat the request on a new connection. Identical short replies usually
   * return the same object, even from different members.
   */
  get(address: MemberAddress, path: string): Promise<HttpReply | undefined> | undefined;
  /**
   * Records that the member has responded on a new connection. A failed pooled connection is not replaced until then.
   */
  hasAnswered(address: MemberAddress): void;
  hangUp(address: MemberAddress): void;
}

export interface HttpPoolLimits extends HttpLimits {
  /**
   * A pooled connection may have died unnoticed. If no reply arrives within this time, the request is repeated on a new
   * connection.
   */
  readonly promptMillis?: number;
}

interface PoolEntry {
  connection: PooledConnection | undefined;
  /** Whether the member was queried since the last sweep for idle connections. */
  wasAsked: boolean;
  failures: number;
  unfitUntil: number;
}

export function createHttpPool(
  addresses: AddressPolicy,
  limits: HttpPoolLimits,
  maxConnections = connectionPoolSizes().health,
): HttpPool {
  const members = new Map<string, PoolEntry>();
  const read = createCachingParser(limits);
  const forget = (key: string) => {
    members.get(key)?.connection?.close();
    members.delete(key);
  };
  setInterval(() => {
    for (const [key, member] of members) {
      if (!member.wasAsked) forget(key);
      member.wasAsked = false;
    }
  }, idleMillis).unref();
  return {
    get(address, path) {
      let member = members.get(addressKey(address));
      if (!member) {
        if (members.size >= maxConnections || addresses.refusal(address)) return undefined;
        member = { connection: undefined, wasAsked: true, failures: 0, unfitUntil: 0 };
        members.set(addressKey(address), member);
      }
      member.wasAsked = true;
      if (!member.connection && performance.now() >= member.unfitUntil)
        member.connection = new PooledConnection(address, read, limits.promptMillis ?? 500);
      return member.connection?.ask(path);
    },
    hasAnswered(address) {
      const member = members.get(addressKey(address));
      if (!member?.connection || member.connection.isOpen) return;
      member.failures = member.connection.replies < 2 ? member.failures + 1 : 0;
      if (member.failures >= poolingBackoff.failures) member.unfitUntil = performance.now() + poolingBackoff.millis;
      member.connection = undefined;
    },
    hangUp: (address) => forget(addressKey(address)),
  };
}

const addressKey = ({ host, port }: MemberAddress) => `${host} ${port}`;

type ReplyParser = (receivedText: string) => ReturnType<typeof parseSimpleReply>;

/**
 * The size of the reply cache. It fits the health replies of healthy members for all cluster sizes. Member views are
 * longer and all differ, so they are not cached.
 */
const replyCacheLimits = { replies: 128, bytes: 256 };

function createCachingParser(limits: HttpLimits): ReplyParser {
  const cache = new Map<string, HttpReply>();
  return (receivedText) => {
    const cached = cache.get(receivedText);
    if (cached) return cached;
    const reply = parseSimpleReply(receivedText, limits);
    if (cache.size >= replyCacheLimits.replies) cache.clear();
    if (typeof reply === "object" && receivedText.length <= replyCacheLimits.bytes) cache.set(receivedText, reply);
    return reply;
  };
}

/** The read buffer that all connections share. Received data is copied out before the next read. */
const readBuffer = Buffer.allocUnsafeSlow(16 * 1024);

interface PendingRequest {
  readonly path: string;
  resolve(reply: HttpReply | undefined): void;
}

/**
 * A connection that sends requests one at a time. It stays open as long as each request gets one simple reply in time.
 */
class PooledConnection {
  replies = 0;
  readonly #socket: Socket;
  readonly #authority: string;
  readonly #read: ReplyParser;
  readonly #promptMillis: number;
  #questions: readonly PendingRequest[] = [];
  #heard = "";
  #timer: NodeJS.Timeout | undefined;

  constructor({ host, port }: MemberAddress, read: ReplyParser, promptMillis: number) {
    this.#promptMillis = promptMillis;
    this.#authority = `${host.includes(":") ? `[${host}]` : host}:${port}`;
    this.#read = read;
    const callback = (length: number) => {
      this.#take(readBuffer.toString("latin1", 0, length));
      return true;
    };
    const close = () => this.close();
    this.#socket = connect({ host, port, noDelay: true, onread: { buffer: readBuffer, callback } }).unref();
    this.#socket.on("error", close).on("close", close);
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  ask(path: string): Promise<HttpReply | undefined> | undefined {
    if (!this.isOpen) return undefined;
    return new Promise((resolve) => {
      this.#questions = this.#questions.concat({ path, resolve });
      if (this.#questions.length === 1) this.#sendNext();
    });
  }

  close(): void {
    this.#socket.destroy();
    clearTimeout(this.#timer);
    for (const { resolve } of this.#questions) resolve(undefined);
    this.#questions = [];
    this.#heard = "";
  }

  #sendNext(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const next = this.#questions[0];
    if (!next) return;
    // After the event loop was busy, timers run before I/O. setImmediate lets a reply that has already arrived be read
    // before the connection is closed.
    this.#timer = setTimeout(() => setImmediate(() => this.#questions[0] === next && this.close()), this.#promptMillis);
    this.#socket.write(
      `GET ${next.path} HTTP/1.1\r\nHost: ${this.#authority}\r\nAccept: application/json\r\n\r\n`,
      "latin1",
    );
  }

  #take(chunk: string): void {
    this.#heard += chunk;
    const pending = this.#questions[0];
    const reply = pending ? this.#read(this.#heard) : "NotPlain";
    if (reply === "NotPlain") this.close();
    if (typeof reply === "string") return;
    this.replies += 1;
    this.#heard = "";
    this.#questions = this.#questions.slice(1);
    pending?.resolve(reply);
    this.#sendNext();
  }
}
