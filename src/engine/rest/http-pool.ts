import { Agent, type RequestOptions, request } from "node:http";
import type { Socket } from "node:net";
import type { AddressPolicy, MemberAddress } from "../allowed-address-policy.ts";
import { connectionPoolSizes } from "../connection-pool-sizes.ts";
import { hasRoomForTls, mayStayOpen } from "../kept-tls-connections.ts";
import { openConnection, usesTls } from "../open-connection.ts";
import { type HttpLimits, type HttpReply, handleResponse, requestHeaders } from "./send-one-http-request.ts";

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
 * Keeps one HTTP connection per member for read-only requests. Opening a connection costs much more than a
 * request on an open one. A failure here is never interpreted: the caller repeats the request on a new connection,
 * which reports the actual error.
 */
export interface HttpPool {
  /** @returns undefined if the caller must repeat the request on a new connection */
  get(address: MemberAddress, path: string): Promise<HttpReply | undefined> | undefined;
  /**
   * Records that the member has responded on a new connection. A failed pooled connection is not replaced until then.
   */
  recordResponse(address: MemberAddress): void;
  closeConnection(address: MemberAddress): void;
  /** Whether each request to the member needs a handshake, because no more TLS connections may be kept. */
  isBeyondTlsLimit(address: MemberAddress): boolean;
}

export interface HttpPoolLimits extends HttpLimits {
  /**
   * A pooled connection may have died unnoticed. If no reply arrives within this time, the request is repeated on a new
   * connection.
   */
  readonly responseTimeoutMillis?: number;
}

interface PoolEntry {
  connection: PooledConnection | undefined;
  /** Whether the member was queried since the last sweep for idle connections. */
  wasUsed: boolean;
  failures: number;
  suspendedUntil: number;
}

export function createHttpPool(
  addresses: AddressPolicy,
  limits: HttpPoolLimits,
  maxConnections = connectionPoolSizes().health,
): HttpPool {
  const members = new Map<string, PoolEntry>();
  const forget = (key: string) => {
    members.get(key)?.connection?.close();
    members.delete(key);
  };
  setInterval(() => {
    for (const [key, member] of members) {
      if (!member.wasUsed || member.connection?.mayStayOpen() === false) forget(key);
      member.wasUsed = false;
    }
  }, idleMillis).unref();
  const isBeyondTlsLimit = (address: MemberAddress) =>
    !hasRoomForTls() && !members.get(addressKey(address))?.connection && usesTls(address);
  return {
    isBeyondTlsLimit,
    get(address, path) {
      if (isBeyondTlsLimit(address)) return undefined;
      let member = members.get(addressKey(address));
      if (!member) {
        if (members.size >= maxConnections || addresses.refusal(address)) return undefined;
        member = { connection: undefined, wasUsed: true, failures: 0, suspendedUntil: 0 };
        members.set(addressKey(address), member);
      }
      member.wasUsed = true;
      if (!member.connection && performance.now() >= member.suspendedUntil)
        member.connection = new PooledConnection(address, limits);
      return member.connection?.get(path);
    },
    recordResponse(address) {
      const member = members.get(addressKey(address));
      if (!member?.connection || member.connection.isOpen) return;
      member.failures = member.connection.replies < 2 ? member.failures + 1 : 0;
      if (member.failures >= poolingBackoff.failures) member.suspendedUntil = performance.now() + poolingBackoff.millis;
      member.connection = undefined;
    },
    closeConnection: (address) => forget(addressKey(address)),
  };
}

const addressKey = ({ host, port }: MemberAddress) => `${host} ${port}`;

interface PooledRequestOptions extends RequestOptions {
  readonly connectionId: string;
  readonly pooledSocket: Socket;
}

/**
 * An HTTP agent that sends each request on the socket given in the request's options. It never opens a socket itself,
 * so a request cannot reconnect after its connection was closed. While the cluster is being stopped, a member would
 * count such a new connection as a client.
 */
class PoolAgent extends Agent {
  override getName({ connectionId }: PooledRequestOptions): string {
    return connectionId;
  }

  override createConnection({ pooledSocket }: PooledRequestOptions): Socket {
    return pooledSocket;
  }
}

/** Without `keepAliveMsecs`, the agent would send a TCP keep-alive probe to every member every second. */
const agent = new PoolAgent({ keepAlive: true, keepAliveMsecs: idleMillis, maxSockets: 1 });
let nextConnectionId = 0;

interface PendingRequest {
  readonly path: string;
  resolve(reply: HttpReply | undefined): void;
}

/**
 * A connection that sends requests one at a time. It stays open as long as each request gets one valid response in
 * time.
 */
class PooledConnection {
  replies = 0;
  readonly #address: MemberAddress;
  readonly #limits: HttpPoolLimits;
  readonly #socket: Socket;
  readonly #id = String(nextConnectionId++);
  #pending: readonly PendingRequest[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(address: MemberAddress, limits: HttpPoolLimits) {
    this.#address = address;
    this.#limits = limits;
    const close = () => this.close();
    this.#socket = openConnection(address);
    this.mayStayOpen();
    this.#socket.on("error", close).on("close", close);
    // Data that arrives between requests must not be mistaken for the next response.
    this.#socket.on("data", () => this.#pending.length === 0 && close());
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  /** Also counts the connection among those that are kept. */
  mayStayOpen(): boolean {
    return mayStayOpen(this.#socket);
  }

  get(path: string): Promise<HttpReply | undefined> | undefined {
    if (!this.isOpen) return undefined;
    return new Promise((resolve) => {
      this.#pending = this.#pending.concat({ path, resolve });
      if (this.#pending.length === 1) this.#sendNext();
    });
  }

  close(): void {
    this.#socket.destroy();
    clearTimeout(this.#timer);
    for (const { resolve } of this.#pending) resolve(undefined);
    this.#pending = [];
  }

  #sendNext(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const next = this.#pending[0];
    if (!next) return;
    if (!this.isOpen) {
      this.close();
      return;
    }
    const { responseTimeoutMillis = 500, headerBytes } = this.#limits;
    // After the event loop was busy, timers run before I/O. setImmediate lets a reply that has already arrived be read
    // before the connection is closed.
    this.#timer = setTimeout(
      () => setImmediate(() => this.#pending[0] === next && this.close()),
      responseTimeoutMillis,
    );
    const options: PooledRequestOptions = {
      agent,
      connectionId: this.#id,
      pooledSocket: this.#socket,
      path: next.path,
      headers: requestHeaders(this.#address),
      maxHeaderSize: headerBytes,
    };
    const clientRequest = request(options);
    handleResponse(clientRequest, this.#limits, (reply) => {
      // The agent takes the socket back in the next tick. It would queue a request that is sent before then.
      if (reply.known) process.nextTick(() => this.#complete(reply.value));
      else this.close();
    });
    clientRequest.on("error", () => this.close()).end();
  }

  #complete(reply: HttpReply): void {
    this.replies += 1;
    this.#pending[0]?.resolve(reply);
    this.#pending = this.#pending.slice(1);
    this.#sendNext();
  }
}
