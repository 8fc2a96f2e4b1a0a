/**
 * Tunnels connections through an HTTP proxy. Node's own proxy support cannot be given the CAs of a proxy with TLS, which
 * kubectl takes from the kubeconfig.
 */

import { once } from "node:events";
import http, { type Agent, type IncomingMessage } from "node:http";
import https from "node:https";
import { isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { urlToHttpOptions } from "node:url";

const timeoutMillis = 30_000;

/** Makes an agent reach `server` over the connections that `dial` opens. */
export function connectThrough(agent: Agent, server: URL, dial: () => Promise<Duplex>): Agent {
  const startTls: (options: object) => unknown = agent.createConnection.bind(agent);
  return Object.assign(agent, {
    createConnection(options: object, done: (error: Error | null, socket?: Duplex) => void) {
      dial()
        .then((socket) => (server.protocol === "https:" ? (startTls({ ...options, socket }) as Duplex) : socket))
        .then((socket) => done(null, socket), done);
    },
  });
}

export const portOf = ({ port, protocol }: URL) => Number(port || (protocol === "https:" ? 443 : 80));

/** @throws Error if the proxy refuses or does not answer */
export async function openTunnel(proxy: URL, server: URL, ca: string[] | undefined): Promise<Duplex> {
  const { hostname, port, auth } = urlToHttpOptions(proxy);
  const target = `${server.hostname}:${portOf(server)}`;
  const headers = {
    host: target,
    connection: "keep-alive",
    ...(auth && { "proxy-authorization": `Basic ${Buffer.from(auth).toString("base64")}` }),
  };
  // Node would otherwise take the TLS name from the Host header. An IP address must not be sent as one.
  const servername = isIP(hostname ?? "") ? "" : (hostname ?? "");
  const options = { method: "CONNECT", hostname, port, path: target, headers, agent: false, ca, servername };
  const request = (proxy.protocol === "https:" ? https : http).request(options).end();
  request.setTimeout(timeoutMillis, () => request.destroy(new Error(`the proxy ${proxy.host} does not answer`)));
  const [{ statusCode }, socket] = (await once(request, "connect")) as [IncomingMessage, Socket];
  if (statusCode === 200) return socket.setTimeout(0);
  socket.destroy();
  throw new Error(`the proxy ${proxy.host} answered with status ${statusCode}`);
}
