import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";

export interface ListenAddress {
  /** If undefined, the server listens on all interfaces. */
  readonly host: string | undefined;
  readonly port: number;
}

export interface HttpListener {
  readonly port: number;
  /** Closes the server and all connections immediately, because probes and metrics scrapes do not need to finish. */
  stop(): Promise<void>;
}

/**
 * Limits that protect against slow, numerous or hostile clients. Probes and metrics have separate servers, so that a
 * client that exhausts one does not block the other.
 */
const limits = {
  maxHeaderSize: 8_192,
  headersTimeout: 5_000,
  requestTimeout: 10_000,
  keepAliveTimeout: 30_000,
  maxRequestsPerSocket: 1_000,
  maxConnections: 128,
  /** A connection that transfers no data for this long is closed, whatever its state. */
  idleTimeout: 60_000,
};

/**
 * Starts an HTTP server.
 * @throws Error with the server's name and the address if it cannot listen there.
 */
export async function listen(name: string, address: ListenAddress, handler: RequestListener): Promise<HttpListener> {
  const { maxHeaderSize, headersTimeout, requestTimeout, keepAliveTimeout } = limits;
  const server = createServer(
    { maxHeaderSize, headersTimeout, requestTimeout, keepAliveTimeout, connectionsCheckingInterval: headersTimeout },
    handler,
  );
  server.maxRequestsPerSocket = limits.maxRequestsPerSocket;
  server.maxConnections = limits.maxConnections;
  server.setTimeout(limits.idleTimeout, (socket) => socket.destroy());
  await bind(server, name, address);
  return {
    port: (server.address() as AddressInfo).port,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function bind(server: Server, name: string, { host, port }: ListenAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (cause) => {
      reject(new Error(`${name} cannot be served at ${host ?? ""}:${port}: ${cause.message}`, { cause }));
    });
    server.listen({ port, ...(host !== undefined && { host }) }, () => resolve());
  });
}
