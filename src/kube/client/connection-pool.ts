import { createHash } from "node:crypto";
import { Agent } from "node:http";
import { type AgentOptions, type RequestOptions, Agent as TlsAgent } from "node:https";
import { isIP } from "node:net";
import { checkServerIdentity, createSecureContext } from "node:tls";
import { urlToHttpOptions } from "node:url";
import type { KubeConfig } from "@kubernetes/client-node";
import { connectThrough, openTunnel } from "./connect-through-proxy.ts";

/** The server address, connection pool and credentials for one request. */
interface Route {
  readonly server: Pick<RequestOptions, "protocol" | "hostname" | "port">;
  /** The path of the server URL, for example of a proxy in front of several clusters. It is usually empty. */
  readonly prefix: string;
  readonly agent: Agent;
  readonly headers: Readonly<Record<string, string | string[]>>;
}

export interface Connection {
  /** Returns a route whose credentials are at most a second old, so that rotated files and tokens are picked up. */
  route(): Promise<Route>;
  /** Calls `send` after a login, whose time does not count toward the request's, and again if a new login is needed. */
  readonly withLogin?: <T>(send: () => Promise<T>) => Promise<T>;
  /** The user's choice of a call's default timeout. */
  readonly timeoutMillis?: number | undefined;
  close(): Promise<void>;
}

/** The plugin's configuration, which brings its own connection. */
export interface ConnectedConfig extends KubeConfig {
  readonly connection?: Connection;
}

type TlsOptions = Pick<RequestOptions, "ca" | "cert" | "key" | "rejectUnauthorized" | "servername"> & {
  readonly proxyCa?: string[] | undefined;
};

/**
 * How long idle connections stay open. It exceeds the lease renewal interval, so that all renewals share one
 * connection.
 */
const keepAliveMillis = 30_000;
/** How long loaded credentials are reused. Loading them costs more than sending a request. */
const credentialsTtlMillis = 1_000;

/**
 * Creates a connection pool for client-node's KubeConfig, which by itself opens a new TLS connection for every request.
 * The pool is replaced when the certificates change. Running watches finish in the old pool, and its idle connections
 * time out. HTTP/1.1 is deliberate: with a single HTTP/2 session, one dead connection would stall all requests.
 * @throws Error if the kubeconfig has no current cluster or its proxy is not an HTTP proxy.
 */
export function createConnection(config: ConnectedConfig): Connection {
  if (config.connection) return config.connection;
  const cluster = config.getCurrentCluster();
  if (!cluster) throw new Error("the kubeconfig has no current cluster: check current-context");
  const server = new URL(cluster.server);
  const proxy = cluster.proxyUrl;
  if (proxy !== undefined && !/^https?:\/\//.test(proxy)) {
    throw new Error(`proxy-url "${proxy}" in the kubeconfig must be an http:// or https:// URL`);
  }
  let pool: { readonly print: string; readonly agent: Agent } | undefined;
  const agentFor = (tls: TlsOptions): Agent => {
    const print = fingerprint(tls);
    if (pool?.print !== print) pool = { print, agent: createAgent(server, tls, proxy) };
    return pool.agent;
  };
  const readRoute = async (): Promise<Route> => {
    const options: RequestOptions = {};
    await config.applyToHTTPSOptions(options);
    return {
      ...serverRoute(server, proxy),
      agent: agentFor(options),
      headers: buildRequestHeaders(options),
    };
  };
  let last: { readonly at: number; readonly route: Promise<Route> } | undefined;
  return {
    async route() {
      const at = performance.now();
      if (!last || at - last.at >= credentialsTtlMillis) last = { at, route: readRoute() };
      const { route } = last;
      try {
        return await route;
      } catch (error) {
        if (last?.route === route) last = undefined;
        throw error;
      }
    },
    async close() {
      last = undefined;
      pool?.agent.destroy();
      pool = undefined;
    },
  };
}

export function serverRoute(server: URL, proxy: string | undefined): Pick<Route, "server" | "prefix"> {
  const { protocol, port, hostname: bare } = urlToHttpOptions(server);
  // A proxy expects an IPv6 address in brackets.
  const hostname = proxy === undefined ? bare : server.hostname;
  return { server: { protocol, hostname, port }, prefix: server.pathname.replace(/\/+$/, "") };
}

/** @param proxy an http:// or https:// URL */
export function createAgent(server: URL, tls: TlsOptions, proxy: string | undefined): Agent {
  const keepAlive = { keepAlive: true, keepAliveMsecs: keepAliveMillis, timeout: keepAliveMillis };
  const agent =
    server.protocol === "http:" ? new Agent(keepAlive) : new TlsAgent({ ...keepAlive, ...tlsOptions(server, tls) });
  if (proxy === undefined) return agent;
  const proxyUrl = new URL(proxy);
  return connectThrough(agent, server, () => openTunnel(proxyUrl, server, tls.proxyCa));
}

function tlsOptions(server: URL, { ca, cert, key, rejectUnauthorized, servername }: TlsOptions): AgentOptions {
  const name = servername || (urlToHttpOptions(server).hostname ?? "");
  return {
    // Without a shared context, the certificates and key are parsed for every connection.
    // Like kubectl, accept an intermediate CA without its root.
    secureContext: createSecureContext({ ca, cert, key, allowPartialTrustChain: true }),
    ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    // Node refuses to send an IP address as the name, but the certificate must still have it.
    servername: isIP(name) ? "" : name,
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  };
}

function fingerprint({ ca, cert, key, rejectUnauthorized, servername }: TlsOptions): string {
  const hash = createHash("sha256");
  for (const part of [ca, cert, key, rejectUnauthorized, servername]) hash.update(`${String(part)}\0`);
  return hash.digest("hex");
}

function buildRequestHeaders({ headers, auth }: RequestOptions): Record<string, string> {
  const given = Object.entries((headers ?? {}) as Record<string, unknown>).map(([name, value]) => [
    name,
    String(value),
  ]);
  if (auth) given.push(["Authorization", `Basic ${Buffer.from(auth).toString("base64")}`]);
  // A token file often ends with a newline, which is not allowed in a header.
  return Object.fromEntries(given.map(([name, value]) => [name, value?.trim()]));
}
